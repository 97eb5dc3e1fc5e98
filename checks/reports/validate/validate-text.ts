/** Renders the report of `validate` for a terminal. */
import { logCaveatPhrases } from "../../results/log-caveats.ts";
import type { ValidateReport } from "../../results/validate-report.ts";
import { assumptionList } from "../render/assumption-list.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { headLines } from "../render/summary-text.ts";
import { filledRows } from "../render/summary.ts";
import { wrapToLines, paint, paragraphs, REPORT_WIDTH, wrapText } from "../render/terminal.ts";
import { excerptsAround } from "../trace/excerpts.ts";
import { type StepDescriber, swimlane } from "../trace/swimlane/swimlane.ts";
import { outcomeText } from "../trace/why-text.ts";
import { excerptWords } from "./excerpt-wording.ts";
import {
  logReadingRows,
  logStatisticsRows,
  type ReasonView,
  validateSummary,
} from "./validate-summary.ts";

/** Renders all that precedes the ending: the bounds, and the steps that lead to a failure. */
export const validateBody = (report: ValidateReport, verbose = false): string => {
  const { title, bounds, logged, reasons } = validateSummary(report, {});
  const setting = filledRows([
    ["allowed", logCaveatPhrases(report, "allowed").join("; ")],
    ...(verbose ? logStatisticsRows(report) : []),
    ...logReadingRows(report),
  ]);
  const quoted = logged ? wrapToLines(logged, 0, REPORT_WIDTH - 2) : [];

  return `${paragraphs([
    headLines({ title, bounds, setting }, { labelWidth: 11 }),
    [
      ...(logged ? [paint("strong", "the first unexplained line")] : []),
      ...quoted.map((line) => `  ${paint("faint", line)}`),
      ...reasons.flatMap(reasonLines),
    ],
    ...excerptParts(report),
    assumptionList(logCaveatPhrases(report, "assumed")),
  ])}\n`;
};

const indent = (text: string): string => wrapText("  ", text);

const reasonLines = ({ rule, text, guard }: ReasonView): readonly string[] => [
  ...(rule === null ? [] : [indent(`${rule}:`)]),
  wrapText("    ", text),
  ...(guard === null
    ? []
    : [wrapText("    ", `${paint("faint", guard)}  ${sourceLineAt(guard)}`, 6)]),
];

const sourceLineAt = (place: string): string => {
  const excerpt = excerptsAround([place])[place];
  const lines = excerpt?.text.split("\n") ?? [];
  return lines.find((_, at) => place.endsWith(`:${excerpt!.line + at}`))?.trim() ?? "";
};

const excerptParts = ({ excerpt, verdict }: ValidateReport): readonly (readonly string[])[] => {
  if (excerpt === null) return [];

  const trace = sanitizeReport(excerpt);
  const { heading, steps } = excerptWords(trace, verdict);
  const describe: StepDescriber = (step) => {
    const at = trace.steps.findIndex((candidate) => candidate === step);
    const { sentence, changes, place, status } = steps[at]!;
    const isBad = trace.steps[at]!.status === "rejected" && verdict === "not-explained";
    const remarks = status.map((text) => paint(isBad ? "bad" : "doubtful", `^ ${text}`));
    return { sentence, details: changes, places: [place], remarks };
  };

  const { why } = trace;
  return [
    [paint("strong", heading), ...swimlane(trace, describe)],
    why === null ? [] : outcomeText(trace, paint("bad", `violates ${why.property}`), REPORT_WIDTH),
  ];
};
