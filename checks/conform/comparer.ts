/**
 * Compares an implementation node with its model: state, sent messages, and durable state after a
 * restart. States and payloads are compared by their canonical bytes.
 *
 * The model's side is given as interned ids (see `ModelMemos`): `local` is a node's local state,
 * `event` an event, and `step` the model's transition for the two.
 */
import type { Adapter, Loss, NodeEvent, RunningNode } from "../../impl/adapter.ts";
import type { NodeId, Outcome, Send } from "../../models/language/protocol.ts";
import { cached } from "../base/collections.ts";
import { catchError, InvalidModel, unlessThrows } from "../base/errors.ts";
import { deepFreeze } from "../model/freeze.ts";
import type { Node } from "../model/instance.ts";
import { compareBytes } from "../model/schema/bytes.ts";
import { toJson } from "../model/schema/to-json.ts";
import { envelopesOf } from "../model/sends.ts";
import { countsRestarts } from "../model/store-clients.ts";
import type { Difference, Reaction } from "../results/conform-report.ts";
import { restartsOfValue, visiblePart } from "../results/hidden-fields.ts";
import { NONE } from "../semantics/network/events.ts";
import { areSameSends } from "../semantics/network/inbox.ts";
import { messageOf } from "../semantics/traces/counterexample.ts";
import {
  callImplementation,
  canonicalState,
  encodeState,
  fieldsThatDiffer,
  implementationOf,
  InvalidResult,
  missingElapseError,
  restartNode,
  sameNodeError,
  validateSentMessages,
  startNode,
} from "./implementation-calls.ts";
import { durationOfEvent, hasClock, isElapse } from "./clocks.ts";
import { PlaybackNode, type TimedEvent, UNOBSERVED } from "./playback.ts";
import {
  visibleDurableFields,
  type Expected,
  expectedAfter,
  type ModelMemos,
  modelStepOf,
  recoveryOf,
} from "./model-memos.ts";
import { isWithheld, modelSendsOf, modelStateOf, withExpectedSurplus } from "./store-clients.ts";
import { firesOnlyDueTimers, timeUntilTimerEnabled } from "./timers.ts";

/** How the implementation's reaction to one event differs from the model's reaction. */
export type Mismatch = Pick<
  Difference,
  "expected" | "actual" | "durable" | "fields" | "crashed" | "timers" | "outcomes"
>;

/** A running node of the implementation. A restart replaces `running`. */
export interface Core {
  running: RunningNode;
  /**
   * The id of the node's local state in the model. It is updated only for asynchronous code with
   * countdowns, where it decides which timers may fire.
   */
  local: number;
  /**
   * The number of times that the node has restarted, counted only for clients of the model's shared
   * storage service. The model keeps this count in a hidden field (see `store-clients.ts`).
   */
  restarts: number;
}

/**
 * A message, timer or other event to deliver to an implementation node. `event` is its interned id.
 */
export interface Stimulus {
  readonly event: number;
  /** The outcome that the implementation is asked to take, if the model's rule chooses. */
  readonly choice?: string | undefined;
  /**
   * Which disk writes the node lost when it crashed. It is set only while the node is down, when
   * the only possible events are a restart and the passing of time.
   */
  readonly loss?: Loss;
}

/**
 * A decoded event, as an adapter's `take` receives it. The kinds `restart` and `elapse` are
 * delivered through the adapter's methods `restarted` and `elapse` instead.
 */
type NamedEvent = NodeEvent | (Omit<NodeEvent, "kind"> & { readonly kind: "restart" | "elapse" });

export class Comparer {
  readonly memos: ModelMemos;
  /** The model's steps that the implementation was asked to take, but took another outcome of. */
  readonly untaken = new Set<number>();
  readonly #adapter: Adapter;
  /** For each node, a memoised function that decodes an event id. */
  readonly #events: readonly ((event: number) => NamedEvent)[];
  /** For each node, a memoised function from a local state to the state after a restart. */
  readonly #recoveries: readonly ((local: number) => number)[];

  constructor(memos: ModelMemos, adapter: Adapter) {
    const { nodes } = memos.instance;
    this.memos = memos;
    this.#adapter = adapter;
    this.#events = nodes.map((node) =>
      cached((event) => deepFreeze(this.#decodeEvent(node, event))),
    );
    this.#recoveries = nodes.map((node) => recoveryOf(memos, node));
  }

  /** Whether the adapter implements the node's role instead of leaving it to the model. */
  isCompared({ role }: Node): boolean {
    return implementationOf(this.#adapter, role) !== null;
  }

  /**
   * Starts a node of the implementation.
   * @throws InvalidResult
   */
  start(node: Node, initial: number): Core {
    const state = this.memos.steps.state(node.index, initial);
    const start = implementationOf(this.#adapter, node.role)!;
    return {
      running: callImplementation(null, () => startNode(start, node, visiblePart(state))),
      local: initial,
      restarts: restartsOfValue(state),
    };
  }

  /**
   * Delivers an event to a node, advances its clock or restarts it. Returns the messages it sends.
   * @throws InvalidResult
   */
  deliver(core: Core, node: Node, stimulus: Stimulus): readonly Send[] {
    const { event, loss, choice } = stimulus;
    const { running, local } = core;
    const hasTimers = running instanceof PlaybackNode && hasClock(node);
    if (hasTimers) core.local = this.#localAfter(node, local, stimulus);

    if (isElapse(event)) {
      const duration = durationOfEvent(this.memos.instance, event);
      if (!hasTimers) {
        // An implementation that counts clock ticks may send messages when `elapse` advances its
        // clock. A model never sends while time passes. So return those messages, and the caller
        // reports a mismatch.
        const result = callImplementation<unknown>(null, () => running.elapse!(duration));
        return Array.isArray(result) ? validateSentMessages(result) : [];
      }
      const quiet =
        loss === undefined ? timeUntilTimerEnabled(this.memos, node, local, event) : null;
      return validateSentMessages(callImplementation(null, () => running.elapse(duration, quiet)));
    }

    if (isWithheld(this.memos, core.restarts, event)) return [];
    const named = this.eventOf(node, event);
    if (named.kind !== "restart") {
      const given = hasTimers ? this.timedEventOf(node, event, local) : (named as NodeEvent);
      return validateSentMessages(
        callImplementation(null, () => running.take(withOutcome(given, choice))),
      );
    }

    if (countsRestarts(this.memos.instance.model, node.role)) core.restarts++;
    core.running = restartNode(running, loss ?? "nothing", this.#peersOf(node), null);
    if (hasClock(node) && typeof core.running.elapse !== "function")
      throw missingElapseError(node.role);
    return this.sentAtStart(core);
  }

  /**
   * Returns the messages that a node sent when it last started.
   * @throws InvalidResult
   */
  sentAtStart({ running }: Core): readonly Send[] {
    return validateSentMessages(running.sent ?? []);
  }

  /**
   * Validates an implementation node's state and sent messages, and returns them in the form of a
   * rule's result. Returns null if the node is asynchronous code whose reaction to its last event
   * has not been simulated yet.
   * @throws InvalidResult
   */
  outcomeOf(core: Core, node: Node, sends: readonly Send[]): Outcome<object> | null {
    const state = this.#readState(core, node);
    if (state === UNOBSERVED) return null;

    const ids = this.#internSends(core, node, sends, 0);
    const { instance, envelopes } = this.memos;
    // The implementation may later mutate the message objects that it has sent, so rebuild copies
    // from their interned ids.
    const copies = ids.map((envelope) => ({
      to: [instance.nodes[envelopes.receiver(envelope)]!.id],
      tag: envelopes.type(envelope).tag,
      payload: envelopes.payload(envelope) as object,
    }));
    return deepFreeze({ state: canonicalState(node, state, "state"), sends: copies });
  }

  /**
   * Decodes an event id for an asynchronous implementation. If the model fires a timer only after a
   * countdown has expired, the implementation's timer must not be fired early either. Such an event
   * gets `isPunctual: true`.
   * @param locals the model states in which the node may receive the event. `isPunctual` is set if
   * the timer waits for a countdown in any of them.
   */
  timedEventOf(node: Node, event: number, ...locals: readonly number[]): TimedEvent {
    const named = this.eventOf(node, event) as NodeEvent;
    const mustBeDue = locals.some((local) => firesOnlyDueTimers(this.memos, node, local, event));
    return mustBeDue ? { ...named, isPunctual: true } : named;
  }

  #peersOf({ index }: Node): readonly NodeId[] {
    const { ends, nodes } = this.memos.instance;
    return ends[index]!.map(({ peer }) => nodes[peer]!.id);
  }

  #localAfter(node: Node, before: number, { event, loss, choice }: Stimulus): number {
    const { steps } = this.memos;
    const after = (): number => {
      const local = loss === "unsynced" ? steps.afterPowerLoss(node, before) : before;
      const step = modelStepOf(this.memos, node, local, { event, choice });
      return expectedAfter(this.memos, node, local, event, step).local;
    };
    return unlessThrows(InvalidModel, after) ?? before;
  }

  /**
   * Returns the state of an implementation node in the model's form. Returns `UNOBSERVED` if the
   * node is asynchronous code whose reaction to its last event has not been simulated yet.
   * @throws InvalidResult
   */
  #readState({ running, restarts }: Core, node: Node): unknown {
    const state: unknown = callImplementation("state", () => running.state());
    return state === UNOBSERVED ? state : modelStateOf(this.memos.instance, node, state, restarts);
  }

  /** Whether an implementation node's `state()` equals the given local state of the model. */
  #stateMatches(core: Core, node: Node, local: number): boolean {
    const state = this.#readState(core, node);
    if (state === UNOBSERVED) return true;
    const bytes = encodeState(node, state, "state");
    return compareBytes(bytes, this.memos.steps.stateBytes(node.index, local)) === 0;
  }

  /** Starts a node and compares it with the model. Returns null if they agree. */
  compareStart(node: Node, local: number, outcome: Outcome<object>): Mismatch | null {
    const { instance, envelopes } = this.memos;
    const core = catchError(InvalidResult, () => this.start(node, local));
    if (core instanceof InvalidResult)
      return this.#mismatchOfError(node, { local, sends: [] }, core);

    const place = { rule: `initial.${node.role}` };
    const sends = envelopesOf(instance, envelopes.intern, node.index, outcome, place);
    return this.#compareReaction(node, { local, sends }, 0, core, () => this.sentAtStart(core));
  }

  /**
   * Delivers an event to an implementation node and compares the reaction with the model's. Returns
   * null if they agree. If the model's rule chooses, any of its outcomes agrees.
   * @param core the node, or the error with which it failed earlier.
   * @param step the model's transition from `local`; `NONE` if the event is disabled.
   * @param comparesDisk whether to also compare the durable fields, by restarting a copy of the
   * node.
   */
  compare(
    core: Core | InvalidResult,
    node: Node,
    local: number,
    stimulus: Stimulus,
    step: number,
    comparesDisk = true,
  ): Mismatch | null {
    return this.memos.steps.choice(step) === undefined
      ? this.#compareStep(core, node, local, stimulus, step, comparesDisk)
      : this.match(core, node, local, stimulus, step).mismatch;
  }

  /**
   * Like `compare`, but also returns the model's step that the implementation has taken. That is
   * `step` itself, unless the implementation has chosen another outcome of the same rule.
   */
  match(
    core: Core | InvalidResult,
    node: Node,
    local: number,
    stimulus: Stimulus,
    step: number,
  ): { readonly taken: number; readonly mismatch: Mismatch | null } {
    const { steps } = this.memos;
    const choice = steps.choice(step);
    if (choice === undefined || core instanceof InvalidResult)
      return { taken: step, mismatch: this.#compareStep(core, node, local, stimulus, step, true) };

    const expectedOf = (outcome: number) =>
      expectedAfter(this.memos, node, local, stimulus.event, outcome);
    const sent = catchError(InvalidResult, () => this.deliver(core, node, { ...stimulus, choice }));
    const compareWith = (outcome: number): Mismatch | null =>
      sent instanceof InvalidResult
        ? this.#mismatchOfError(node, expectedOf(outcome), sent)
        : this.#compareReaction(node, expectedOf(outcome), 0, core, () => sent);
    const mismatch = compareWith(step);
    if (mismatch === null) return { taken: step, mismatch };

    const taken = steps.siblings(step).find((other) => compareWith(other) === null);
    if (taken !== undefined) {
      this.untaken.add(step);
      core.local = steps.after(taken);
      return { taken, mismatch: null };
    }
    const outcomes = steps.siblings(step).map((other) => ({
      outcome: steps.choice(other)!,
      ...this.#reaction(node, expectedOf(other)),
    }));
    return { taken: step, mismatch: { ...mismatch, outcomes } };
  }

  #compareStep(
    core: Core | InvalidResult,
    node: Node,
    local: number,
    stimulus: Stimulus,
    step: number,
    comparesDisk: boolean,
  ): Mismatch | null {
    const { event, loss } = stimulus;
    const expected = expectedAfter(this.memos, node, local, event, step);
    if (core instanceof InvalidResult) return this.#mismatchOfError(node, expected, core);

    const round = this.memos.instance.inRounds ? this.eventOf(node, event).round + 1 : 0;
    const react = () => this.deliver(core, node, stimulus);
    if (loss === undefined || !isElapse(event))
      return this.#compareReaction(node, expected, round, core, react, comparesDisk);
    // The event only advances the clock of a crashed node. That node has no state to compare until
    // it restarts, so report only errors.
    const result = catchError(InvalidResult, react);
    return result instanceof InvalidResult ? this.#mismatchOfError(node, expected, result) : null;
  }

  /**
   * Compares an asynchronous node's current state, and the messages that it last sent, with what
   * the model expects. Returns null if they agree.
   */
  compareOutcome(running: PlaybackNode, node: Node, expected: Expected): Mismatch | null {
    const react = () =>
      validateSentMessages(callImplementation(null, () => running.throwIfFailed().sent));
    const { local } = expected;
    const restarts = restartsOfValue(this.memos.steps.state(node.index, local));
    return this.#compareReaction(node, expected, 0, { running, local, restarts }, react);
  }

  /** Decodes an event id into the form that adapters receive. */
  eventOf(node: Node, event: number): NamedEvent {
    return this.#events[node.index]!(event);
  }

  #decodeEvent(node: Node, event: number): NamedEvent {
    const { instance, envelopes, steps } = this.memos;
    if (isElapse(event)) {
      const fields = { duration: durationOfEvent(instance, event) };
      return { kind: "elapse", tag: "Elapse", from: null, round: 0, fields };
    }

    const number = event >> 1;
    const { tag } = steps.handler(node, event);
    if ((event & 1) === 0)
      return {
        kind: "message",
        tag,
        from: instance.nodes[envelopes.sender(number)]!.id,
        round: instance.inRounds ? envelopes.round(number) : 0,
        fields: visiblePart(envelopes.payload(number) as object) as Record<string, unknown>,
        ...(envelopes.isNotice(number) && { notice: true }),
      };

    if (node.roundEnd !== null)
      return { kind: "round", tag, from: null, round: number, fields: {} };
    const { kind, payload } = node.inputs[number]!;
    return { kind, tag, from: null, round: 0, fields: payload as Record<string, unknown> };
  }

  /**
   * Compares a node's sent messages, state and durable fields with the model's; null if all agree.
   * @param react makes the node react, and returns the messages that it sends.
   */
  #compareReaction(
    node: Node,
    expected: Expected,
    round: number,
    core: Core,
    react: () => readonly Send[],
    comparesDisk = true,
  ): Mismatch | null {
    try {
      const given = react();
      const sends =
        given === UNOBSERVED
          ? expected.sends
          : withExpectedSurplus(
              this.memos,
              this.#internSends(core, node, given, round),
              expected.sends,
            );
      const agrees =
        areSameSends(sends, expected.sends, this.memos.envelopes) &&
        this.#stateMatches(core, node, expected.local) &&
        (!comparesDisk || this.#durableMatches(core, node, expected.local));
      return agrees ? null : this.#describeMismatch(core, node, expected, sends);
    } catch (error) {
      if (!(error instanceof InvalidResult)) throw error;
      return this.#mismatchOfError(node, expected, error);
    }
  }

  /** Interns sent messages, so that their payloads are compared by canonical bytes. */
  #internSends(core: Core, node: Node, given: readonly Send[], round: number): readonly number[] {
    if (given.length === 0) return [];
    const { instance, envelopes } = this.memos;
    const sends = modelSendsOf(instance, node, given, core.restarts);
    const place = { rule: "sends" };
    try {
      const intern = envelopes.internIn(round);
      return envelopesOf(instance, intern, node.index, { state: {}, sends }, place);
    } catch (error) {
      if (error instanceof InvalidModel) throw new InvalidResult(error.message, error.field);
      throw error;
    }
  }

  /** Whether the implementation's durable fields after a restart would equal the model's. */
  #durableMatches(core: Core, node: Node, local: number): boolean {
    const disk = this.#restartCopy(core, node, local);
    if (disk === null) return true;
    const bytes = encodeState(node, disk.kept, "durable");
    return compareBytes(bytes, this.memos.steps.stateBytes(node.index, disk.wanted)) === 0;
  }

  /**
   * Restarts a copy of an implementation node, to see which data would survive a crash. Returns two
   * states that should be equal, or null if there is nothing to compare:
   * - `wanted`: the id of the model's local state after a restart;
   * - `kept`: the same state, but with the durable fields taken from the restarted copy.
   */
  #restartCopy(core: Core, node: Node, local: number): { wanted: number; kept: object } | null {
    const { instance, steps } = this.memos;
    const wanted = this.#recoveries[node.index]!(local);
    const fields = visibleDurableFields(instance, node.role);
    if (wanted === NONE || fields.length === 0) return null;

    const restarted = restartNode(core.running, "nothing", this.#peersOf(node), "durable");
    if (restarted === core.running) throw sameNodeError(node.role);
    const state: unknown = callImplementation("durable", () => restarted.state());
    if (state === UNOBSERVED) return null;
    if (typeof state !== "object" || state === null)
      throw new InvalidResult("its state after a restart is not an object", "durable");

    const given = new Map<string, unknown>(Object.entries(state));
    const durable = Object.fromEntries(fields.map((name) => [name, given.get(name)]));
    return { wanted, kept: { ...steps.state(node.index, wanted), ...durable } };
  }

  #describeMismatch(
    core: Core,
    node: Node,
    expected: Expected,
    sends: readonly number[],
  ): Mismatch {
    const { steps } = this.memos;
    const wanted = steps.state(node.index, expected.local);
    const state = this.#readState(core, node);
    const actual = canonicalState(node, state, "state");
    const durable = this.#describeDurableMismatch(core, node, expected.local);
    const timers = core.running instanceof PlaybackNode ? core.running.observation!.timers : [];
    return {
      expected: this.#reaction(node, expected),
      actual: { state: toJson(actual), sends: this.#messages(sends) },
      durable: durable?.shown ?? null,
      fields: [
        ...fieldsThatDiffer("state", wanted, actual),
        ...(areSameSends(sends, expected.sends, this.memos.envelopes) ? [] : ["sends"]),
        ...(durable?.fields ?? []),
      ],
      ...(timers.length > 0 && { timers }),
    };
  }

  /**
   * Returns the durable fields of the model and the implementation after a restart, and the paths
   * at which they differ. Returns null if they agree.
   */
  #describeDurableMismatch(core: Core, node: Node, local: number) {
    const { instance, steps } = this.memos;
    const disk = this.#restartCopy(core, node, local);
    if (disk === null) return null;
    const wanted = steps.state(node.index, disk.wanted);
    const kept = canonicalState(node, disk.kept, "durable");
    const fields = fieldsThatDiffer("durable", wanted, kept);

    const names = visibleDurableFields(instance, node.role);
    const show = (state: object) =>
      toJson(Object.fromEntries(Object.entries(state).filter(([name]) => names.includes(name))));
    const shown = { expected: show(wanted), actual: show(kept) };
    return fields.length === 0 ? null : { fields, shown };
  }

  /** The mismatch for an implementation that threw or returned an invalid result. */
  #mismatchOfError(
    node: Node,
    expected: Expected,
    { message: error, field }: InvalidResult,
  ): Mismatch {
    const fields = field === null ? [] : [field];
    return { expected: this.#reaction(node, expected), actual: { error }, durable: null, fields };
  }

  #reaction({ index }: Node, { local, sends }: Expected): Reaction {
    const state = toJson(this.memos.steps.state(index, local));
    return { state, sends: this.#messages(sends) };
  }

  #messages(sends: readonly number[]): Reaction["sends"] {
    return sends.map((envelope) => {
      const { to, tag, payload } = messageOf(this.memos, envelope);
      return { to, tag, payload };
    });
  }
}

/** Adds to an event the label of the outcome that the implementation is asked to take. */
export const withOutcome = <E extends NodeEvent>(event: E, outcome: string | undefined): E =>
  outcome === undefined ? event : Object.freeze({ ...event, outcome });
