/**
 * Judges the runs that shrinking tries, and limits their work. The limit is in steps, and not in
 * seconds, so that every machine gives the same counterexample.
 */
import type { RunSchedule } from "../kernel/choices.ts";
import { type RunResult, RunStopped, type Subject, untilStopped } from "./play.ts";

const MAX_WORK = 800_000;
/** The steps that one run counts for. So shrinking gets from 200 to 800 runs. */
const WORK_OF_RUN = { least: 1_000, most: 4_000 };

export class ShrinkAttempts {
  readonly subject: Subject;
  readonly #isSameFailure: (result: RunResult) => boolean;
  #work = 0;

  constructor(subject: Subject, isSameFailure: (result: RunResult) => boolean) {
    this.subject = subject;
    this.#isSameFailure = isSameFailure;
  }

  /** Whether `share` times the limit is spent. Also true once the search is stopped. */
  hasSpent(share: number): boolean {
    return this.#work >= share * MAX_WORK || this.subject.stopped() !== null;
  }

  charge(result: RunResult): RunResult {
    this.#work += Math.min(Math.max(result.run.steps, WORK_OF_RUN.least), WORK_OF_RUN.most);
    return result;
  }

  /** Awaits a run, and returns its schedule if the failure recurs in it. */
  async ifFailing(playing: Promise<RunResult>): Promise<RunSchedule | null> {
    const result = await untilStopped(playing);
    if (result instanceof RunStopped) return null;
    return this.#isSameFailure(this.charge(result)) ? result.schedule : null;
  }
}
