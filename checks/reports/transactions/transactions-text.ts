/** Renders which isolation levels a history excludes, and the anomalies that exclude them. */
import type { Anomaly } from "../../histories/transactions/report.ts";
import { paint, sanitize, unbrokenIfShort, wrapped } from "../render/terminal.ts";
import { anomalyViewOf, type TransactionView } from "./anomaly-view.ts";
import { countsOf, type FileReport, verdictOf } from "./transactions-summary.ts";

export const transactionsText = (report: FileReport): string => {
  const { file, possible, excluded, anomalies, reason, notes = [] } = report;
  const { tone, verdict } = verdictOf(report);
  const rows = [
    ["possible", possible.join(", ")],
    ["excluded", excluded.join(", ")],
    ...notes.map((note) => ["note", sanitize(note)] as const),
    ["reason", reason ?? ""],
  ] as const;
  const counts = countsOf(report).map((count) => unbrokenIfShort(sanitize(count)));
  return `${[
    wrapped(`${paint("strong", sanitize(file))}: `, counts.join(", "), 2),
    ...anomalies.flatMap((anomaly) => ["", ...anomalyText(anomaly)]),
    "",
    ...rows.flatMap(([label, text]) => (text === "" ? [] : wrapped(label.padEnd(10), text))),
    paint(tone, wrapped("", verdict, 2)),
  ].join("\n")}\n`;
};

export const anomalyText = (anomaly: Anomaly): readonly string[] => {
  const { name, title, cycle, others, why } = anomalyViewOf(anomaly);
  const reasons = cycle.flatMap(({ edge, gap }) => (gap === null ? edge.why : [edge.why, "…"]));
  return [
    `${paint("bad", name)}: ${title}`,
    ...cycle.flatMap((link) => [lineOf(link), ...(link.gap === null ? [] : [`  … ${link.gap}`])]),
    ...others.map(lineOf),
    ...[...reasons, ...why].map((reason) => wrapped("  ", reason, 4)),
  ];
};

const lineOf = ({ name, operation, steps }: TransactionView): string =>
  wrapped(`  ${name}  operation ${operation}: `, steps.map(unbrokenIfShort).join("; "), 6);
