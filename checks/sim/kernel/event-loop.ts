/**
 * The phases of Node's event loop in one host. Virtual time says when an event is due; the loop
 * holds it back until its phase has come, so that the orders that libuv guarantees always hold.
 *
 * A *turn* is one iteration of the loop, and a *position* counts phases since the start of the run:
 * position 0 is the first timers phase, and position 6 the second. Empty phases take no step.
 *
 * For example, an I/O callback sets a timer and an immediate. Even if the host is then busy until
 * both are due, the immediate runs first, because `check` follows `poll` before the next `timers`.
 */
import type { TaskKind } from "./log.ts";

/**
 * A phase of libuv's loop. `poll` runs I/O callbacks, `check` runs immediates, and `pending` runs
 * the callbacks of I/O that libuv completed at once, such as the shutdown of a socket.
 */
export type LoopPhase = "timers" | "pending" | "poll" | "check" | "close";

/** What the event loop must know about a callback in order to run it in the right phase. */
export interface LoopTask {
  readonly kind: TaskKind;
  readonly phase: LoopPhase;
  /**
   * Whether the callback may run in the very phase that schedules it, as a socket's next read does.
   */
  readonly continues?: boolean;
  /**
   * Set only for I/O whose completion the simulator may delay. It says where the I/O comes from,
   * such as `pool a` for the thread pool of host `a`, and serves as the name of the choice whether
   * to delay it.
   */
  readonly source?: string | undefined;
  /** For a timer that the host's code has set, its length in ms. */
  readonly duration?: number | undefined;
  /** Whether the task is a timer of `setInterval`. */
  readonly repeats?: boolean;
  /** For a timer that the host's code has set, false after `unref`. */
  readonly hasRef?: () => boolean;
}

interface LoopEvent {
  readonly id: number;
  readonly due: number;
  /** The earliest phase in which the event may run, as a count of phases since the run began. */
  earliest: number;
  readonly task: LoopTask;
  readonly isCancelled: boolean;
  readonly incarnation: { readonly isAlive: boolean } | null;
}

/** The phases of one iteration. libuv runs its pending callbacks both before and after it polls. */
const TURN: readonly LoopPhase[] = ["timers", "pending", "poll", "pending", "check", "close"];

/**
 * Returns when the event loop is next in `phase`, at or after `from`. Both numbers count phases
 * since the run began, six per iteration: for example, the timers phases are 0, 6, 12 and so on.
 */
const nextPosition = (from: number, phase: LoopPhase): number => {
  // A fast path for the most frequent case. Each iteration of the event loop begins with its timers
  // phase, so round up to a multiple of the number of phases.
  if (phase === "timers") return Math.ceil(from / TURN.length) * TURN.length;
  let position = from;
  while (TURN[position % TURN.length] !== phase) position++;
  return position;
};

/**
 * Whether an event must run as soon as the event loop reaches its phase, as an immediate must.
 * Timers and unfinished I/O may instead wait for any number of iterations.
 */
export const isReady = ({ task }: LoopEvent): boolean =>
  task.phase !== "timers" && task.source === undefined && task.kind !== "start";

const isThreadPoolResult = ({ task }: LoopEvent): boolean =>
  task.source !== undefined && task.kind !== "message";

/** Whether an event can still run: it is not cancelled, and its process has not ended. */
export const isLive = ({ isCancelled, incarnation }: LoopEvent): boolean =>
  !isCancelled && incarnation?.isAlive !== false;

/**
 * After a timer has fired, Node first runs the other due timers of the same duration. This limits
 * how many waiting events are searched for such a timer, since searching all of them after a long
 * pause would take quadratic time.
 */
const MAX_LOOKAHEAD = 64;

export class EventLoop<T extends LoopEvent> {
  /**
   * The number of phases, including empty phases, that this loop has passed since the run began.
   */
  position = 0;
  /** The virtual time at which this loop's latest event began to run. */
  lastAt = 0;
  /** The events that are due, but wait until their phase has come or the host is no longer busy. */
  readonly waiting: T[] = [];
  /**
   * The events that must run in the very next phase of their kind, such as immediates, in order.
   */
  readonly #ready: T[] = [];
  /**
   * The virtual time at which the event loop entered its current phase. A timers phase runs only
   * the timers that were due by then. After a call of `rereadClock` this is infinity, so that any
   * timer qualifies; the next event that runs resets it to the current time.
   */
  #phaseBeganAt = 0;
  /**
   * The `position` at which `rereadClock` was last called; -1 if it never was. While the loop stays
   * in that timers phase, even a timer that was set during the phase may fire in it.
   */
  #rereadAt = -1;
  /**
   * When the event loop last fetched finished work from the thread pool: the `position` of that
   * poll phase, and the next unused event `id` at that moment. Work with this id or a higher one
   * was submitted too late, and must wait for a later poll phase.
   */
  #collected = { position: -1, id: 0 };
  /** The duration of the timer that ran last; null after any other event. */
  #lastTimerDuration: number | null = null;

  get phase(): LoopPhase {
    return TURN[this.position % TURN.length]!;
  }

  /**
   * Registers a new event, and records the earliest phase in which it may run. That is after the
   * current phase, unless the task has the flag `continues`, which allows the current phase too.
   */
  add(event: T): void {
    event.earliest = this.position + (event.task.continues === true ? 0 : 1);
    if (!isReady(event)) return;

    const { phase, continues } = event.task;
    const position = nextPosition(event.earliest, phase);
    event.earliest = position;

    // Keep `#ready` sorted by phase. Within its phase a new event goes last, with two exceptions
    // that go first: a task that `continues` the work of the current callback, and a close
    // callback, since libuv keeps closing handles on a stack.
    const last = phase === "close" || continues ? position - 1 : position;
    const at = this.#ready.findLastIndex(({ earliest }) => earliest <= last);
    this.#ready.splice(at + 1, 0, event);
  }

  /** The `position` that the loop would have if it ran this event next. */
  positionOf(event: T): number {
    const { task, earliest, due } = event;
    if (task.kind === "start") return this.position;

    const { position, id } = this.#collected;
    // libuv fetches finished work from the thread pool once per poll phase, and `#collected`
    // records the latest fetch. Event ids increase, so `event.id < id` means that this work was
    // submitted before that fetch, perhaps by an earlier callback of the same phase. If the loop is
    // still in that phase, the work's callback can run in it.
    if (position === this.position && event.id < id && isThreadPoolResult(event)) return position;
    if (task.phase !== "timers") return nextPosition(Math.max(earliest, this.position), task.phase);

    // Decide whether this timer runs in the current timers phase, or in the next. The phase reads
    // the clock once, at its start, and runs only timers that were set and due by then, unless
    // `rereadClock` was called in it. The `+ 1` is there because that clock has whole milliseconds.
    const wasSetInTime = earliest <= this.position || this.#rereadAt === this.position;
    const fitsCurrentPhase = wasSetInTime && due < this.#phaseBeganAt + 1;
    return nextPosition(this.position + (fitsCurrentPhase ? 0 : 1), "timers");
  }

  /**
   * Lets the current timers phase also run timers that were set or became due after it began.
   * Normally they wait for the next iteration of the event loop.
   *
   * Node has no such exception, so a search never chooses it. It exists for stored replay tokens
   * with a deviation such as `tick a #1=3 timers`.
   */
  rereadClock(): void {
    this.#phaseBeganAt = Infinity;
    this.#rereadAt = this.position;
  }

  /** Whether an event may run next, without overtaking a callback that Node would run before it. */
  admits(event: T): boolean {
    const first = this.#firstReady();
    if (first === undefined || first === event) return true;

    const last = first.task.continues === true ? first.earliest - 1 : first.earliest;
    return !isReady(event) && this.positionOf(event) <= last;
  }

  /**
   * Advances the simulated event loop to the phase (timers, poll, ...) in which `event` runs. Call
   * it just before the event's callback.
   * @param nextId the id that the next new event will get.
   */
  enter(event: T, now: number, nextId: number): void {
    const { task } = event;
    const position = this.#positionAt(event, now);

    this.lastAt = now;
    if (position > this.position || this.#phaseBeganAt === Infinity) this.#phaseBeganAt = now;
    this.position = position;

    if (this.#collected.position < position && isThreadPoolResult(event))
      this.#collected = { position, id: nextId };
    this.#lastTimerDuration = task.duration ?? null;
    if (this.#ready[0] === event) this.#ready.shift();
  }

  #positionAt(event: T, now: number): number {
    const { kind, source, continues } = event.task;
    // Node runs the main script before the event loop's first timers phase. So put the script in a
    // `close` phase, which is the last phase before timers.
    if (kind === "start") return nextPosition(this.position, "close");

    // An event loop with nothing to do sleeps in its next poll phase. So if I/O arrives after idle
    // time, its callback runs in that phase, and not in the phase of the last event.
    const wasIdle =
      now > this.lastAt && this.waiting.length === 0 && this.#firstReady() === undefined;
    const isWoken = wasIdle && source !== undefined && continues !== true;
    return isWoken ? nextPosition(this.position + 1, "poll") : this.positionOf(event);
  }

  /**
   * Makes a host that was busy or paused resume with `phase`: with its due timers, or by polling
   * for I/O. Real Node may do either. This moves the event loop to just before `phase`, unless that
   * would skip a callback that must run first, such as an immediate.
   */
  stallBefore(phase: "timers" | "poll"): void {
    const position = nextPosition(this.position + 1, phase) - 1;
    if (position < (this.#firstReady()?.earliest ?? Infinity)) this.position = position;
  }

  /**
   * Removes and returns the waiting event that Node would run next; undefined if none may run yet.
   */
  takeWaiting(): T | undefined {
    const { waiting } = this;
    let best = -1;
    let bestRank = Infinity;

    for (let at = 0; at < waiting.length && bestRank >= 0; at++) {
      const event = waiting[at]!;
      if (!isLive(event)) waiting.splice(at--, 1);
      else if (this.admits(event)) {
        const rank = this.#rankOf(event);
        if (rank < bestRank) {
          best = at;
          bestRank = rank;
        }
      }
      if (bestRank === this.position && at > best + MAX_LOOKAHEAD) break;
    }

    return best < 0 ? undefined : waiting.splice(best, 1)[0];
  }

  /**
   * Returns a sort key for a due event; the lowest runs next. Events are ordered by their phase of
   * the event loop, with one exception that Node also makes: after a 10 ms timer, say, the other
   * due 10 ms timers run before timers of any other duration.
   */
  #rankOf(event: T): number {
    const position = this.positionOf(event);
    return position === this.position && event.task.duration === this.#lastTimerDuration
      ? -1
      : position;
  }

  /**
   * Returns the first of the events, such as immediates, that must run as soon as the loop reaches
   * their phase. Events that were cancelled, or whose process has ended, are dropped on the way.
   */
  #firstReady(): T | undefined {
    const ready = this.#ready;
    while (ready.length > 0 && !isLive(ready[0]!)) ready.shift();
    return ready[0];
  }
}
