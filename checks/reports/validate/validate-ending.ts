/** Words the ending of `validate`. */
import { counted, grouped, listed, nonEmptyTexts } from "../../base/text.ts";
import type { LimitOptions } from "../../results/check-options.ts";
import { logCaveatPhrases } from "../../results/log-caveats.ts";
import type { ValidateReport } from "../../results/validate-report.ts";
import { assumedPhrases } from "../render/assumption-list.ts";
import { problemRemedy } from "../check/problem-ending.ts";
import type { Ending } from "../render/ending.ts";
import { withRefusals } from "../render/refusals.ts";
import { checkedInLogs, logPlaceText, validateSummary } from "./validate-summary.ts";

/** The ending repeats the first reason for a rejection, unless it is longer than this. */
const MAX_REASON = 180;

type Parts = Omit<Ending, "subject" | "assumed" | "warnings">;

/** @param limits the limits that the user set, so that the text can name one that was reached. */
export const validateEnding = (
  report: ValidateReport,
  limits: LimitOptions = {},
  subject = "the logs",
): Ending => {
  const { notCovered = [], ...parts } = partsOf(report, limits);
  const ending = {
    subject,
    ...parts,
    notCovered: [...notCovered, ...logCaveatPhrases(report, "notCovered")],
    assumed: assumedPhrases(logCaveatPhrases(report, "assumed")),
    warnings: report.warnings,
  };
  return withRefusals(ending, report.refused);
};

const partsOf = (report: ValidateReport, limits: LimitOptions): Parts => {
  const { model, rejection, violation } = report;
  const { sentences: details, advice, reasons } = validateSummary(report, limits);

  switch (report.verdict) {
    case "explained":
      return passParts(report);
    case "not-explained":
      return {
        result: `the model ${model} does not allow ${rejection ? `the line of ${logPlaceText(rejection)}` : "these lines"}`,
        details: [
          ...reasons.slice(0, 1).flatMap(({ text }) => (text.length <= MAX_REASON ? [text] : [])),
          ...advice,
        ],
        next: { text: "correct the code, or else its logging or the model" },
      };
    case "violated": {
      const { property, at } = violation!;
      return {
        result: `${at === null ? "an unlogged step" : logPlaceText(at)} violates ${property}`,
        details: [...details, ...advice],
        next: { text: "correct the design, in both the model and the code" },
      };
    }
    case "vacuous":
      return { result: "the check is vacuous", details, next: { text: stepText(advice) } };
    case "budget-exceeded":
      return {
        result: `it is unknown whether the model ${model} allows every line`,
        details,
        next: { text: stepText(advice) || "run it again, and let it finish" },
      };
    case "invalid-model":
      return {
        result: `the model ${model} is invalid`,
        details,
        next: problemRemedy(report.problem!),
      };
  }
};

/** Joins sentences into a next step, which has neither a capital first letter nor a last full stop. */
const stepText = (sentences: readonly string[]): string =>
  sentences
    .join(" ")
    .replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase())
    .replace(/\.$/, "");

const passParts = (report: ValidateReport): Parts => {
  const { model, lines, rules, assumed = [] } = report;
  const { fields, invariants } = checkedInLogs(report);
  const used = rules.filter(({ logged }) => logged > 0).length;
  const amount =
    lines.explained === lines.read && lines.read > 1 ? "all" : `${grouped(lines.explained)} of`;

  return {
    result: `the model ${model} allows ${amount} ${counted(lines.read, "line")}`,
    covered: nonEmptyTexts([
      `${used} of ${counted(rules.length, "rule")}`,
      fields.length > 0 && `the ${fields.length > 1 ? "fields" : "field"} ${listed(fields)}`,
      invariants.length > 0 && `${listed(invariants)} after every step`,
    ]),
    notCovered: nonEmptyTexts([
      "other executions",
      fields.length === 0 && "the nodes' states",
      invariants.length === 0 && "invariants",
    ]),
    next: {
      text: assumed.some(({ kind }) => kind === "unnumbered")
        ? 'number each node\'s lines in a field "seq", so that a gap is noticed'
        : "validate the logs of more executions, such as those under faults",
    },
  };
};
