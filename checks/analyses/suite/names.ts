/** Display names of checks, for lists, reports and error messages. */
import type { CheckReport } from "../../results/report.ts";

/** The full name of a check, including its model: `two-phase-commit nobody-crashes`. */
export const nameOf = (check: Pick<CheckReport, "model" | "scenario" | "bug">): string =>
  `${check.model} ${labelOf(check)}`;

/** Names a check within its model: `nobody-crashes`, or `--bug decides-by-majority`. */
export const labelOf = ({ scenario, bug }: Pick<CheckReport, "scenario" | "bug">): string =>
  bug === null ? scenario : `--bug ${bug}`;
