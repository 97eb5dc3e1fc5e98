/** The command-line options of `transactions`. */
import type { Command } from "commander";
import type { TransactionsFlags } from "../actions/transactions.ts";
import { exampleText, wholeOnce } from "../options/shared.ts";
import { asTyped, encodingNamed, once, seconds } from "../options/values.ts";

const note = `
Each file is a history in a format of linearize, a run's folder, or - for standard input. Its
transactions append to lists, or write registers, and read them (see docs/HISTORIES.md):
{:type :ok, :f :txn, :process 0, :value [[:append "x" 1] [:r "y" [1 2]]]}.

Exit status: 0 if no history violates the isolation level, 1 if one does or committed nothing, 3 if
a limit left one undecided, 2 if a file is not a valid history.
`;

export const addTransactions = (program: Command, done: (status: number) => void): void => {
  program
    .command("transactions")
    .description("report which isolation levels a database history violates, and why")
    .argument("<FILE...>", "histories of transactions")
    .option(
      "--level <L>",
      "the required isolation level: read-uncommitted, read-committed, snapshot-isolation, " +
        "repeatable-read, serializable (default), strict-serializable, or a variant such as " +
        "strong-session-serializable or strong-snapshot-isolation",
      once("--level", asTyped),
    )
    .option(
      "--initial <VALUE>",
      "the value of a register before its first write, as JSON (default: null, or in Jepsen's " +
        "formats the one value that is read but never written)",
      once("--initial", asTyped),
    )
    .option(
      "--encoding <NAME>",
      "the file encoding, as for linearize",
      once("--encoding", encodingNamed),
    )
    .option(
      "--timeout <SECONDS>",
      "time limit per history (default: none)",
      once("--timeout", seconds("--timeout")),
    )
    .option(
      "--max-memory <MiB>",
      "memory limit per history (default: the free memory)",
      wholeOnce("--max-memory", 1),
    )
    .option(
      "--out <DIR>",
      "write the result to DIR: transactions.json, and transactions.html with drawn cycles",
      once("--out", asTyped),
    )
    .option("--force", "let --out replace files")
    .option("--json", "print the result as JSON")
    .addHelpText("after", exampleText("strategos transactions history.edn --out answer", note))
    .action(async (files: readonly string[], flags: TransactionsFlags) => {
      const { runTransactions } = await import("../actions/transactions.ts");
      done(await runTransactions(files, flags));
    });
};
