/** Renders the report of `validate` for a terminal. */
import type { LimitOptions } from "../../results/report.ts";
import type { ValidateReport } from "../../results/validate-report.ts";
import { rowLines, summaryText } from "../render/summary-text.ts";
import {
  folded,
  nonBreaking,
  paint,
  sanitizeReport,
  widthMax,
  wrapped,
} from "../render/terminal.ts";
import { surroundingsOf } from "../trace/excerpts.ts";
import { type StepDescriber, swimlane } from "../trace/swimlane/swimlane.ts";
import { outcomeText } from "../trace/why-text.ts";
import { excerptWords, type ReasonView, validateSummary } from "./validate-summary.ts";

const COLUMN = { labelWidth: 11 };

/** @param limits those that were given, to name the one that stopped the check. */
export const validateText = (report: ValidateReport, limits: LimitOptions = {}): string => {
  const { logged, reasons, advice, rows = [], ...summary } = validateSummary(report, limits);
  // The headline ends in a place, which stays on its line. The excerpt matters more than the rows.
  return summaryText(
    { ...summary, headline: nonBreaking(summary.headline) },
    {
      ...COLUMN,
      details: [
        ...(logged ? folded(logged, 0, widthMax - 2) : []).map(
          (line) => `  ${paint("faint", line)}`,
        ),
        ...reasons.flatMap(reasonLines),
        ...advice.map(below),
      ],
      sections: [...excerptParts(report), rowLines(rows, COLUMN)],
    },
  );
};

const below = (text: string): string => wrapped("  ", text);

const reasonLines = ({ rule, text, guard }: ReasonView): readonly string[] => [
  ...(rule === null ? [] : [below(`${rule}:`)]),
  wrapped("    ", text),
  ...(guard === null ? [] : [wrapped("    ", `${paint("faint", guard)}  ${lineAt(guard)}`, 6)]),
];

const lineAt = (place: string): string => {
  const excerpt = surroundingsOf([place])[place];
  const lines = excerpt?.text.split("\n") ?? [];
  return lines.find((_, at) => place.endsWith(`:${excerpt!.line + at}`))?.trim() ?? "";
};

const excerptParts = ({ excerpt, verdict }: ValidateReport): readonly (readonly string[])[] => {
  if (excerpt === null) return [];
  const trace = sanitizeReport(excerpt);
  const { heading, steps } = excerptWords(trace, verdict);
  const describe: StepDescriber = (step) => {
    const at = trace.steps.findIndex((one) => one === step);
    const { sentence, changes, place, status } = steps[at]!;
    const isBad = trace.steps[at]!.status === "rejected" && verdict === "not-explained";
    const remarks = status.map((text) => paint(isBad ? "bad" : "doubtful", `^ ${text}`));
    return { sentence, details: changes, places: [place], remarks };
  };
  const { why } = trace;
  return [
    [paint("strong", heading), ...swimlane(trace, describe)],
    why === null ? [] : outcomeText(trace, paint("bad", `violates ${why.property}`), widthMax),
  ];
};
