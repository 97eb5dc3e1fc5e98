/** Checks histories of list appends or register writes for isolation anomalies, as Elle does. */
import { readTransactionRecords } from "../formats/read-events.ts";
import { analyse } from "./analysis.ts";
import { Findings } from "./finding.ts";
import { History } from "./history.ts";
import { levelNamed } from "./level-names.ts";
import type { Level } from "./levels.ts";
import { reportOf, type TransactionsReport } from "./report.ts";

export type { Anomaly, TransactionsReport } from "./report.ts";

export interface TransactionsOptions {
  /** The isolation level that must hold. Default: serializable. */
  readonly level?: Level;
}

/**
 * Determines which isolation levels a history violates, with an anomaly as evidence.
 * @param operations native records, or maps in Jepsen's format: `type` is `invoke`, `ok`, `fail` or
 * `info`, `process` pairs completions with invocations, and `value` has the steps, such as
 * `[["append", "x", 1], ["r", "x", [1]]]` or `[["w", "x", 1], ["r", "x", 1]]`.
 * @throws UsageError if the history is malformed
 */
export const transactions = (
  operations: readonly unknown[],
  { level = "serializable" }: TransactionsOptions = {},
): TransactionsReport => {
  const checked = levelNamed(level);
  const { result: history, ignored } = readTransactionRecords(operations, (events) =>
    new History(() => {}).read(events),
  );
  const findings = new Findings();
  for (const _ of analyse(history, findings));
  return reportOf({ history, findings, ignored, stopped: null }, checked);
};
