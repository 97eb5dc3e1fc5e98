/**
 * One random run of an asynchronous model, in lockstep with its implementation. The model's
 * interpreter decides which actions are enabled. The event of each action goes to the node of the
 * model and to the node of the implementation, and their reactions are compared.
 */
import type { Loss } from "../../impl/adapter.ts";
import type { Node } from "../model/instance.ts";
import { actsOnMessage } from "../results/constants.ts";
import { type FaultWith, stopsNode } from "../results/faults.ts";
import type { Counterexample } from "../results/report.ts";
import { type Action, withChoice } from "../semantics/actions.ts";
import { EnabledActions } from "../semantics/interpreter/enabled.ts";
import { Interpreter } from "../semantics/interpreter/interpreter.ts";
import type { GlobalState } from "../semantics/interpreter/world.ts";
import { messageEvent, NONE } from "../semantics/network/events.ts";
import { discardsDeclined } from "../semantics/network/inbox.ts";
import { traceOf } from "../semantics/traces/counterexample.ts";
import { eventOfAction } from "./action-events.ts";
import { InvalidResult } from "./implementation-calls.ts";
import { withoutAge, elapseEventOfAction, isElapse } from "./clocks.ts";
import type { Comparer } from "./comparer.ts";
import { compareInterruption, type Interruption, interruptionsOf } from "./interruptions.ts";
import { Lockstep, type RunStart } from "./lockstep.ts";
import type { ModelMemos } from "./model-memos.ts";
import { firstDivergence, firstReaction, type Situation, withEvents } from "./test-cases.ts";

/**
 * An event whose rule is disabled in the model. It is delivered to the implementation, which must
 * ignore it, but is not a step of the path.
 */
interface OffPathEvent {
  readonly kind: "aside";
  readonly node: number;
  readonly event: number;
}

/**
 * An event that is interrupted by a second event or a crash while asynchronous code handles it.
 * Only the last step of a run can be interrupted.
 */
interface InterruptedEvent extends Pick<Interruption, "first" | "second"> {
  readonly kind: "interrupted";
  readonly node: number;
}

type LockstepStep = Action | OffPathEvent | InterruptedEvent;

/**
 * A node just before it receives an event. A random run collects checkpoints, and after its last
 * action returns to one checkpoint to test interruptions of that event.
 */
export interface Checkpoint {
  readonly situation: Situation;
  readonly interruptions: readonly Interruption[];
  /** The number of steps that the run had taken before the event. */
  readonly steps: number;
}

/** A node's enabled actions, cached with the global state for which they were computed. */
interface CachedActions {
  readonly world: GlobalState;
  readonly actions: readonly Action[];
  /** The events that can reach the node, but whose rules are disabled in the model. */
  readonly declined: readonly number[];
}

/** For each fault that stops a node, which of the node's disk writes are lost. */
const LOSSES: Readonly<Record<FaultWith<{ step: object; stopsNode: true }>, Loss>> = {
  crash: "nothing",
  "power-loss": "unsynced",
};

export class LockstepActions extends Lockstep<LockstepStep> {
  readonly #interpreter: Interpreter;
  readonly #enabled: EnabledActions;
  readonly #cached: (CachedActions | undefined)[] = [];
  readonly #actions: Action[] = [];
  /** The initial budgets. An unlimited one is made finite, so that its uses can be counted. */
  readonly #allowed: readonly number[];
  #world: GlobalState;
  /**
   * The action most recently passed to `take`. It is kept separately because an action on which the
   * implementation diverges is not added to the run's steps.
   */
  #latestAction: Action | null = null;

  constructor(comparer: Comparer, start: RunStart) {
    super(comparer, start);
    const { instance, envelopes, steps } = comparer.memos;
    this.#interpreter = new Interpreter(instance, false, envelopes);
    this.#enabled = new EnabledActions(instance, envelopes, (_, node, event) =>
      steps.siblings(this.step(node, event)).map((step) => steps.choice(step)),
    );
    const world = this.#interpreter.start(start.outcomes, start.traitors);
    this.#allowed = world.left.map((amount) => Math.min(amount, Number.MAX_SAFE_INTEGER));
    this.#world = { ...world, left: this.#allowed };
  }

  override get spent(): readonly number[] {
    return this.#world.left.map((left, pool) => this.#allowed[pool]! - left);
  }

  trace(count: number): Counterexample {
    // The trace marks no traitor's message as a lie (`said`), since this run does not track what
    // the traitor would have sent if it were honest.
    const actions = this.#actions.slice(0, count).map((action) => {
      const { said: _, ...unmarked } = action;
      return unmarked;
    });
    return traceOf(this.#interpreter, { ...this.start, actions });
  }

  replay(steps: readonly LockstepStep[]): LockstepActions {
    const replayed = new LockstepActions(this.comparer, this.start);
    for (const step of [...steps, this.#divergingStep()])
      if (replayed.divergence === null) replayed.#replayStep(step);
    return replayed;
  }

  /**
   * Returns the lists of steps from which to shrink a failing run: first the run without the events
   * that are disabled in the model, and then the whole run. Disabled events are needed for the
   * failure only if they wrongly changed the implementation's state.
   */
  override shrinkCandidates(): readonly (readonly LockstepStep[])[] {
    return [this.taken.filter((step) => step.kind !== "aside"), this.taken];
  }

  /**
   * Returns a node's enabled actions in canonical order. If `node` is null, returns the actions of
   * the network, and the longest possible wait (`elapse`). The caller may shorten that wait, even
   * to a duration that the exhaustive search never tries.
   */
  enabledAt(node: Node | null): readonly Action[] {
    if (node !== null) return this.#enabledActions(node).actions;
    return this.#interpreter.enabled
      .global(this.#world)
      .filter(({ kind }, at, all) => kind !== "elapse" || all[at - 1]?.kind !== kind);
  }

  /** Takes an action in the model and the implementation. Sets `divergence` if they differ. */
  take(action: Action): void {
    const { instance, envelopes } = this.memos;
    const { subject, outcome } = action;
    const event =
      outcome === undefined
        ? eventOfAction(action)
        : messageEvent(envelopes.withOutcome(subject, outcome));
    const node = instance.nodes[action.node];

    this.#latestAction = action;
    const choice = event === null ? undefined : this.deliver(node!, event, false, action.choice);
    for (const timedNode of instance.nodes) {
      const elapse = elapseEventOfAction(instance, timedNode, action);
      if (elapse !== null && !this.start.traitors.includes(timedNode.index))
        this.deliver(timedNode, elapse);
    }
    if (this.divergence !== null) return;

    if (action.leaving !== undefined) this.#stop(node!, "nothing");
    else if (stopsNode(action.kind)) this.#stop(node!, LOSSES[action.kind]);
    const taken = withChoice(action, choice);
    this.taken.push(taken);
    this.at = this.#actions.push(taken);
    this.#world = this.#interpreter.take(this.#world, taken).world;
  }

  /**
   * Tests that a node of the implementation ignores all events whose rules are currently disabled
   * in the model. The events are delivered as one batch.
   *
   * It is enough to call this just before each action of the node, since a disabled event stays
   * disabled until the node acts.
   */
  deliverDeclined(node: Node): void {
    if (this.divergence !== null) return;
    const { declined } = this.#enabledActions(node);
    for (const event of declined) this.taken.push({ kind: "aside", node: node.index, event });
    const pair = this.byNode[node.index]!;
    if (declined.length === 0 || pair.core === null || pair.core instanceof InvalidResult) return;

    this.pairs += declined.length;
    this.nodes.add(node.id);
    const situation = this.situation(node);
    const reaction = firstReaction(this.comparer, pair.core, situation, declined, true);
    pair.past = withEvents(pair.past, declined, this.at, true);
    this.divergence =
      reaction && (firstDivergence(this.comparer, situation, pair.past) ?? reaction);
  }

  /**
   * Records the situation of a node that is about to receive `event`, with the ways in which the
   * event can be interrupted.
   * @param overlaps whether a second event counts as an interruption, besides a crash.
   */
  checkpoint(node: Node, event: number, overlaps: boolean): Checkpoint {
    const situation = this.situation(node);
    const { actions, declined } = this.#enabledActions(node);
    const enabled = actions.flatMap((action) =>
      action.kind === "restart" ? [] : (eventOfAction(action) ?? []),
    );
    const events = [...new Set([...enabled, ...declined])];
    const arrivals = { ...situation, inbox: this.#world.inboxes[node.index]!, events };

    const isPossible = this.comparer.isCompared(node) && events.includes(event);
    const interruptions = isPossible ? interruptionsOf(this.memos, arrivals, event, overlaps) : [];
    return { situation, interruptions, steps: this.taken.length };
  }

  /**
   * Goes back to a node as it was just before an event, and tests one way to interrupt its handling
   * of that event, by a second event or a crash. If the implementation diverges from the model, the
   * run's later steps are discarded.
   */
  interrupt({ situation, steps }: Checkpoint, interruption: Interruption): void {
    const compared = compareInterruption(this.comparer, situation, interruption);
    this.interrupted.push(compared);
    this.divergence = compared.divergence;
    if (this.divergence !== null) this.taken.length = steps;
  }

  /** Crashes a node. The implementation receives no events until the node restarts. */
  #stop(node: Node, loss: Loss): void {
    const pair = this.byNode[node.index]!;
    if (loss === "unsynced") pair.local = this.memos.steps.afterPowerLoss(node, pair.local);
    pair.loss = loss;
  }

  /** Replays a step of another run if it is enabled in this run. */
  #replayStep(step: LockstepStep): void {
    const node = this.memos.instance.nodes[step.node] ?? null;
    if (step.kind === "interrupted") {
      const checkpoint = this.checkpoint(node!, step.first, true);
      const interruption = checkpoint.interruptions.find(({ second }) => second === step.second);
      if (interruption !== undefined) this.interrupt(checkpoint, interruption);
    } else if (step.kind !== "aside") {
      const { kind, leaving } = step;
      const enabled = this.enabledAt(kind === "drift" || kind === "disconnect" ? null : node);
      const action = enabled.find((candidate) => isSimilar(this.memos, candidate, step));
      if (action === undefined) return;
      if (kind === "elapse")
        this.take({ ...step, subject: Math.min(step.subject, action.subject) });
      else this.take(leaving === undefined ? action : { ...action, leaving });
    } else {
      const wanted = withoutAge(this.memos, step.event);
      const { declined } = this.#enabledActions(node!);
      if (!declined.some((event) => withoutAge(this.memos, event) === wanted)) return;
      this.deliver(node!, step.event, true);
      if (this.divergence === null) this.taken.push(step);
    }
  }

  /**
   * Converts the event on which the implementation differed from the model (`divergence`) to a step
   * that a run can replay.
   */
  #divergingStep(): LockstepStep {
    const { envelopes } = this.memos;
    const { node: divergedNode, event, step } = this.divergence!;
    const { index: node, inputs } = divergedNode;
    const interruption = this.interrupted.at(-1);
    if (interruption !== undefined) return { kind: "interrupted", node, ...interruption };
    if (isElapse(event!)) return this.#latestAction!;

    const subject = event! >> 1;
    const isMessage = (event! & 1) === 0;
    if (step !== NONE)
      return withChoice(
        { kind: isMessage ? "deliver" : inputs[subject]!.kind, node, subject },
        this.memos.steps.choice(step),
      );

    const isDiscarded =
      isMessage &&
      discardsDeclined(envelopes.kind(subject)) &&
      !this.start.traitors.includes(envelopes.sender(subject));
    return isDiscarded
      ? { kind: "discard", node, subject }
      : { kind: "aside", node, event: event! };
  }

  #enabledActions(node: Node): CachedActions {
    const cached = this.#cached[node.index];
    if (cached !== undefined && hasSameEnabledActions(cached.world, this.#world, node))
      return cached;

    const world = this.#world;
    const actions = this.#enabled.at(world, node);
    const declined = this.#enabled.declined(world, node);
    const entry = { world, actions, declined };
    this.#cached[node.index] = entry;
    return entry;
  }
}

/**
 * Whether two global states of one run agree on everything that determines a node's enabled
 * actions.
 */
const hasSameEnabledActions = (a: GlobalState, b: GlobalState, { index }: Node): boolean =>
  a.states[index] === b.states[index] &&
  a.inboxes[index] === b.inboxes[index] &&
  a.left === b.left &&
  a.up === b.up &&
  a.paused === b.paused &&
  a.cut === b.cut &&
  a.known === b.known;

/**
 * Whether action `b` can stand in for action `a` when a failing run is replayed for shrinking. The
 * two may differ in how long a message has been in flight, in how much time passes, in which
 * messages are sent before a mid-step crash, and in whether a failure detector's suspicion is
 * correct.
 */
const isSimilar = (memos: ModelMemos, a: Action, b: Action): boolean => {
  const subjectOf = ({ kind, subject }: Action): number =>
    actsOnMessage(kind) ? withoutAge(memos, messageEvent(subject)) : subject;
  return (
    baseKind(a.kind) === baseKind(b.kind) &&
    (a.kind === "elapse" || subjectOf(a) === subjectOf(b)) &&
    a.outcome === b.outcome &&
    a.choice === b.choice &&
    (a.leaving === undefined) === (b.leaving === undefined)
  );
};

const baseKind = (kind: Action["kind"]): Action["kind"] => (kind === "suspect" ? "timer" : kind);
