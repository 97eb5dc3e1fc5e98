/**
 * Judges the runs that shrinking tries, and limits their work. The limit is in steps, and not in
 * seconds, so that every machine gives the same counterexample.
 */
import type { RunSchedule } from "../kernel/choices.ts";
import { type RunResult, RunStopped, type Subject, untilStopped } from "./play.ts";

const MAX_WORK = 800_000;
/**
 * The steps that one run counts for. Shrinking a storm is a random search, which would use any limit,
 * so it gets from 40 to 800 runs. Delta debugging usually ends by itself, and gets up to 8,000.
 */
export const WORK_OF_RUN = {
  ofStorm: { least: 1_000, most: 20_000 },
  ofSchedule: { least: 100, most: 20_000 },
};

/** Is called after each run, with the number of its deviations if the failure recurs in it. */
export type AttemptListener = (deviations: number | null) => void;

export class ShrinkAttempts {
  readonly subject: Subject;
  readonly #isSameFailure: (result: RunResult) => boolean;
  readonly #workOfRun: typeof WORK_OF_RUN.ofStorm;
  readonly #onAttempt: AttemptListener;
  #work = 0;

  constructor(
    subject: Subject,
    isSameFailure: (result: RunResult) => boolean,
    workOfRun: typeof WORK_OF_RUN.ofStorm,
    onAttempt: AttemptListener,
  ) {
    this.subject = subject;
    this.#isSameFailure = isSameFailure;
    this.#workOfRun = workOfRun;
    this.#onAttempt = onAttempt;
  }

  /** Whether `share` times the limit is spent. Also true once the search is stopped. */
  hasSpent(share: number): boolean {
    return this.#work >= share * MAX_WORK || this.subject.stopped() !== null;
  }

  charge(result: RunResult): RunResult {
    const { least, most } = this.#workOfRun;
    this.#work += Math.min(Math.max(result.run.steps, least), most);
    return result;
  }

  /** Awaits a run, and returns its schedule if the failure recurs in it. */
  async ifFailing(playing: Promise<RunResult>): Promise<RunSchedule | null> {
    const result = await untilStopped(playing);
    if (result instanceof RunStopped) return null;

    const failing = this.#isSameFailure(this.charge(result)) ? result.schedule : null;
    this.#onAttempt(failing?.deviations.length ?? null);
    return failing;
  }
}
