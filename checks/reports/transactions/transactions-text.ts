/** Renders which isolation levels a history excludes, and the anomalies that exclude them. */
import { counted, grouped } from "../../base/text.ts";
import type { Anomaly, TransactionsReport } from "../../histories/transactions/report.ts";
import { assumingText } from "../check/caveats.ts";
import { paint, sanitize, unbrokenIfShort, wrapped } from "../render/terminal.ts";
import { anomalyViewOf, type TransactionView } from "./anomaly-view.ts";

export const transactionsText = (report: FileReport): string => {
  const { file, possible, excluded, anomalies, reason, notes = [] } = report;
  const { tone, verdict } = verdictOf(report);
  const rows = [
    ["possible", possible.join(", ")],
    ["excluded", excluded.join(", ")],
    ...notes.map((note) => ["note", sanitize(note)] as const),
    ["reason", reason ?? ""],
  ] as const;
  const counts = transactionCounts(report).map((count) => unbrokenIfShort(sanitize(count)));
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

// The phrases that the terminal and the page of `transactions` share.

export interface FileReport extends TransactionsReport {
  readonly file: string;
}

const VERDICTS = {
  possible: ["good", "is possible"],
  excluded: ["bad", "is excluded"],
  vacuous: ["bad", "was not checked: vacuous"],
  unknown: ["doubtful", "is unknown"],
} as const;

export const verdictOf = (report: TransactionsReport) => {
  const { level, verdict = "unknown" } = report;
  const [tone, text] = VERDICTS[verdict];
  return { tone, verdict: `${level} ${text}${sanitize(assumingText(report))}` };
};

export const transactionCounts = (report: TransactionsReport): readonly string[] => {
  const { committed, aborted, unknown, ignored = {} } = report;
  return [
    `${counted(committed, "transaction")} committed`,
    ...(aborted > 0 ? [`${grouped(aborted)} aborted`] : []),
    ...(unknown > 0 ? [`${grouped(unknown)} with unknown outcome`] : []),
    ...Object.entries(ignored).map(([kind, count]) => `${counted(count, kind)} skipped`),
  ];
};
