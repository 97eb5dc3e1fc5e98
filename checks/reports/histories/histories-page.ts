/** Builds the HTML page data for `linearize`: each history's verdict and conflicting calls. */
import { counted } from "../../base/text.ts";
import type { HistoriesPage, HistoryView } from "../render/page-document.ts";
import { sanitize } from "../render/terminal.ts";
import {
  caveatText,
  drawingText,
  remarksOf,
  subjectText,
  verdictText,
  type HistoryReport,
} from "./history-report.ts";
import { sentenceText, valueText } from "./shortened.ts";
import { timeAxisOf } from "./time-axis.ts";

const TONES = { yes: "good", no: "bad", unknown: "doubtful", vacuous: "bad" } as const;

/** @param command the command line that reproduces the reports. */
export const pageOfHistories = (
  reports: readonly HistoryReport[],
  command: string,
): HistoriesPage => ({
  kind: "linearize",
  title: reports.length === 1 ? sanitize(reports[0]!.file) : counted(reports.length, "history"),
  bounds: [],
  histories: reports.map(viewOf),
  command: sanitize(command),
});

const viewOf = (report: HistoryReport): HistoryView => {
  const { file, verdict, conflict, initial, reason, warnings = [] } = report;
  return {
    file: sanitize(file),
    tone: TONES[verdict],
    verdict: verdictText(report) + caveatText(report),
    details: [
      subjectText(report),
      ...(initial === undefined ? [] : [`initially ${valueText(initial)}`]),
      ...(reason === null ? [] : [sentenceText(reason)]),
    ],
    remarks: [...warnings.map((text) => sentenceText(`line ${text}`)), ...remarksOf(report)],
    conflict:
      conflict === null ? null : { sentence: drawingText(report), axis: timeAxisOf(conflict) },
  };
};
