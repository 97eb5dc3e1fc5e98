/** Renders the report of `validate` for a terminal. */
import type { LimitOptions } from "../../results/report.ts";
import type { ExcerptStep, ValidateReport } from "../../results/validate-report.ts";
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
import { refinementText } from "../trace/refinement-view.ts";
import { type StepDescription, swimlane } from "../trace/swimlane/swimlane.ts";
import { outcomeText } from "../trace/why-text.ts";
import {
  excerptChanges,
  excerptHeading,
  excerptSentence,
  logPlaceText,
  type ReasonView,
  statusText,
  validateSummary,
} from "./validate-summary.ts";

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
  const describe = (step: ExcerptStep): StepDescription => {
    const status = statusText(step, verdict);
    const tone = step.status === "rejected" && verdict === "not-explained" ? "bad" : "doubtful";
    return {
      sentence: excerptSentence(step),
      details: excerptChanges(step, trace),
      places: [logPlaceText(step)],
      remarks: status === null ? [] : [paint(tone, `^ ${status}`)],
    };
  };
  const { why } = trace;
  return [
    [
      paint("strong", excerptHeading(trace)),
      ...swimlane(trace, (step) => describe(step as ExcerptStep)),
    ],
    why === null
      ? []
      : [
          ...outcomeText(why, paint("bad", `violates ${why.property}`), widthMax),
          ...refinementText(trace, widthMax),
        ],
  ];
};
