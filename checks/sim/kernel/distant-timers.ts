/**
 * Lets a prolonged run reach the timers with `unref` that are still pending at its end, such as that
 * of a daily clean-up.
 *
 * An idle system reaches such a timer in a few steps. A busy one would need millions, so the run
 * *skips* time: the clock jumps to shortly before the timer, and the events in between move along.
 * Heartbeats then have time to catch up before the timer fires. A skip can still break a correct
 * system, since a lease seems to have expired, so `search/prolong.ts` checks each failure after one.
 *
 * No fault or delay meets these timers, so the run also notes what each of them leads to.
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
/** The run lasts for this many periods of a timer that has fired, as far as `STEPS` steps reach. */
const PERIODS = 32;

export class DistantTimers {
  mode: DistantTimerMode = "skip";
  /** Whether a timer was out of reach, so that the `mode` has changed the run. */
  hasSkipped = false;
  /** The timers that have fired early and have read a clock, which showed the wrong time. */
  readonly misled: SimEvent[] = [];
  /** The timers that have fired, with the timers and immediates that have followed from them. */
  readonly fired: SimEvent[] = [];
  /** The distant timers that have led to a message or other I/O. */
  readonly withIo = new Set<SimEvent>();
  /** By an event's id: the distant timer that is this event, or that has led to it. */
  readonly sources = new Map<number, SimEvent>();
  readonly #run: Run;
  /** The source of the current step, and the id of the first event that the step may schedule. */
  #step: { readonly source: SimEvent; readonly firstId: number } | null = null;
  readonly #early = new Set<SimEvent>();
  /** The early timer that takes the current step. */
  #running: SimEvent | null = null;
  /** The timers that are yet to fire, the earliest first; null until the run would have ended. */
  #pending: SimEvent[] | null = null;
  #firstStep = 0;
  /** When the latest timer fired, or the latest skip ended. */
  #since = { time: 0, steps: 0 };
  /** The virtual time up to which the run goes on once all timers have fired. */
  #until = -Infinity;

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
    if (pending[0] === undefined) return hasStepsLeft && run.queue.peek()!.due <= this.#until;

    if (hasStepsLeft) return true;
    if (this.mode === "none") return false;

    this.#bringNear(pending[0]);
    return true;
  }

  /**
   * Notes whether an event is a distant timer, or follows from one. Call it before the event runs.
   */
  beginStep(event: SimEvent): void {
    this.#follow(event);
    const at = this.#pending?.indexOf(event) ?? -1;
    if (at < 0) return;

    this.#pending!.splice(at, 1);
    const rest = Math.max(DEFAULT_WORLD_DURATION, PERIODS * event.task.duration!);
    this.#until = Math.max(this.#until, this.#run.now + rest);
    this.#restart();
    if (this.#early.has(event)) this.#running = event;
  }

  /**
   * Attributes the events that a step has scheduled to its distant timer, if it has one. Call it
   * after the step's microtasks, and before any property reads a clock.
   */
  endStep(): void {
    if (this.#running !== null && this.#run.clockReads > 0) this.misled.push(this.#running);
    this.#running = null;
    if (this.#step === null) return;

    const { source, firstId } = this.#step;
    for (let id = firstId; id < this.#run.nextEventId; id++) this.sources.set(id, source);
    this.#step = null;
  }

  #follow(event: SimEvent): void {
    const source = this.sources.get(event.id);
    if (source === undefined) return;

    this.#step = { source, firstId: this.#run.nextEventId };
    if (event.task.kind === "timer" || event.task.kind === "immediate") this.fired.push(event);
    else this.withIo.add(source);
  }

  #start(usualEnd: number): SimEvent[] {
    this.#firstStep = this.#run.steps;
    this.#restart();
    const timers = this.#run.queue.pending.filter(
      ({ task, since }) => since <= usualEnd && (task.duration ?? 0) > usualEnd,
    );
    // A timer without `unref` may fire on the way to the others.
    for (const timer of timers) this.sources.set(timer.id, timer);
    return timers
      .filter(({ task }) => task.hasRef?.() === false)
      .toSorted((a, b) => a.due - b.due || a.order - b.order);
  }

  #restart(): void {
    this.#since = { time: this.#run.now, steps: this.#run.steps };
  }

  /**
   * Brings a distant timer within reach, as the `mode` says. A skip leaves about as much time
   * before the timer as the latest `STEPS` steps have taken.
   */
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

  /**
   * Replaces a timer by one that does nothing, so that the run lasts as long as if it had fired.
   */
  #replaceByNothing(timer: SimEvent): void {
    const { due, incarnation, task } = timer;
    timer.isCancelled = true;
    const label = task.label.bind(task);
    this.#pending![0] = incarnation!.setTimer(due - this.#run.now, label, () => {}, task.duration);
  }
}

const createDistantTimers = (run: Run): DistantTimers => new DistantTimers(run);

export const distantTimersOf = (run: Run): DistantTimers => run.extension(createDistantTimers);
