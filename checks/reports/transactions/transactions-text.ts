/** Renders which isolation levels a history excludes, and the anomalies that exclude them. */
import type { Level } from "../../histories/transactions/levels.ts";
import type { Anomaly } from "../../histories/transactions/report.ts";
import { paint, sanitize, unbrokenIfShort, wrapped } from "../text/terminal.ts";
import { anomalyViewOf, type TransactionView } from "./anomaly-view.ts";
import { countsOf, type FileReport, verdictOf } from "./transactions-summary.ts";

const USUAL: ReadonlySet<Level> = new Set([
  "read-uncommitted",
  "read-committed",
  "snapshot-isolation",
  "serializable",
  "strict-serializable",
]);

export const transactionsText = (report: FileReport): string => {
  const { file, level, possible, excluded, anomalies, reason, notes = [] } = report;
  const { tone, verdict } = verdictOf(report);
  // Of the rarer levels, only the weakest that a session anomaly excludes tells something new.
  const session = anomalies.find(({ name }) => name === "session")?.forbiddenBy?.[0];
  const isShown = (one: Level): boolean => USUAL.has(one) || one === level || one === session;
  const rows = [
    ["possible", possible.filter(isShown).join(", ")],
    ["excluded", excluded.filter(isShown).join(", ")],
    ...notes.map((note) => ["note", sanitize(note)] as const),
    ["reason", reason ?? ""],
  ] as const;
  const counts = countsOf(report).map((count) => unbrokenIfShort(sanitize(count)));
  return `${[
    wrapped(`${paint("strong", sanitize(file))}: `, counts.join(", "), 2),
    ...anomalies.flatMap((anomaly) => ["", ...anomalyText(anomaly)]),
    "",
    ...rows.flatMap(([label, text]) => (text === "" ? [] : wrapped(label.padEnd(10), text))),
    paint(tone, verdict),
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
