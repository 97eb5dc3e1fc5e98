/**
 * Lets a prolonged run reach the timers with `unref` that are still pending at its end, such as that
 * of a daily clean-up.
 *
 * An idle system reaches such a timer in a few steps. A busy one would need millions, so the run
 * *skips* time: the clock jumps to shortly before the timer, and the events in between move along.
 * Heartbeats then have time to catch up before the timer fires. A skip can still break a correct
 * system, since a lease seems to have expired, so `search/prolong.ts` checks each failure after one.
 */
import { DEFAULT_WORLD_DURATION } from "../../results/constants.ts";
import { isLive } from "./event-loop.ts";
import type { Run, SimEvent } from "./interfaces.ts";

/**
 * What a busy run does about a timer that is out of reach:
 * - `skip` skips to it.
 * - `control` skips in the same way, but cancels the timer, which shows what the skip alone does.
 * - `early` fires it at once, and leaves the clock alone.
 * - `none` ends the run.
 */
export type DistantTimerMode = "skip" | "control" | "early" | "none";

/** The steps that a run takes before it skips, and at most after a timer has fired. */
const STEPS = 1_000;
/** The most steps that one run spends on all its distant timers. */
const MAX_STEPS = 20 * STEPS;

export class DistantTimers {
  mode: DistantTimerMode = "skip";
  /** Whether a timer was out of reach, so that the `mode` has changed the run. */
  hasSkipped = false;
  /** The timers that have fired early and have read a clock, which showed the wrong time. */
  readonly misled: SimEvent[] = [];
  readonly #run: Run;
  readonly #early = new Set<SimEvent>();
  /** The early timer that takes the current step. */
  #running: SimEvent | null = null;
  /** The timers that are yet to fire, the earliest first; null until the run would have ended. */
  #pending: SimEvent[] | null = null;
  #firstStep = 0;
  /** When the latest timer fired, or the latest skip ended. */
  #since = { time: 0, steps: 0 };
  #hasFired = false;

  constructor(run: Run) {
    this.#run = run;
  }

  /**
   * Returns whether the run goes on with its next event, which a skip may have replaced.
   * @param usualEnd the virtual time at which the run would have ended without being prolonged.
   */
  tryContinue(usualEnd: number): boolean {
    const run = this.#run;
    const pending = (this.#pending ??= this.#start(usualEnd));
    while (pending[0] !== undefined && !isLive(pending[0])) pending.shift();
    if (run.steps - this.#firstStep >= MAX_STEPS) return false;

    const hasStepsLeft = run.steps - this.#since.steps < STEPS;
    if (pending[0] === undefined) {
      const isSoon = run.queue.peek()!.due <= this.#since.time + DEFAULT_WORLD_DURATION;
      return this.#hasFired && hasStepsLeft && isSoon;
    }

    if (hasStepsLeft) return true;
    if (this.mode === "none") return false;

    this.#bringNear(pending[0]);
    return true;
  }

  /** Must be called before an event runs. */
  beginStep(event: SimEvent): void {
    const at = this.#pending?.indexOf(event) ?? -1;
    if (at < 0) return;

    this.#pending!.splice(at, 1);
    this.#hasFired = true;
    this.#restart();
    if (this.#early.has(event)) this.#running = event;
  }

  /** Must be called after the microtasks of a step, and before any property reads a clock. */
  endStep(): void {
    if (this.#running !== null && this.#run.clockReads > 0) this.misled.push(this.#running);
    this.#running = null;
  }

  #start(usualEnd: number): SimEvent[] {
    this.#firstStep = this.#run.steps;
    this.#restart();
    return this.#run.queue.pending
      .filter(({ task, since }) => task.hasRef?.() === false && since <= usualEnd)
      .filter(({ task }) => task.duration !== undefined && task.duration > usualEnd)
      .toSorted((a, b) => a.due - b.due || a.order - b.order);
  }

  #restart(): void {
    this.#since = { time: this.#run.now, steps: this.#run.steps };
  }

  /** Leaves about as much time before the timer as the latest `STEPS` steps have taken. */
  #bringNear(timer: SimEvent): void {
    const run = this.#run;
    const { now, queue } = run;
    const lead = now - this.#since.time;
    const landing = timer.due - lead;
    if (landing <= now + lead) return;

    this.hasSkipped = true;
    if (this.mode === "early") {
      this.#early.add(timer);
      queue.retime((event) => (event === timer ? now : event.due));
    } else {
      queue.retime(({ due }) => (due < landing ? due + landing - now : due));
      run.now = landing;
      if (this.mode === "control") this.#replaceByNothing(timer);
    }
    this.#restart();
  }

  /** The stand-in keeps the run as long as the one in which the timer fires. */
  #replaceByNothing(timer: SimEvent): void {
    const { due, incarnation, task } = timer;
    timer.isCancelled = true;
    this.#pending![0] = incarnation!.setTimer(due - this.#run.now, task.label.bind(task), () => {});
  }
}

const createDistantTimers = (run: Run): DistantTimers => new DistantTimers(run);

export const distantTimersOf = (run: Run): DistantTimers => run.extension(createDistantTimers);
