/** Renders which isolation levels a history excludes, and the anomalies that exclude them. */
import { counted } from "../../base/counted.ts";
import type {
  Anomaly,
  TransactionsReport,
} from "../../histories/transactions/check-transactions.ts";
import { aligned, sanitizeDeep, paint, wrapped } from "../text/terminal.ts";

interface History extends TransactionsReport {
  readonly file: string;
}

export const transactionsText = (history: History): string => {
  const { file, level, isExcluded, possible, excluded, anomalies } = sanitizeDeep(history);
  const verdict = isExcluded
    ? paint("bad", `${level} is excluded`)
    : paint("good", `${level} is possible`);
  const levels = [
    ["possible", possible.join(", ")],
    ["excluded", excluded.join(", ")],
  ].filter(([, names]) => names !== "");
  return `${[
    `${paint("strong", file)}: ${countsText(history)}`,
    ...anomalies.flatMap((anomaly) => ["", ...anomalyText(anomaly)]),
    "",
    ...aligned(levels),
    verdict,
  ].join("\n")}\n`;
};

const countsText = ({ committed, aborted, unknown }: TransactionsReport): string =>
  [
    `${counted(committed, "transaction")} committed`,
    ...(aborted > 0 ? [`${aborted} aborted`] : []),
    ...(unknown > 0 ? [`${unknown} with unknown outcome`] : []),
  ].join(", ");

export const anomalyText = ({ name, title, transactions, why }: Anomaly): readonly string[] => [
  `${paint("bad", name)}: ${title}`,
  ...transactions.map(({ operation, steps }, at) =>
    wrapped(`  T${at + 1}  operation ${operation}: `, steps.join("; "), 6),
  ),
  ...why.map((reason) => wrapped("  ", reason, 4)),
];
