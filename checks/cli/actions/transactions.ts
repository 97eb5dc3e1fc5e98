/** `strategos transactions FILE...`: reports which isolation levels a recorded history violates. */
import { transactionsText } from "../../reports/terminal/transactions-text.ts";
import { jsonText } from "../../reports/text/terminal.ts";
import { type Level, LEVELS } from "../../histories/transactions/levels.ts";
import { transactions } from "../../histories/transactions/check-transactions.ts";
import type { ExitStatus } from "../exit-status.ts";
import { withFileName, readEach, readOperations } from "../input/history-file.ts";
import { oneOf } from "../input/values.ts";

export interface TransactionsFlags {
  readonly level?: string;
  readonly json?: true;
}

export const runTransactions = (
  files: readonly string[],
  { level: typed = "serializable", json }: TransactionsFlags,
): ExitStatus => {
  const level: Level = oneOf("--level", LEVELS)(typed);
  const histories = readEach(files, (file) => {
    const operations = readOperations(file);
    return { file, ...withFileName(file, () => transactions(operations, { level })) };
  });
  if (histories.length === 0) return 2;
  const text = (): string => histories.map(transactionsText).join("\n");
  process.stdout.write(json ? jsonText({ version: 1, histories }) : text());
  if (histories.length < files.length) return 2;
  return histories.some(({ isExcluded }) => isExcluded) ? 1 : 0;
};
