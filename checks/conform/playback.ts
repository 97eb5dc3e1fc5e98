/**
 * Gives an asynchronous implementation a synchronous interface, by memoising what a node does after
 * each sequence of moves (start, event, wait, restart). A move that has not been simulated yet is
 * recorded in a trie and assumed to agree with the model. `async/simulation.ts` then simulates the
 * recorded moves, and repeats the comparison.
 */
import type { Loss, NodeEvent, RunningNode } from "../../impl/adapter.ts";
import type { Send } from "../../models/language/protocol.ts";
import { print } from "../model/schema/print.ts";
import type { Suspension } from "../results/conform-report.ts";

/**
 * The placeholder for a node's state or sent messages while they have not been simulated. It is
 * recognised by identity.
 */
export const UNOBSERVED: readonly never[] = Object.freeze([]);

/**
 * A moment at which an asynchronous node is part-way through handling an event, so that a test can
 * deliver a second event there.
 */
export interface SuspensionPoint {
  /** The number of event-loop callbacks that have finished since the event arrived. */
  readonly steps: number;
  /**
   * How many `nextTick` and microtask turns the event's handler runs before it is interrupted. Used
   * only within the handler's first event-loop callback, when `steps` is 0.
   */
  readonly turns: number;
  /**
   * Selects one disk call or message of the event's handler to slow down, so that later operations
   * can overtake it: 1 for the first that the handler starts, 2 for the second, and so on; 0 for
   * none.
   */
  readonly slow: number;
}

/**
 * An event to deliver to an asynchronous implementation. A test may normally fire the
 * implementation's timers early, with `host.fireTimer`. `isPunctual` forbids that, for a timer that
 * the model fires only once its countdown has expired.
 */
export type TimedEvent = NodeEvent & { readonly isPunctual?: true };

/** One thing that a test does to a simulated node, after which the node runs to quiescence. */
export type NodeMove =
  | { readonly kind: "start" }
  | { readonly kind: "restart"; readonly loss: Loss }
  /**
   * Advances the clock by `duration` units of the model's time. `quiet` is the part of that time
   * before the model enables a timer, or null if the node is down. The implementation's timers fire
   * automatically during that part; later timers stay pending.
   */
  | { readonly kind: "elapse"; readonly duration: number; readonly quiet: number | null }
  /**
   * Delivers an event to the node. `take` does only that. `survey` also records the moments during
   * its handling at which a second event could arrive. `crash` kills the node at its first send,
   * and restarts the node.
   */
  | { readonly kind: "take" | "survey" | "crash"; readonly event: TimedEvent }
  /** Delivers `event`, and delivers `second` when the handling of `event` has reached `point`. */
  | {
      readonly kind: "overlap";
      readonly event: TimedEvent;
      readonly second: TimedEvent;
      readonly point: SuspensionPoint;
    };

/**
 * What a simulated node has done in response to one start, event, wait or restart. The values come
 * from user code and are not validated.
 */
export class Observation {
  sends: unknown;
  state: unknown;
  /** The error that the node threw, if any. `isOfState` is true if it came from `state()`. */
  failure: { readonly error: unknown; readonly isOfState: boolean } | null = null;
  /**
   * The durations, in ms, of the pending timers that the node has set while handling this start,
   * event, wait or restart. Timers no longer than the adapter's `shortSleep` are left out.
   */
  timers: readonly number[] = [];
  /**
   * The moments during the handling of the event at which a second event could arrive. They are
   * recorded only for a `NodeMove` of the kind `survey`, whose purpose is to find them.
   */
  readonly points: SuspensionPoint[] = [];
  /**
   * False if two events cannot overlap as requested, because the second event is a timeout whose
   * timer is not running at the suspension point.
   */
  isPossible = true;
  /** For two overlapping events, how far the first had got when the second arrived. */
  suspension: Suspension | null = null;
}

/**
 * A sequence of moves (starts, events, waits and restarts) applied to one node. It is a vertex in
 * the trie of all sequences that a conformance test has requested. `move` is the last move, and
 * `observation` its result once it has been simulated.
 */
export class MoveHistory {
  observation: Observation | null = null;
  readonly children = new Map<string, MoveHistory>();
  readonly move: NodeMove;

  constructor(move: NodeMove) {
    this.move = move;
  }

  after(move: NodeMove): MoveHistory {
    const key = move.kind === "take" ? keyOfEvent(move.event) : print(move);
    return this.children.getOrInsertComputed(key, () => new MoveHistory(move));
  }
}

const eventKeys = new WeakMap<NodeEvent, string>();

const keyOfEvent = (event: NodeEvent): string =>
  eventKeys.getOrInsertComputed(event, () => print(event));

/**
 * Lets synchronous test code drive an asynchronous node. It runs none of the node's code, but looks
 * up what the node did when the same sequence of events was simulated. A new sequence is recorded,
 * to be simulated later.
 */
export class PlaybackNode implements RunningNode {
  #position: MoveHistory;
  /**
   * The sequence of moves in which the node crashes at the first send of its last event, and then
   * restarts. Null unless `crashedIn` has created this node. If it is set, `restarted` continues
   * from here, instead of restarting the node after the complete event.
   */
  #crashed: MoveHistory | null = null;

  constructor(position: MoveHistory) {
    this.#position = position;
  }

  get observation(): Observation | null {
    return this.#position.observation;
  }

  get sent(): readonly Send[] {
    // The cast is unchecked here, since the comparer validates sent messages.
    return (this.observation === null ? UNOBSERVED : this.observation.sends) as readonly Send[];
  }

  take(event: NodeEvent): readonly Send[] {
    this.#position = this.#position.after({ kind: "take", event });
    return this.throwIfFailed().sent;
  }

  /** Advances the node's clock, and returns the messages sent by timers that fired meanwhile. */
  elapse(duration: number, quiet: number | null = 0): readonly Send[] {
    this.#position = this.#position.after({ kind: "elapse", duration, quiet });
    return this.throwIfFailed().sent;
  }

  state(): object {
    if (this.observation === null) return UNOBSERVED;
    if (this.observation.failure !== null) throw this.observation.failure.error;
    return this.observation.state as object;
  }

  restarted(loss: Loss): PlaybackNode {
    const position = this.#crashed ?? this.#position.after({ kind: "restart", loss });
    return new PlaybackNode(position).throwIfFailed();
  }

  /** Returns a copy of the node after a move. */
  after(move: NodeMove): PlaybackNode {
    return new PlaybackNode(this.#position.after(move));
  }

  /**
   * Returns a copy of the node that has handled `event`. A restart of the copy behaves as if the
   * node had crashed at its first send in that event, and so reveals data that was not yet on the
   * disk.
   */
  crashedIn(event: NodeEvent): PlaybackNode {
    const node = this.after({ kind: "take", event });
    node.#crashed = this.#position.after({ kind: "crash", event });
    return node;
  }

  /** Rethrows the implementation's error if its last move failed. Otherwise returns this node. */
  throwIfFailed(): this {
    const failure = this.observation?.failure;
    if (failure?.isOfState === false) throw failure.error;
    return this;
  }
}
