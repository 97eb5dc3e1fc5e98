/**
 * Reporter that prints one character for each check, and then each failure with its counterexample.
 */
import type { CheckResult } from "../../results/check-all-report.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { sanitize, paint } from "../render/terminal.ts";
import type { RerunCommand, Reporter } from "./reporter.ts";
import { failureText, nightlyText, warningsText } from "./text.ts";
import { hasFailed, hasNoVerdict, counterexampleLines, summaryOf } from "./wording.ts";

export const dotReporter = (again: RerunCommand): Reporter => ({
  onResult: markOf,
  silentRules: () => "",
  end: (run) => {
    const failed = run.results.filter(hasFailed);
    const blocks = failed.map((result) => `${blockOf(result, sanitize(again(result)))}\n`);
    return `\n\n${blocks.join("")}${warningsText(run)}${nightlyText(run, again)}${summaryOf(run)}\n`;
  },
});

const markOf = (result: CheckResult): string => {
  if (result.ok) return paint("good", "·");
  if (!hasNoVerdict(result)) return paint("bad", "x");
  return result.verdict === "invalid-model" ? paint("bad", "!") : paint("doubtful", "?");
};

const blockOf = (failed: CheckResult, again: string): string => {
  const result = sanitizeReport(failed);
  const picture = counterexampleLines(result).map((line) =>
    line === "" ? "\n" : `      ${line}\n`,
  );
  return failureText(result, again, null) + picture.join("");
};
