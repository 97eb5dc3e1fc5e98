/** Implements the option `failures`: chooses which distinct failures to report, and confirms them. */
import type { RunSchedule } from "../kernel/choices.ts";
import { tokenOf } from "../kernel/token.ts";
import { addWarning, type CountedFailure, type Finding, type RunCounts } from "./counts.ts";
import { confirmViolation, type ConfirmedViolation, type ViolationListener } from "./confirm.ts";
import { RunStopped, type Subject, untilStopped } from "./play.ts";

export type ListedFailure = ConfirmedViolation & Pick<CountedFailure, "runs" | "firstRun">;

const NEARLY_ALL = 0.9;

/**
 * A failure is *primary* if it was the first failure of some run. Any other may be a mere
 * consequence, as diverging logs are of two leaders, and so gets only a place that is left over.
 */
export class FailureList {
  readonly #totals: RunCounts;
  readonly #limit: number;
  readonly #subjectOf: (schedule: RunSchedule) => Subject;
  /** For the schedule of each failure that was run again: its shrunk run, or why there is none. */
  readonly #outcomes = new Map<RunSchedule, ConfirmedViolation | Finding>();
  readonly #onViolation: ViolationListener;

  constructor(
    totals: RunCounts,
    limit: number,
    subjectOf: (schedule: RunSchedule) => Subject,
    onViolation: ViolationListener = () => {},
  ) {
    this.#onViolation = onViolation;
    this.#totals = totals;
    this.#limit = limit;
    this.#subjectOf = subjectOf;
  }

  get hasUnconfirmed(): boolean {
    return this.#due().some(({ schedule }) => !this.#outcomes.has(schedule));
  }

  /** Shrinks and confirms new failures during the search, since a timeout leaves no time for it. */
  confirmDue(): Promise<void> {
    return this.#confirm(this.#due());
  }

  /** Confirms the remaining failures, and returns all confirmed ones. */
  async finish(): Promise<readonly ListedFailure[]> {
    const chosen = this.#chosen();
    await this.#confirm(chosen);

    return chosen.flatMap(({ schedule, runs, firstRun }) => {
      const outcome = this.#outcomes.get(schedule)!;
      return "traced" in outcome ? [{ ...outcome, runs, firstRun }] : [];
    });
  }

  /**
   * Returns the failures to confirm now. A failure that is not primary waits for a run in which it
   * comes first, unless some failure occurs in nearly all runs and so makes such a run unlikely.
   */
  #due(): readonly CountedFailure[] {
    const chosen = this.#chosen();
    const isCovered = chosen.some(({ runs }) => runs >= NEARLY_ALL * this.#totals.runs);
    return isCovered ? chosen : chosen.filter(isPrimary);
  }

  #chosen(): readonly CountedFailure[] {
    return [...this.#totals.failures.values()]
      .toSorted((a, b) => Number(isPrimary(b)) - Number(isPrimary(a)) || a.firstRun - b.firstRun)
      .slice(0, this.#limit);
  }

  async #confirm(failures: readonly CountedFailure[]): Promise<void> {
    const totals = this.#totals;
    for (const failure of failures.filter(({ schedule }) => !this.#outcomes.has(schedule))) {
      const { property, schedule } = failure;
      const outcome = await untilStopped(
        confirmViolation(this.#subjectOf(schedule), failure, this.#onViolation),
      );
      const isStopped = outcome instanceof RunStopped;
      if (isStopped) {
        const token = tokenOf(outcome.shrunk ?? schedule);
        addWarning(totals, { kind: "unconfirmed-violation", property, token });
      }

      const result = isStopped ? ({ kind: "stop", stopped: outcome.reason } as const) : outcome;
      this.#outcomes.set(schedule, result);
      if ("kind" in result) totals.found ??= result;
    }
  }
}

const isPrimary = ({ schedule }: CountedFailure): boolean => !schedule.past;

/** Whether a search has met a problem or a limit, or as many failures as it was asked for. */
export const isSearchOver = ({ found, failures }: RunCounts, limit: number): boolean =>
  found !== null || [...failures.values()].filter(isPrimary).length >= limit;
