/** Collects the warnings of reading logs, and adds them to the report with their caveats. */
import { refusalsUnlessAccepted } from "../../results/accepts-option.ts";
import { classifiedLogCaveat, type LogCaveat, logCaveatText } from "../../results/log-caveats.ts";
import type { ValidateReport } from "../../results/validate-report.ts";
import type { Warn } from "./log-parser.ts";

export class ReadingWarnings {
  readonly #texts: string[] = [];
  readonly #caveats: LogCaveat[] = [];

  readonly warn: Warn = (text, caveat) => {
    this.#texts.push(text);
    if (caveat !== null) this.#caveats.push(caveat);
  };

  addTo(report: ValidateReport, accepts: readonly string[] | undefined): ValidateReport {
    const warnings = this.#texts;
    if (report.verdict !== "explained") return { ...report, warnings };
    const assumed = [...(report.assumed ?? []), ...this.#caveats];
    return {
      ...report,
      warnings,
      assumptions: assumed.map(logCaveatText),
      assumed,
      ...refusalsUnlessAccepted(assumed.map(classifiedLogCaveat), accepts),
    };
  }
}
