/** The caveats that come from a report's warnings and notes, as opposed to its assumptions. */
import type { Caveat } from "./caveats.ts";
import type { CheckReport } from "./report.ts";

/** The kinds of warning and note that a scenario may list in `accepts`. */
export const ACCEPTABLE_FINDINGS: readonly string[] = [];

export const caveatsOfFindings = (_report: Partial<CheckReport>): readonly Caveat[] => [];
