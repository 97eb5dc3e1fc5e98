/** Reporter for terminals: one line for each check, followed by the details of any failure. */
import type { Model } from "../../../models/language/protocol.ts";
import { deadRulesText } from "../../analyses/suite/dead-rules.ts";
import { unsupportedChecksOf } from "../../analyses/suite/model-checks.ts";
import { labelOf, nameOf } from "../../analyses/suite/names.ts";
import type { CheckAllReport, CheckResult } from "../../results/check-all-report.ts";
import { problemLine } from "../check/problem-text.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { sanitize, paint, wrapped } from "../render/terminal.ts";
import type { RerunCommand, UpdateStatus, Reporter } from "./reporter.ts";
import {
  CACHED,
  verdictTextOf,
  failureReasonsOf,
  statisticsOf,
  isInterrupted,
  summaryOf,
  warningsOf,
} from "./wording.ts";

export const textReporter = (again: RerunCommand): Reporter => ({
  onResult: (result, status) => resultText(sanitizeReport(result), sanitize(again(result)), status),
  silentRules: (model, rules) => rules.map(({ rule }) => unfiredRuleText(model, rule)).join(""),
  end: (run) => `${warningsText(run)}${nightlyText(run, again)}\n${summaryOf(run)}\n`,
});

/** Renders one line for each warning of a run. */
export const warningsText = (run: CheckAllReport): string =>
  warningsOf(run)
    .map((text) => `${paint("doubtful", "warn")}  ${text}\n`)
    .join("");

const resultText = (result: CheckResult, again: string, status: UpdateStatus): string => {
  const what = `${result.model} ${labelOf(result)}`;
  if (status === "new")
    return `${paint("doubtful", "new")}   ${what}  ${result.differences.join("; ")}\n`;
  if (isInterrupted(result)) {
    const stuck = result.problem === null ? "" : `      ${problemLine(result.problem)}\n`;
    return `${paint("doubtful", "stop")}  ${what}  interrupted, ${statisticsOf(result)}\n${stuck}`;
  }
  if (!result.ok) return failureText(result, again, status);
  const details = paint("faint", `${verdictTextOf(result)}, ${statisticsOf(result)}`);
  return `${paint("good", "ok")}    ${what}  ${details}\n`;
};

/** @param result a check result whose names are already escaped by `sanitizeReport`. */
export const failureText = (result: CheckResult, again: string, status: UpdateStatus): string => {
  const faults = [
    ...failureReasonsOf(result),
    ...(status === "refused"
      ? ["--update never rewrites a changed verdict or violated property"]
      : []),
    `try ${again}`,
  ];
  const mark = result.cached ? `  ${CACHED}` : "";
  return [
    `${paint("bad", "FAIL")}  ${result.model} ${labelOf(result)}${mark}`,
    ...faults.map((fault) => wrapped("      ", fault)),
  ]
    .map((line) => `${line}\n`)
    .join("");
};

const unfiredRuleText = (model: string, rule: string): string =>
  `${paint("bad", "FAIL")}  ${sanitize(model)}  ${deadRulesText(sanitize(rule))}\n`;

/** Renders one line for each scenario and bug of a model that cannot be checked. */
export const uncheckableText = (model: Model): string =>
  unsupportedChecksOf(model)
    .map((check) =>
      skippedLine(check, `expected to violate ${check.breaks}, which cannot be checked yet`),
    )
    .join("");

/** Renders one line for each skipped nightly check, with the command that runs it. */
export const nightlyText = ({ nightly = [] }: CheckAllReport, again: RerunCommand): string =>
  nightly.map((check) => skippedLine(check, `nightly: ${again(check)}`)).join("");

const skippedLine = (check: Parameters<typeof nameOf>[0], why: string): string =>
  `skip  ${sanitize(`${nameOf(check)}  ${why}`)}\n`;
