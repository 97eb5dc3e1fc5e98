import { errorLine } from "../../io/process/print-error.ts";
import { sanitize } from "../../reports/render/terminal.ts";
import { worldProblemText } from "../../reports/world/world-text.ts";
import type { WorldReport } from "../../results/world-report.ts";

/** The standard-error message for a world that cannot be simulated, and commands that repeat it. */
export const worldProblemLines = (report: WorldReport, again: readonly string[]): string =>
  errorLine(`${report.world}: ${worldProblemText(report)}`) +
  again.map((command) => `to see it again: ${sanitize(command)}\n`).join("");
