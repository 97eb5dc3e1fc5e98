/** Declares the context that the text reports of `check`, `witness` and `simulate` share. */
import type { LimitOptions } from "../../results/check-options.ts";
import type { Ending, NextStep } from "../render/ending.ts";
import type { Row } from "../render/summary.ts";
import type { ScenarioContext } from "./titles.ts";

/** Facts from the model and the command line that rendering needs, but the report lacks. */
export interface ReportContext extends ScenarioContext {
  /**
   * Whether the nodes act in synchronous rounds. Search depth then counts single nodes' steps, and
   * trace lengths count messages.
   */
  readonly inRounds: boolean;
  /** Limits that were set for the search. */
  readonly limits: LimitOptions;
  /** Whether to print also what repeats or cannot be acted on, such as rates (`--verbose`). */
  readonly verbose: boolean;
  /** Command lines that reproduce the result. Only a verbose report lists them all. */
  readonly again: readonly string[];
  /** What to do with the trace of the report, if it has one. */
  readonly next?: NextStep | undefined;
  /** How to widen each bound of a pass, and remove each assumption. Only verbose reports say so. */
  readonly passRemedies?: readonly Row[];
  /** What to check after a pass. */
  readonly beyondPass?: Partial<Ending>;
}
