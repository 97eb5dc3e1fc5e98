/** Reporter for terminals: one line for each check, followed by the details of any failure. */
import type { Model } from "../../../models/language/protocol.ts";
import { leftOutOf } from "../../analyses/suite/questions.ts";
import { harmless, paint, wrapped } from "../text/terminal.ts";
import { harmlessReport } from "../text/harmless-report.ts";
import type { Again, UpdateStatus, Reporter } from "./reporter.ts";
import type { CheckAllReport, CheckResult } from "../../results/check-all-report.ts";
import { answerOf, faultsOf, figuresOf, isInterrupted, summaryOf, warningsOf } from "./wording.ts";
import { silentRulesText } from "../../analyses/suite/silence.ts";
import { labelOf, nameOf } from "../../analyses/suite/names.ts";

export const textReporter = (again: Again): Reporter => ({
  answer: (result, status) => answerText(harmlessReport(result), harmless(again(result)), status),
  silentRules: (model, rules) => rules.map(({ rule }) => silenceText(model, rule)).join(""),
  end: (run) => `${warningsText(run)}${nightlyText(run, again)}\n${summaryOf(run)}\n`,
});

/** Renders one line for each warning of a run. */
export const warningsText = (run: CheckAllReport): string =>
  warningsOf(run)
    .map((text) => `${paint("doubtful", "warn")}  ${text}\n`)
    .join("");

const answerText = (result: CheckResult, again: string, status: UpdateStatus): string => {
  const what = `${result.model} ${labelOf(result)}`;
  if (status === "new")
    return `${paint("doubtful", "new")}   ${what}  ${result.differences.join("; ")}\n`;
  if (isInterrupted(result))
    return `${paint("doubtful", "stop")}  ${what}  interrupted, ${figuresOf(result)}\n`;
  if (!result.ok) return failureText(result, again, status);
  const told = paint("faint", `${answerOf(result)}, ${figuresOf(result)}`);
  return `${paint("good", "ok")}    ${what}  ${told}\n`;
};

/** @param result a check result whose names are already escaped by `sanitizeReport`. */
export const failureText = (result: CheckResult, again: string, status: UpdateStatus): string => {
  const faults = [
    ...faultsOf(result),
    ...(status === "refused"
      ? ["--update never rewrites a changed verdict or violated property"]
      : []),
    `try ${again}`,
  ];
  return [
    `${paint("bad", "FAIL")}  ${result.model} ${labelOf(result)}`,
    ...faults.map((fault) => wrapped("      ", fault)),
  ]
    .map((line) => `${line}\n`)
    .join("");
};

const silenceText = (model: string, rule: string): string =>
  `${paint("bad", "FAIL")}  ${harmless(model)}  ${silentRulesText(harmless(rule))}\n`;

/** Renders one line for each scenario and bug of a model that cannot be checked. */
export const leftText = (model: Model): string =>
  leftOutOf(model)
    .map((check) =>
      leftLine(check, `expected to violate ${check.breaks}, which cannot be checked yet`),
    )
    .join("");

/** Renders one line for each skipped nightly check, with the command that runs it. */
export const nightlyText = ({ nightly = [] }: CheckAllReport, again: Again): string =>
  nightly.map((check) => leftLine(check, `nightly: ${again(check)}`)).join("");

const leftLine = (check: Parameters<typeof nameOf>[0], why: string): string =>
  `skip  ${harmless(`${nameOf(check)}  ${why}`)}\n`;
