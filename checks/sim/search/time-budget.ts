/** Implements the option `timeBudget`, which ends a search early but still gives a verdict. */
import type { Deadline } from "../../base/deadline.ts";
import { counted } from "../../base/text.ts";
import { worldCaveatText } from "../kernel/caveats.ts";
import type { RunCounts } from "./counts.ts";

export class TimeBudget {
  readonly #seconds: number;
  readonly #clock: Deadline;
  #hasCutSearch = false;

  constructor(seconds: number, clock: Deadline) {
    this.#seconds = seconds;
    this.#clock = clock;
  }

  /** Asks for the time to do more runs. After a refusal, the search counts as cut short. */
  tryContinue(): boolean {
    this.#hasCutSearch ||= this.#clock.elapsedSeconds >= this.#seconds;
    return !this.#hasCutSearch;
  }

  /** If the search was cut short, says so in its assumptions, and among its reasons for vacuity. */
  nameCut(totals: RunCounts, planned: number, vacuity: string[]): void {
    if (!this.#hasCutSearch) return;

    const assumption = { kind: "spent-time", made: totals.runs, planned } as const;
    totals.assumptions.set(worldCaveatText(assumption), assumption);
    if (vacuity.length > 0)
      vacuity.unshift(
        `the time ran out after ${counted(totals.runs, "run")}, so first raise \`timeBudget\``,
      );
  }
}
