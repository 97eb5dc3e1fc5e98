/** The command-line options of `transactions`. */
import type { Command } from "commander";
import type { TransactionsFlags } from "../actions/transactions.ts";
import { exampleText } from "../input/options.ts";
import { asTyped, once } from "../input/values.ts";

const note = `
Reads Jepsen's list-append histories, in EDN or JSON. Each transaction appends to lists and reads
them: {:type :ok, :f :txn, :process 0, :value [[:append "x" 1] [:r "y" [1 2]]]}.

Exit status: 0 if no history violates the isolation level, 1 if one does, 2 if a file is not a valid
history.
`;

export const addTransactions = (program: Command, done: (status: number) => void): void => {
  program
    .command("transactions")
    .description("report which isolation levels a database history violates, and why")
    .argument("<FILE...>", "histories of transactions")
    .option(
      "--level <L>",
      "the required isolation level: read-uncommitted, read-committed, snapshot-isolation, " +
        "serializable (default) or strict-serializable",
      once("--level", asTyped),
    )
    .option("--json", "print the result as JSON")
    .addHelpText("after", exampleText("strategos transactions history.edn", note))
    .action(async (files: readonly string[], flags: TransactionsFlags) => {
      const { runTransactions } = await import("../actions/transactions.ts");
      done(runTransactions(files, flags));
    });
};
