/**
 * The reference semantics of a model: a global state is a plain value, and an action maps it to the
 * next. Every counterexample is replayed in this interpreter before it is reported, so that no
 * report relies on memos and packed states alone.
 */
import type { Outcome } from "../../../models/language/protocol.ts";
import type { FileCrash } from "../../model/faults/file-crashes.ts";
import {
  canonicalNodeState,
  checkedState,
  type Instance,
  type Node,
} from "../../model/instance.ts";
import type { Snapshot } from "../../model/properties/evaluate.ts";
import { FAULTS, strikes } from "../../results/faults.ts";
import { isOptionalAction, type Action } from "../actions.ts";
import { Forwarding } from "../adversary/forwarding.ts";
import { retransmits, type Transition } from "../fairness.ts";
import {
  afterDelivery,
  causeOfSends,
  connectedSends,
  needsLink,
  signalsOf,
} from "../network/connections.ts";
import { EnvelopeTable } from "../network/envelopes.ts";
import { discardsDeclined, isDeliverable } from "../network/inbox.ts";
import { EnabledActions } from "./enabled.ts";
import { RuleRunner, type Fired } from "./rule-runner.ts";
import {
  deliverAll,
  disconnected,
  healed,
  Impossible,
  inFlight,
  isSameWorld,
  isSilent,
  mayCrashDuring,
  requireActive,
  requireLinks,
  requireRunning,
  requireSignatures,
  NotEnabled,
  partitioned,
  spend,
  withoutSends,
  withNodeDown,
  withMessageFault,
  withoutObsolete,
  withPause,
  type ActionResult,
  type GlobalState,
} from "./world.ts";

export class Interpreter {
  readonly instance: Instance;
  readonly envelopes: EnvelopeTable;
  readonly enabled: EnabledActions;
  readonly #rules: RuleRunner;
  readonly #forwarding: Forwarding;
  readonly #keepsHistory: boolean;

  /**
   * @param keepsHistory whether the state includes the history variable, because a property reads
   * it.
   */
  constructor(
    instance: Instance,
    keepsHistory: boolean,
    envelopes: EnvelopeTable = new EnvelopeTable(instance),
  ) {
    this.instance = instance;
    this.#keepsHistory = keepsHistory;
    this.envelopes = envelopes;
    this.enabled = new EnabledActions(instance, envelopes);
    this.#rules = new RuleRunner(instance, envelopes);
    this.#forwarding = new Forwarding({ instance, envelopes });
  }

  /** Returns the initial global state, given each node's initial state and messages. */
  start(outcomes: readonly Outcome<object>[], traitors: readonly number[] = []): GlobalState {
    const { nodes, budgets, model, apart } = this.instance;
    const sends = nodes.flatMap(({ index, role }) =>
      traitors.includes(index)
        ? []
        : this.#rules.sends(index, outcomes[index]!, { rule: `initial.${role}` }),
    );
    const quiet: GlobalState = {
      states: nodes.map((node) => canonicalNodeState(node, outcomes[node.index]!.state)),
      up: nodes.map(({ startsDown }) => !startsDown),
      inboxes: nodes.map(() => []),
      left: budgets.pools.map(({ amount }) => amount),
      cut: new Set(apart.links),
      paused: new Set(),
      history: this.#keepsHistory
        ? this.#rules.canonicalHistory("history", () => model.history!.initial)
        : undefined,
      traitors,
      known: new Map(),
    };
    return withoutObsolete(this.#send(quiet, sends), this.instance, this.envelopes);
  }

  /**
   * Applies an action to a global state.
   * @throws Impossible if the action is not enabled; InvalidModel if a rule misbehaves.
   */
  take(world: GlobalState, action: Action): ActionResult {
    const taken = this.#take(world, action);
    return { ...taken, world: withoutObsolete(taken.world, this.instance, this.envelopes) };
  }

  #send(world: GlobalState, sends: readonly number[]): GlobalState {
    const all = this.#forwarding.with(new Set(world.traitors), sends);
    return deliverAll(world, this.instance, all, this.envelopes);
  }

  #take(world: GlobalState, action: Action): ActionResult {
    const { kind, subject } = action;
    if (kind === "turn") throw new Impossible("turns belong to rounds, and are run by strategies");
    if (kind === "joint") return this.#join(world, subject);
    if (kind === "heal") return withoutSends(healed(world, this.instance));
    if (strikes(kind, "sides")) return withoutSends(partitioned(world, this.instance, subject));
    if (kind === "disconnect")
      return withoutSends(disconnected(world, this.instance, subject, this.envelopes));
    if (kind === "elapse") return withoutSends(this.enabled.time.elapse(world, subject));
    if (kind === "drift") return withoutSends(this.enabled.time.drift(world, subject));
    if (kind === "stabilise")
      return withoutSends(spend(world, this.instance.budgets.ofStabilising, "stabilisation"));
    const node = this.instance.nodes[action.node]!;
    if (kind === "restart") return this.#restart(world, node, action);
    requireActive(world, [node]);
    if (kind === "crash" || kind === "power-loss")
      return withoutSends(this.#crash(world, node, kind));
    if (kind === "drop" || kind === "duplicate") {
      const place = this.#placeOf(world, node, subject);
      const tag = this.envelopes.tag(subject);
      return withoutSends(withMessageFault(world, kind, node, place, tag));
    }
    if (kind === "pause" || kind === "resume") return withoutSends(withPause(world, kind, node));
    requireRunning(world, [node]);
    const fired =
      kind === "deliver" || kind === "discard"
        ? this.#receive(world, node, action)
        : this.#fireInput(world, node, kind, subject);
    return this.#end(world, fired, node, action);
  }

  /** The crashes between the file calls of an action's rule, as `fileCrash` numbers them. */
  fileCrashes(world: GlobalState, action: Action): readonly FileCrash[] {
    return this.#rules.fileCrashes(world, this.instance.nodes[action.node]!, action);
  }

  /** Ends a step. One that crashes between file calls sends nothing, and is not recorded. */
  #end(before: GlobalState, fired: Fired, node: Node, action: Action): ActionResult {
    if (action.fileCrash === undefined) return this.#sendAll(fired, node, action);
    const crash = this.fileCrashes(before, action)[action.fileCrash];
    if (crash === undefined) throw new Impossible(`${node.id} cannot crash there`);
    const { state, fault, done, next } = crash;
    const states = before.states.with(node.index, canonicalNodeState(node, state));
    const left = { ...fired.world, states, history: before.history };
    const spent = spend(left, node.faults[fault], `${fault} of ${node.id}`);
    const world = this.#down(spent, node);
    return { world, sends: [], unsent: fired.sends, interrupted: { fault, done, next } };
  }

  /** Wraps a global state in the interface through which properties read it. */
  snapshot(world: GlobalState): Snapshot {
    return {
      instance: this.instance,
      states: world.states,
      history: world.history,
      isUp: (node) => world.up[node]!,
      isLoyal: (node) => !world.traitors.includes(node),
      isInboxEmpty: (node) =>
        inFlight(world, this.envelopes).every((sent) => this.envelopes.receiver(sent) !== node),
      isQuiescent: () => this.isQuiescent(world),
      isDeadlocked: () => this.#requiredActions(world).next().done === true,
    };
  }

  /**
   * Yields the enabled actions that prevent a run from ending: all but faults, traitors' choices
   * and lossy deliveries.
   */
  *#requiredActions(world: GlobalState): Generator<Action> {
    for (const action of this.enabled.faultFree(world))
      if (!isOptionalAction(action, this.envelopes)) yield action;
  }

  /**
   * Whether a state is quiescent: only optional actions (faults, traitors' choices, lossy
   * deliveries) can change it.
   */
  isQuiescent(world: GlobalState): boolean {
    for (const action of this.#requiredActions(world))
      if (this.transition(world, action).changesState) return false;
    return !(
      this.envelopes.isLossy &&
      retransmits(
        Array.from(this.enabled.faultFree(world), (action) => this.transition(world, action)),
      )
    );
  }

  /** Executes an enabled action, and returns what it sends and whether it changes the state. */
  transition(world: GlobalState, action: Action): Transition {
    const { world: after, sends } = this.take(world, action);
    return { action, changesState: !isSameWorld(this.instance, world, after), sends };
  }

  #crash(world: GlobalState, node: Node, kind: "crash" | "power-loss"): GlobalState {
    const spent = spend(world, node.faults[FAULTS[kind].key], `${kind} of ${node.id}`);
    const down = this.#down(spent, node);
    if (kind === "crash") return down;
    const place = { rule: `unsynced fields of ${node.role}` };
    const state = checkedState(node, node.afterPowerLoss(world.states[node.index]!), place);
    return { ...down, states: down.states.with(node.index, state) };
  }

  #down(world: GlobalState, { index }: Node): GlobalState {
    const down = withNodeDown(world, this.instance, index, this.envelopes);
    return this.#signal(down, index, "crash");
  }

  #signal(world: GlobalState, node: number, event: "crash" | "restart"): GlobalState {
    return deliverAll(world, this.instance, signalsOf(node, event, this.envelopes), this.envelopes);
  }

  #restart(world: GlobalState, node: Node, action: Action): ActionResult {
    if (world.up[node.index]) throw new Impossible(`${node.id} is up`);
    if (world.traitors.includes(node.index)) throw new Impossible(`${node.id} is a traitor`);
    const spent = spend(world, node.faults.restart, `restart of ${node.id}`);
    const up = this.#signal(
      { ...spent, up: world.up.with(node.index, true) },
      node.index,
      "restart",
    );
    const input = node.inputs[action.subject]!;
    const fired = this.#rules.fire(up, node, input, input.payload);
    if (fired === null) throw new NotEnabled(input.name, "not enabled");
    return this.#end(world, fired, node, action);
  }

  #placeOf({ inboxes }: GlobalState, node: Node, envelope: number): number {
    const inbox = inboxes[node.index]!;
    const place = inbox.findIndex(
      (one, at) => one === envelope && isDeliverable(inbox, at, this.envelopes),
    );
    if (place >= 0) return place;
    const { tag } = node.receives[this.envelopes.tag(envelope)]!;
    const from = this.instance.nodes[this.envelopes.sender(envelope)]!.id;
    throw new Impossible(`${tag} from ${from} is not deliverable to ${node.id}`);
  }

  #receive(world: GlobalState, node: Node, { kind, subject }: Action): Fired {
    const message = node.receives[this.envelopes.tag(subject)]!;
    const link = this.envelopes.sender(subject) * this.instance.nodes.length + node.index;
    if (needsLink(subject, this.envelopes)) requireLinks(world, this.instance, [link]);
    if (message.votes !== null) {
      const counted = this.#rules.count(world, node, subject, message.votes);
      if (counted instanceof Impossible) throw counted;
      if (kind === "discard") throw new NotEnabled(message.name, "enabled");
      return counted;
    }
    const without = this.#withoutMessage(world, node, subject);
    const fired = this.#rules.fire(without, node, message, this.envelopes.event(subject));
    const discards = discardsDeclined(this.envelopes.kind(subject));
    if ((fired !== null) !== (kind === "deliver") || (fired === null && !discards))
      throw new NotEnabled(message.name, fired === null ? "not enabled" : "enabled");
    return fired ?? { world: without, sends: [] };
  }

  /**
   * Removes a message from the receiver's inbox. A traitor's message is in no inbox, so only its
   * signatures are checked.
   */
  #withoutMessage(world: GlobalState, node: Node, envelope: number): GlobalState {
    if (world.traitors.includes(this.envelopes.sender(envelope))) {
      requireSignatures(world, this.instance, envelope, this.envelopes);
      return world;
    }
    const place = this.#placeOf(world, node, envelope);
    const rest = afterDelivery(world.inboxes[node.index]!, place, this.envelopes);
    return { ...world, inboxes: world.inboxes.with(node.index, rest) };
  }

  /**
   * Fires a request or a timer. Kind `suspect` is a failure detector's false suspicion of its peer.
   */
  #fireInput(
    world: GlobalState,
    node: Node,
    kind: "timer" | "request" | "suspect",
    subject: number,
  ): Fired {
    const input = node.inputs[subject]!;
    const { budget, detects, tag } = input;
    const spent = budget < 0 ? world : spend(world, budget, tag);
    const isFalseSuspicion = kind === "suspect";
    if (
      detects !== null &&
      isSilent(world, this.instance, node, detects, this.envelopes) === isFalseSuspicion
    )
      throw new Impossible(
        isFalseSuspicion
          ? `${detects.peer} is really silent: ${tag} is not a false suspicion`
          : `there is no reason to suspect ${detects.peer}: ${tag} does not expire`,
      );
    const charged = isFalseSuspicion
      ? spend(spent, detects?.suspect ?? -1, `suspect of ${tag}`)
      : spent;
    const fired = this.#rules.fire(charged, node, input, input.payload);
    if (fired === null) throw new NotEnabled(input.name, "not enabled");
    return fired;
  }

  #join(world: GlobalState, number: number): ActionResult {
    const step = this.instance.joint[number];
    if (step === undefined) throw new Impossible("there is no such joint step");
    const { node, partners, links, budget, tag, name } = step;
    const nodes = [node, ...partners].map((index) => this.instance.nodes[index]!);
    requireActive(world, nodes);
    requireRunning(world, nodes);
    requireLinks(world, this.instance, links);
    const spent = budget < 0 ? world : spend(world, budget, tag);
    const fired = this.#rules.join(spent, step);
    if (fired === null) throw new NotEnabled(name, "not enabled");
    const { sends } = fired;
    const next = deliverAll(fired.world, this.instance, sends, this.envelopes);
    return { world: next, sends, unsent: [] };
  }

  /** Sends the messages of a step, or only some of them if the node crashes in mid-step. */
  #sendAll({ world, sends }: Fired, node: Node, action: Action): ActionResult {
    const { leaving } = action;
    const sending = (from: GlobalState, some: readonly number[]): Omit<ActionResult, "unsent"> => {
      if (!this.envelopes.hasNotices) return { world: this.#send(from, some), sends: some };
      const cause = causeOfSends(action.kind, action.subject);
      const connected = connectedSends(some, from.inboxes[node.index]!, cause, this.envelopes);
      const cutOff = some.filter((sent) => !connected.includes(sent));
      return { world: this.#send(from, connected), sends: some, cutOff };
    };
    if (leaving === undefined) return { ...sending(world, sends), unsent: [] };
    if (!mayCrashDuring(action))
      throw new Impossible(`${node.id} cannot crash in the middle of a ${action.kind}`);
    const spent = spend(world, node.faults.crashMidStep, `crash of ${node.id} in mid-step`);
    const leaves = (_: number, at: number): boolean => (leaving & (1 << at)) !== 0;
    const sent = sending(spent, sends.filter(leaves));
    return {
      ...sent,
      world: this.#down(sent.world, node),
      unsent: sends.filter((envelope, at) => !leaves(envelope, at)),
    };
  }
}
