/** Builds the HTML page data for `transactions`: each history's verdict, levels and anomalies. */
import { counted } from "../../base/text.ts";
import { LEVELS } from "../../histories/transactions/levels.ts";
import type { TransactionsPage, TransactionsView } from "../render/page-document.ts";
import { sanitize } from "../render/terminal.ts";
import { anomalyViewOf } from "./anomaly-view.ts";
import { transactionCounts, type FileReport, verdictOf } from "./transactions-text.ts";

/** @param command the command line that reproduces the reports. */
export const pageOfTransactions = (
  reports: readonly FileReport[],
  command: string,
): TransactionsPage => ({
  kind: "transactions",
  title: reports.length === 1 ? sanitize(reports[0]!.file) : counted(reports.length, "history"),
  bounds: [],
  histories: reports.map(viewOf),
  command: sanitize(command),
});

const viewOf = (report: FileReport): TransactionsView => {
  const { file, anomalies, reason, notes = [], alsoExcluded = [] } = report;
  const excluded = LEVELS.filter((one) => [...report.excluded, ...alsoExcluded].includes(one));
  return {
    file: sanitize(file),
    ...verdictOf(report),
    counts: sanitize(transactionCounts(report).join(", ")),
    possible: reason === undefined ? LEVELS.filter((one) => !excluded.includes(one)) : [],
    excluded,
    notes: (reason === undefined ? notes : [reason]).map(sanitize),
    anomalies: anomalies.map(anomalyViewOf),
  };
};
