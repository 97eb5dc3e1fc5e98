/**
 * The steps of *shadows*: loyal nodes that run in the traitors' places, beside a given run, to show
 * what the traitors could have sent without lying. Shadows read what loyal nodes and other shadows
 * send to them. They use no budgets, suffer no faults, and have no effect on the run.
 */
import type { Outcome } from "../../../models/language/protocol.ts";
import { InvalidModel, unlessThrows } from "../../base/errors.ts";
import { checkedInitialState, type Node } from "../../model/instance.ts";
import type { Interpreter } from "../interpreter/interpreter.ts";
import { type GlobalState, isSilent } from "../interpreter/world.ts";
import { afterDelivery } from "../network/connections.ts";
import { inputEvent, messageEvent } from "../network/events.ts";
import { deliverable, discardsDeclined, type Inbox, withMessage } from "../network/inbox.ts";
import { VoteGroups } from "../network/votes.ts";
import { advanceCountdowns } from "../time/clock.ts";

/** The joint state of all shadows. */
export interface Shadows {
  /** The id of each shadow's local state, by node; -1 for a loyal node. */
  readonly locals: readonly number[];
  /** The shadows that start down, and have not been started yet. */
  readonly down: readonly number[];
  /** The inbox of each shadow. For a loyal node, what shadows have sent to it and it has not read. */
  readonly inboxes: readonly Inbox[];
}

interface ShadowStep {
  readonly node: number;
  readonly after: Shadows;
  readonly sends: readonly number[];
}

interface Effect {
  readonly local: number;
  readonly sends: readonly number[];
}

export const shadowsKey = ({ locals, down, inboxes }: Shadows): string =>
  [locals.join(), down.join(), ...inboxes.map((inbox) => inbox.join())].join(" ");

export class ShadowSteps {
  /** The number of rule calls so far, as a measure of work. */
  calls = 0;
  readonly #interpreter: Interpreter;
  readonly #traitors: readonly number[];
  readonly #voteGroups: VoteGroups;
  readonly #states: object[] = [];
  readonly #stateIds = new Map<string, number>();
  /** For each local state, the effects of a rule by event, or by list of counted votes. */
  readonly #effects: Map<number | string, readonly Effect[]>[] = [];

  constructor(interpreter: Interpreter, traitors: readonly number[]) {
    this.#interpreter = interpreter;
    this.#traitors = traitors;
    this.#voteGroups = new VoteGroups(interpreter.instance, interpreter.envelopes);
  }

  start(outcomes: readonly Outcome<object>[]): Shadows {
    const { instance, rules } = this.#interpreter;
    const { nodes } = instance;
    const locals = nodes.map((node) =>
      this.#traitors.includes(node.index)
        ? this.#intern(node, checkedInitialState(node, outcomes[node.index]!.state))
        : -1,
    );
    const down = this.#traitors.filter((index) => nodes[index]!.startsDown);
    const sends = nodes.flatMap(({ index, role }) =>
      rules.sends(index, outcomes[index]!, { rule: `initial.${role}` }),
    );
    return this.post({ locals, down, inboxes: nodes.map(() => []) }, sends);
  }

  /** Puts the messages that are from or to a traitor into their inboxes. */
  post(shadows: Shadows, sends: readonly number[]): Shadows {
    const { instance, envelopes } = this.#interpreter;
    const inboxes = [...shadows.inboxes];
    for (const sent of sends) {
      const to = envelopes.receiver(sent);
      const isLost = instance.scenario.resetsLinks === true && shadows.down.includes(to);
      if (!isLost && [to, envelopes.sender(sent)].some((end) => this.#traitors.includes(end)))
        inboxes[to] = withMessage(inboxes[to]!, sent, envelopes);
    }
    return { ...shadows, inboxes };
  }

  /** Runs down the shadows' countdowns. */
  elapse(shadows: Shadows, duration: number): Shadows {
    const locals = this.#interpreter.instance.nodes.map((node) => {
      const local = shadows.locals[node.index]!;
      if (local < 0) return local;
      return this.#intern(node, advanceCountdowns(node, this.#states[local]!, duration));
    });
    return { ...shadows, locals };
  }

  /**
   * Lets a loyal node read a traitor's message. Returns null if that is a lie, because no shadow has
   * sent the message, or an earlier message of its queue would have had an effect first.
   */
  read(shadows: Shadows, world: GlobalState, envelope: number): Shadows | null {
    const { instance, envelopes, rules } = this.#interpreter;
    const node = instance.nodes[envelopes.receiver(envelope)]!;
    const inbox = shadows.inboxes[node.index]!;
    if (!inbox.includes(envelope)) return null;
    if (envelopes.type(envelope).votes !== null) return shadows;

    const next = deliverable(inbox, envelopes);
    const position = next.find((at) => inbox[at] === envelope);
    if (position !== undefined) return this.#without(shadows, node, position);

    const isDeclined = (other: number): boolean =>
      unlessThrows(InvalidModel, () => rules.accepts(world, node, messageEvent(other))) === false;
    const discarded = next.find(
      (at) =>
        envelopes.sender(inbox[at]!) === envelopes.sender(envelope) &&
        discardsDeclined(envelopes.kind(inbox[at]!)) &&
        isDeclined(inbox[at]!),
    );
    if (discarded === undefined) return null;
    return this.read(this.#without(shadows, node, discarded), world, envelope);
  }

  /** Lists the steps that shadows can take while the run is in the state `world`. */
  from(shadows: Shadows, world: GlobalState): readonly ShadowStep[] {
    return this.#traitors.flatMap((index) => {
      const node = this.#interpreter.instance.nodes[index]!;
      const inputs = this.#inputs(shadows, world, node);
      if (shadows.down.includes(index)) return inputs;

      const deliveries = this.#arriving(shadows, world, node).flatMap((at) =>
        this.#deliveries(shadows, world, node, at),
      );
      return [...inputs, ...deliveries, ...this.#quorums(shadows, world, node)];
    });
  }

  #inputs(shadows: Shadows, world: GlobalState, node: Node): readonly ShadowStep[] {
    const { instance, envelopes } = this.#interpreter;
    const { inboxes, down } = shadows;
    const up = { ...shadows, down: down.filter((index) => index !== node.index) };
    return node.inputs.flatMap(({ kind, detects }, input) => {
      if ((kind === "restart") !== down.includes(node.index)) return [];
      const mayFire =
        detects === null ||
        (detects.peer !== node.id &&
          isSilent({ ...world, inboxes }, instance, node, detects, envelopes));
      const effects = mayFire ? this.#effectsOf(shadows, world, node, inputEvent(input)) : [];
      return effects.map((effect) => this.#stepOf(up, node, effect));
    });
  }

  /** Returns the positions of the messages that a shadow can receive next. */
  #arriving({ inboxes }: Shadows, { cut }: GlobalState, { index }: Node): readonly number[] {
    const { instance, envelopes } = this.#interpreter;
    const inbox = inboxes[index]!;
    return deliverable(inbox, envelopes).filter(
      (at) => !cut.has(envelopes.sender(inbox[at]!) * instance.nodes.length + index),
    );
  }

  #deliveries(shadows: Shadows, world: GlobalState, node: Node, at: number): readonly ShadowStep[] {
    const { envelopes } = this.#interpreter;
    const envelope = shadows.inboxes[node.index]![at]!;
    const local = shadows.locals[node.index]!;
    const effects = this.#effectsOf(shadows, world, node, messageEvent(envelope));
    const isVote = envelopes.type(envelope).votes !== null;
    if (isVote) return effects.map((effect) => this.#stepOf(shadows, node, effect));

    const kind = envelopes.kind(envelope);
    const isDiscarded = effects.length === 0 && discardsDeclined(kind);
    // A message without effect needs to be taken only if it may block a queue.
    const isQueued = kind !== "bag" && kind !== "set";
    return (isDiscarded ? [{ local, sends: [] }] : effects)
      .filter((effect) => isQueued || effect.local !== local || effect.sends.length > 0)
      .map((effect) => this.#stepOf(this.#without(shadows, node, at), node, effect));
  }

  /**
   * For each type of message, delivers one after the other until the shadow sends something. A search
   * by single steps would try every subset of the votes before it completes a quorum.
   */
  #quorums(shadows: Shadows, world: GlobalState, node: Node): readonly ShadowStep[] {
    const { envelopes } = this.#interpreter;
    const next = (from: Shadows, tag: number): ShadowStep | undefined => {
      for (const at of this.#arriving(from, world, node)) {
        if (envelopes.tag(from.inboxes[node.index]![at]!) !== tag) continue;
        const [step] = this.#deliveries(from, world, node, at);
        if (step !== undefined) return step;
      }
      return undefined;
    };

    const { length } = shadows.inboxes[node.index]!;
    return node.receives.flatMap((_, tag) => {
      let step = next(shadows, tag);
      if (step?.sends.length !== 0) return [];
      for (let left = length; left > 0 && step?.sends.length === 0; left--)
        step = next(step.after, tag);
      return step ?? [];
    });
  }

  #without(shadows: Shadows, { index }: Node, position: number): Shadows {
    const rest = afterDelivery(shadows.inboxes[index]!, position, this.#interpreter.envelopes);
    return { ...shadows, inboxes: shadows.inboxes.with(index, rest) };
  }

  #stepOf(shadows: Shadows, { index }: Node, { local, sends }: Effect): ShadowStep {
    const moved = { ...shadows, locals: shadows.locals.with(index, local) };
    return { node: index, after: sends.length === 0 ? moved : this.post(moved, sends), sends };
  }

  /** A shadow can reach states that no real node does, so a rule that fails is just not enabled. */
  #effectsOf(shadows: Shadows, world: GlobalState, node: Node, event: number): readonly Effect[] {
    const local = shadows.locals[node.index]!;
    const { inboxes } = shadows;
    const key = this.#keyOf(event, inboxes[node.index]!);
    return this.#effects[local]!.getOrInsertComputed(key, () => {
      this.calls++;
      const states = world.states.with(node.index, this.#states[local]!);
      const own = { ...world, states, inboxes, traitors: [], history: undefined };
      const fired = unlessThrows(InvalidModel, () =>
        this.#interpreter.rules.outcomes(own, node, event),
      );
      return (fired ?? []).map(({ world: after, sends }) => ({
        local: this.#intern(node, after.states[node.index]!),
        sends,
      }));
    });
  }

  /** The effect of a counted vote also depends on the equal votes before it. */
  #keyOf(event: number, inbox: Inbox): number | string {
    const subject = event >> 1;
    const group = event === messageEvent(subject) ? this.#voteGroups.of(subject) : null;
    if (group === null) return event;
    const earlier = inbox.slice(0, inbox.indexOf(subject) + 1);
    return [...earlier].filter((vote) => this.#voteGroups.of(vote) === group).join();
  }

  #intern(node: Node, state: object): number {
    return this.#stateIds.getOrInsertComputed(
      `${node.index} ${node.state.encode(state).join()}`,
      () => {
        this.#effects.push(new Map());
        return this.#states.push(state) - 1;
      },
    );
  }
}
