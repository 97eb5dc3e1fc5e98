import { worldProblemText } from "../../reports/terminal/world-text.ts";
import { sanitize } from "../../reports/text/terminal.ts";
import type { WorldReport } from "../../results/world-report.ts";
import { errorLine } from "../print-error.ts";

/** The standard-error message for a world that cannot be simulated, and commands that repeat it. */
export const worldProblemLines = (report: WorldReport, again: readonly string[]): string =>
  errorLine(`${report.world}: ${worldProblemText(report)}`) +
  again.map((command) => `to see it again: ${sanitize(command)}\n`).join("");
