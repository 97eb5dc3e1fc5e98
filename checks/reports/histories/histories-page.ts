/** Builds the pages of `linearize` and `transactions`: a verdict for each history, and why. */
import { counted, sanitize } from "../../base/text.ts";
import { conclusionOfReport } from "../../results/conclusion.ts";
import { LEVELS } from "../../results/levels.ts";
import type { HistoryReport } from "../../results/linearize-report.ts";
import { assumingText } from "../check/caveats.ts";
import { pageHeadline } from "../render/ending.ts";
import { refusalText } from "../render/refusals.ts";
import { anomalyViewOf } from "../transactions/anomaly-view.ts";
import { transactionsEnding } from "../transactions/transactions-ending.ts";
import { type FileReport, transactionCounts } from "../transactions/transactions-wording.ts";
import {
  caveatText,
  timelineCaption,
  remarksOf,
  subjectText,
  verdictText,
} from "./history-wording.ts";
import type {
  FileVerdict,
  HistoriesPage,
  HistoryView,
  TransactionsPage,
  TransactionsView,
} from "./page-data.ts";
import { sentenceText, valueText } from "./shortened.ts";
import { timeAxisOf } from "./time-axis.ts";

/**
 * Builds the data of the HTML report of `linearize`.
 * @param command the command line that reproduces the reports.
 */
export const pageOfHistories = (
  reports: readonly HistoryReport[],
  command: string,
): HistoriesPage => pageOf("linearize", reports.map(viewOf), command);

export const pageOfTransactions = (
  reports: readonly FileReport[],
  command: string,
): TransactionsPage => pageOf("transactions", reports.map(transactionsView), command);

const pageOf = <Kind extends string, View extends FileVerdict>(
  kind: Kind,
  histories: readonly View[],
  command: string,
): HistoriesPage<Kind, View> => ({
  kind,
  title: histories.length === 1 ? histories[0]!.file : counted(histories.length, "history"),
  bounds: [],
  histories,
  command: sanitize(command),
});

const viewOf = (report: HistoryReport): HistoryView => {
  const { file, conflict, initial, reason, warnings = [], refused = [] } = report;
  const conclusion = conclusionOfReport(report);
  return {
    file: sanitize(file),
    conclusion,
    headline: pageHeadline(conclusion, verdictText(report) + caveatText(report)),
    details: [
      subjectText(report),
      ...(initial === undefined ? [] : [`initially ${valueText(initial)}`]),
      ...(reason === null ? [] : [sentenceText(reason)]),
    ].join("; "),
    remarks: [
      ...refused.map(refusalText).map(sanitize),
      ...warnings.map((text) => sentenceText(`line ${text}`)),
      ...remarksOf(report),
    ],
    conflict:
      conflict === null ? null : { sentence: timelineCaption(report), axis: timeAxisOf(conflict) },
  };
};

const transactionsView = (report: FileReport): TransactionsView => {
  const { file, anomalies, reason, notes = [], alsoExcluded = [], refused = [] } = report;
  const conclusion = conclusionOfReport({ verdict: "unknown", ...report });
  const excluded = LEVELS.filter((level) => [...report.excluded, ...alsoExcluded].includes(level));
  return {
    file: sanitize(file),
    conclusion,
    headline: sanitize(
      pageHeadline(conclusion, transactionsEnding(report).result + assumingText(report)),
    ),
    details: sanitize(transactionCounts(report).join(", ")),
    possible: reason === undefined ? LEVELS.filter((level) => !excluded.includes(level)) : [],
    excluded,
    notes: [...refused.map(refusalText), ...(reason === undefined ? notes : [reason])].map(
      sanitize,
    ),
    anomalies: anomalies.map(anomalyViewOf),
  };
};
