/**
 * Reporter that prints one character for each check, and then each failure with its counterexample.
 */
import { harmless, paint } from "../text/terminal.ts";
import { harmlessReport } from "../text/harmless-report.ts";
import type { Again, Reporter } from "./reporter.ts";
import type { CheckResult } from "../../results/check-all-report.ts";
import { failureText, nightlyText, warningsText } from "./text.ts";
import { hasFailed, isUnjudged, pictureOf, summaryOf } from "./wording.ts";

export const dotReporter = (again: Again): Reporter => ({
  answer: markOf,
  silentRules: () => "",
  end: (run) => {
    const failed = run.results.filter(hasFailed);
    const told = failed.map((result) => `${blockOf(result, harmless(again(result)))}\n`);
    return `\n\n${told.join("")}${warningsText(run)}${nightlyText(run, again)}${summaryOf(run)}\n`;
  },
});

const markOf = (result: CheckResult): string => {
  if (result.ok) return paint("good", "·");
  if (!isUnjudged(result)) return paint("bad", "x");
  return result.verdict === "invalid-model" ? paint("bad", "!") : paint("doubtful", "?");
};

const blockOf = (failed: CheckResult, again: string): string => {
  const result = harmlessReport(failed);
  const picture = pictureOf(result).map((line) => (line === "" ? "\n" : `      ${line}\n`));
  return failureText(result, again, null) + picture.join("");
};
