/** Renders which isolation levels a history violates, and the anomalies that violate them. */
import { sanitize } from "../../base/text.ts";
import { rowLines } from "../render/summary-text.ts";
import { filledRows } from "../render/summary.ts";
import { paint, unbrokenIfShort, wrapText } from "../render/terminal.ts";
import { type AnomalyView, anomalyViewOf, type TransactionView } from "./anomaly-view.ts";
import { type FileReport, transactionCounts } from "./transactions-wording.ts";

export const transactionsBody = (report: FileReport): string => {
  const { file, possible, excluded, anomalies } = report;
  const rows = filledRows([
    ["possible", possible.join(", ")],
    ["excluded", excluded.join(", ")],
  ]);
  const counts = transactionCounts(report).map((count) => unbrokenIfShort(sanitize(count)));
  return `${[
    wrapText(`${paint("strong", sanitize(file))}: `, counts.join(", "), 2),
    ...anomalies.flatMap((anomaly) => ["", ...anomalyText(anomalyViewOf(anomaly))]),
    "",
    ...rowLines(rows, { labelWidth: 10 }),
  ].join("\n")}\n`;
};

export const anomalyText = ({
  name,
  title,
  cycle,
  others,
  why,
}: AnomalyView): readonly string[] => {
  const reasons = cycle.flatMap(({ edge, gap }) => (gap === null ? edge.why : [edge.why, "…"]));
  return [
    `${paint("bad", name)}: ${title}`,
    ...cycle.flatMap((link) => [lineOf(link), ...(link.gap === null ? [] : [`  … ${link.gap}`])]),
    ...others.map(lineOf),
    ...[...reasons, ...why].map((reason) => wrapText("  ", reason, 4)),
  ];
};

const lineOf = ({ name, operation, steps }: TransactionView): string =>
  wrapText(`  ${name}  operation ${operation}: `, steps.map(unbrokenIfShort).join("; "), 6);
