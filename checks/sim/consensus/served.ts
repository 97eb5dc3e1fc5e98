/**
 * Knows which kinds of request an implementation serves. Any request may be refused, so progress requires
 * only the kinds that have succeeded before: in this run, or in the fault-free run of the search.
 */
import type { Run } from "../kernel/interfaces.ts";
import { marksOf } from "../kernel/marks.ts";
import type { MemberChange } from "./membership.ts";

/** The tally of the confirmed changes by one operation. */
export const confirmedTally = (operation: MemberChange["operation"]) =>
  `confirmed ${operation}` as const;
/** The tally of the confirmed changes of at least two members. */
export const JOINT_CHANGE = "joint change";
/** The tally of the confirmed removals from a configuration of at most this many voters. */
export const removalTally = (voters: number) => `removal from ${voters}` as const;
/** The tally of the required changes that were confirmed during a lasting outage. */
export const CHANGE_IN_OUTAGE = "change in outage";

export class ServedRequests {
  readonly #run: Run;
  readonly #usualMarks: readonly string[];

  /** @param usualMarks the kinds of marks and tallies in the fault-free run of seed 1. */
  constructor(run: Run, usualMarks: readonly string[]) {
    this.#run = run;
    this.#usualMarks = usualMarks;
  }

  /**
   * Whether this is the fault-free run of seed 1, from which a search takes `usualMarks`. That run
   * must ignore them, or its replay, which has them, would take other steps.
   */
  get isCalibration(): boolean {
    return this.#run.seed === 1 && this.#run.choices.taken.length === 0;
  }

  /** @param kind a kind of mark or tally, such as `read`. */
  has(kind: string): boolean {
    if (marksOf(this.#run).counts.has(kind)) return true;
    return !this.isCalibration && this.#usualMarks.includes(kind);
  }
}
