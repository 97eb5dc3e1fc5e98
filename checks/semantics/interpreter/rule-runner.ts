/**
 * Runs a model's rules for the reference interpreter. It validates and canonicalises the states
 * that they return, interns their messages, and updates the history variable.
 */
import { ClientEventsId, equal, type Outcome } from "../../../models/language/protocol.ts";
import type { DefectLocation } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import { callModel, type Handler, outcomesOfRule, withSchemaErrors } from "../../model/apply.ts";
import { type FileCrash, fileUseOf, isInterruptible } from "../../model/faults/file-crashes.ts";
import { canonicalCopy } from "../../model/freeze.ts";
import {
  canonicalNodeState,
  checkedState,
  type Instance,
  type Node,
} from "../../model/instance.ts";
import type { JointStep } from "../../model/instance/joint-steps.ts";
import { withoutVotes, withVotes, type Votes } from "../../model/instance/votes.ts";
import { jointOutcomesOf } from "../../model/joint-rule.ts";
import {
  isJointStepRecorded,
  bindRecorder,
  recordJointStep,
  recorderOf,
} from "../../model/recorders.ts";
import { envelopesOf } from "../../model/sends.ts";
import type { Action } from "../actions.ts";
import type { EnvelopeTable } from "../network/envelopes.ts";
import { inputEvent } from "../network/events.ts";
import { VoteGroups } from "../network/votes.ts";
import { Impossible, NotEnabled, type GlobalState } from "./world.ts";

/** The effect of a rule on its nodes, before its messages are sent. */
export interface Fired {
  readonly world: GlobalState;
  readonly sends: readonly number[];
  /** The label of the outcome, if the rule chooses. */
  readonly choice?: string | undefined;
}

/** One outcome of a rule, validated, with its messages interned. */
interface LocalEffect {
  readonly choice: string | undefined;
  readonly after: object;
  readonly sends: readonly number[];
}

interface RuleCall {
  readonly handler: Handler;
  readonly event: object;
  readonly effects: readonly LocalEffect[];
}

export class RuleRunner {
  readonly #instance: Instance;
  readonly #envelopes: EnvelopeTable;
  readonly #voteGroups: VoteGroups;
  /**
   * Memoises the list of possible crashes between a rule's file calls, by node state and action. An
   * action names its crash by index, so executing each crash needs the whole list again.
   */
  readonly #fileCrashes = new WeakMap<object, Map<string, readonly FileCrash[]>>();
  /** The calls of rules on each state object, which belongs to one node; null outside `memoising`. */
  #calls: WeakMap<object, RuleCall[]> | null = null;

  constructor(instance: Instance, envelopes: EnvelopeTable) {
    this.#instance = instance;
    this.#envelopes = envelopes;
    this.#voteGroups = new VoteGroups(instance, envelopes);
  }

  /**
   * Runs a function that plays many variants of one run, in which most nodes repeat their steps.
   * Meanwhile a rule is called only once for each state object and event.
   */
  memoising<T>(play: () => T): T {
    this.#calls = new WeakMap();
    try {
      return play();
    } finally {
      this.#calls = null;
    }
  }

  /** Whether a node's rule is enabled for an event: a message, or a timer, request or restart. */
  accepts(world: GlobalState, node: Node, event: number): boolean {
    return this.choices(world, node, event).length > 0;
  }

  /**
   * Lists the labels of the outcomes that a node's rule offers for an event; see `OfferedLabels`.
   */
  choices(world: GlobalState, node: Node, event: number): readonly (string | undefined)[] {
    return this.outcomes(world, node, event).map(({ choice }) => choice);
  }

  /** Runs a node's rule for an event, and returns the effect of each outcome that it offers. */
  outcomes(world: GlobalState, node: Node, event: number): readonly Fired[] {
    const subject = event >> 1;
    if (event === inputEvent(subject)) {
      const input = node.inputs[subject]!;
      return this.#fireAll(world, node, input, input.payload);
    }

    const message = node.receives[this.#envelopes.tag(subject)]!;
    if (message.votes === null)
      return this.#fireAll(world, node, message, this.#envelopes.event(subject));
    const counted = this.#countAll(world, node, subject, message.votes);
    return counted instanceof Impossible ? [] : counted;
  }

  /**
   * Runs a rule and updates the history variable. Returns null if the rule is not enabled.
   * @param choice the label of the outcome to take, if the rule chooses.
   * @throws NotEnabled if the rule is enabled, but does not offer that outcome.
   */
  fire(
    world: GlobalState,
    node: Node,
    handler: Handler,
    event: object,
    choice: string | undefined,
  ): Fired | null {
    const offered = this.#fireAll(world, node, handler, event);
    return offered.length === 0 ? null : chosenAmong(offered, choice, handler.name);
  }

  #fireAll(world: GlobalState, node: Node, handler: Handler, event: object): readonly Fired[] {
    return this.#effectsOf(node, world.states[node.index]!, handler, event).map((effect) =>
      this.#apply(world, node, handler, event, effect),
    );
  }

  #effectsOf(node: Node, state: object, handler: Handler, event: object): readonly LocalEffect[] {
    const calls = this.#calls && this.#calls.getOrInsertComputed(state, () => []);
    const known = calls?.find((call) => call.event === event && call.handler === handler);
    if (known !== undefined) return known.effects;

    const place = { rule: handler.name };
    const effects = outcomesOfRule(handler.rule, state, event, node.context, place).map(
      // The engine also validates the state first, so both meet the same error if there are two.
      ({ label, outcome }): LocalEffect => ({
        choice: label,
        after: checkedState(node, outcome.state, place),
        sends: this.sends(node.index, outcome, place),
      }),
    );
    calls?.push({ handler, event, effects });
    return effects;
  }

  #apply(
    world: GlobalState,
    node: Node,
    { name, tag }: Handler,
    event: object,
    { choice, after, sends }: LocalEffect,
  ): Fired {
    const before = world.states[node.index]!;
    const recorder = recorderOf(this.#instance.model, node.role, tag);
    const history =
      recorder === undefined || world.history === undefined
        ? world.history
        : this.canonicalHistory(`history.${name}`, () =>
            bindRecorder(recorder, { node, tag, event, before, after, choice })(world.history!),
          );
    return {
      world: { ...world, states: world.states.with(node.index, after), history },
      sends,
      choice,
    };
  }

  /**
   * Lists the crashes that can interrupt an action's rule between its file system calls, even if
   * their fault budgets are used up.
   */
  fileCrashes(
    world: GlobalState,
    { kind, node: index, subject, choice }: Action,
  ): readonly FileCrash[] {
    const node = this.#instance.nodes[index]!;
    if (!isInterruptible(node) || kind === "discard") return [];
    const message = kind === "deliver" ? node.receives[this.#envelopes.tag(subject)]! : null;
    if (message !== null && message.votes !== null) return [];

    const state = world.states[index]!;
    const key = `${index} ${kind} ${subject} ${choice ?? ""}`;
    const known = this.#fileCrashes.getOrInsertComputed(state, () => new Map());
    return known.getOrInsertComputed(key, () => {
      const handler = message ?? node.inputs[subject]!;
      const event = "kind" in handler ? handler.payload : this.#envelopes.event(subject);
      return fileUseOf(node, handler, state, event, choice).crashes;
    });
  }

  /**
   * Delivers several equal votes in one step, for the `countsVotes` reduction. The available votes
   * with the same content have a fixed order (`VoteGroups.matching`). Those before the action's are
   * put into the node's state, and the rule then runs on that one. Returns the reason if that
   * step is not enabled or has no effect.
   */
  count(
    world: GlobalState,
    node: Node,
    { subject, choice }: Action,
    votes: Votes,
  ): Fired | Impossible {
    const offered = this.#countAll(world, node, subject, votes);
    if (offered instanceof Impossible) return offered;
    return chosenAmong(offered, choice, this.#envelopes.type(subject).name);
  }

  /** Whether a counted vote, or the same vote of another voter, is in its receiver's inbox. */
  isVotedFor({ inboxes }: GlobalState, vote: number): boolean {
    const group = this.#voteGroups.of(vote);
    const inbox = inboxes[this.#envelopes.receiver(vote)]!;
    return inbox.some((other) => this.#voteGroups.of(other) === group);
  }

  #countAll(
    world: GlobalState,
    node: Node,
    envelope: number,
    votes: Votes,
  ): readonly Fired[] | Impossible {
    const { index } = node;
    const message = node.receives[this.#envelopes.tag(envelope)]!;
    const all = this.#voteGroups.matching(envelope, world.inboxes[index]!, world.traitors);
    if (!all.includes(envelope)) return new Impossible(`no node has sent this ${message.tag}`);

    const earlierVotes = this.#voteGroups.before(all, envelope);
    const before = canonicalNodeState(node, withVotes(world.states[index]!, votes, earlierVotes));
    const withEarlierVotes = { ...world, states: world.states.with(index, before) };
    const offered = this.#fireAll(withEarlierVotes, node, message, this.#envelopes.event(envelope));
    if (offered.length === 0) return new NotEnabled(message.name, "not enabled");

    const effective = offered.flatMap((fired) => {
      const after = canonicalNodeState(node, withoutVotes(node, fired.world.states[index]!));
      const isIdle = equal(after, world.states[index]) && fired.sends.length === 0;
      if (isIdle && fired.world.history === world.history) return [];
      return { ...fired, world: { ...fired.world, states: fired.world.states.with(index, after) } };
    });
    return effective.length > 0
      ? effective
      : new NotEnabled(message.name, "without effect, as there are too few votes");
  }

  /** Runs the rule of a joint (multi-node) step. Returns null if the rule is not enabled. */
  join(world: GlobalState, step: JointStep): Fired | null {
    const nodes = step.nodes.map((index) => this.#instance.nodes[index]!);
    const before = nodes.map(({ index }) => world.states[index]!);
    const outcomes = jointOutcomesOf(this.#instance, step, before);
    if (outcomes === null) return null;

    const place = { rule: step.name };
    const after = nodes.map((node, at) => checkedState(node, outcomes[at]!.state, place));
    const sends = nodes.flatMap(({ index }, at) => this.sends(index, outcomes[at]!, place));
    const states = nodes.reduce((all, { index }, at) => all.with(index, after[at]!), world.states);

    const history =
      world.history === undefined || !isJointStepRecorded(this.#instance, step)
        ? world.history
        : this.canonicalHistory(`history.${step.name}`, () =>
            recordJointStep(this.#instance, world.history!, { step, before, after }),
          );
    return { world: { ...world, states, history }, sends };
  }

  /**
   * Computes the next value of the history variable, and returns a frozen canonical copy.
   * @param rule the rule name to report if the model is invalid.
   */
  canonicalHistory(rule: string, record: () => object): object {
    const codec = this.#instance.history!;
    const next = callModel(record, { rule });
    const copy = withSchemaErrors("history", { rule }, () => canonicalCopy(codec, next));
    return isRecord(next) && ClientEventsId in next
      ? { ...copy, [ClientEventsId]: next[ClientEventsId] }
      : copy;
  }

  sends(sender: number, outcome: Outcome<object>, place: DefectLocation): readonly number[] {
    return envelopesOf(this.#instance, this.#envelopes.intern, sender, outcome, place);
  }
}

/** Picks the outcome with a label among those of an enabled rule. @throws NotEnabled */
const chosenAmong = (offered: readonly Fired[], label: string | undefined, rule: string): Fired => {
  const chosen = offered.find(({ choice }) => choice === label);
  if (chosen !== undefined) return chosen;

  const labels = offered.flatMap(({ choice }) => choice ?? []).join(", ");
  if (label === undefined)
    throw new NotEnabled(rule, `a choice, so the step must name its outcome: one of ${labels}`);
  const others = labels === "" ? "it does not choose here" : `it offers ${labels}`;
  throw new NotEnabled(rule, `not enabled with the outcome ${label}: ${others}`);
};
