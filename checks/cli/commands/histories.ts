/** Declares `linearize` and `transactions`, the commands that check recorded histories. */
import { INTERPRETATIONS } from "../../histories/formats/event.ts";
import { GUARANTEES, OBJECTS } from "../../results/constants.ts";
import { HISTORY_ACCEPTS, TRANSACTIONS_ACCEPTS } from "../../results/history-caveats.ts";
import { type DeclaredCommand, flag, withHelpNote, option } from "../options/declaration.ts";
import * as shared from "../options/shared.ts";
import { asTyped, choice } from "../options/values.ts";

const linearize = {
  description: "check recorded client histories for linearizability",
  operands: { "<FILE...>": "histories of invocations and responses" },
  options: {
    object: option(
      "--object <OBJECT>",
      `the data type: ${OBJECTS.join(", ")}, or a module that exports your own ` +
        "(default: inferred from the operations); a mutex is a lock without an owner",
      // A value with a slash or a dot is a module's path. Any other must name a built-in type.
      (text, name): string => (/[./\\]/.test(text) ? text : choice(OBJECTS)(text, name)),
    ),
    initial: withHelpNote(shared.initial, "(default: null); for a bank, its total or balances"),
    negativeBalances: flag("--negative-balances", "let a bank's balances be negative"),
    consistency: withHelpNote(
      shared.consistency(choice(GUARANTEES)),
      `: ${GUARANTEES.join(", ")} (default: ${GUARANTEES[0]}, ` +
        "but eventual for a set, and invariants for a bank, log, echo or ids)",
    ),
    failedCas: option(
      "--failed-cas <V>",
      "how to treat a failed compare-and-set of Jepsen: observed (it saw another value) or skipped " +
        "(ignored, as in Knossos); default: as its error says, else observed in logs, skipped elsewhere",
      choice(INTERPRETATIONS),
    ),
    readsOfNil: option(
      "--reads-of-nil <V>",
      "how to treat a read of nil: observed (there was no value) or skipped (ignored, as in " +
        "Knossos); default: both must pass in Jepsen's EDN, JSON and timeline, observed elsewhere",
      choice(INTERPRETATIONS),
    ),
    accepts: shared.acceptedCaveats(HISTORY_ACCEPTS),
    encoding: shared.encoding,
    timeout: withHelpNote(shared.searchTimeout, "; for each history (default: 60s)"),
    maxMemory: {
      ...shared.maxMemory,
      help: "the memory for the search's cache, not for the whole process (default: 512)",
    },
    ...shared.outFolderOptions(
      "linearize.json, linearize.html for a browser, and linearize.test.ts if there is a violation",
    ),
    force: withHelpNote(shared.force, ", and delete the test if there is no violation"),
    ...shared.formats(),
  },
  note: `
Each file is a history of invocations and responses: Jepsen's history.edn, log or timeline.html, or
JSON lines (see docs/code/histories.md). The format is detected from the content. A file may be
compressed with gzip, - is standard input, and a run's folder stands for its history.

Exit status: 0 if all histories are consistent, 1 if one is not or no call of it succeeded, 3 if a
limit or a caveat left one open, 2 if a file cannot be read (the other files are still checked).
`,
  examples: ["linearize history.edn --out answer"],
} satisfies DeclaredCommand;

const transactions = {
  description: "report which isolation levels a database history violates, and why",
  operands: { "<FILE...>": "histories of transactions" },
  options: {
    consistency: withHelpNote(
      shared.consistency(asTyped),
      ": read-uncommitted, read-committed, snapshot-isolation, repeatable-read, serializable, " +
        "strict-serializable, or a variant such as strong-session-serializable or " +
        "strong-snapshot-isolation (default: serializable, and any other anomaly is left open)",
    ),
    initial: withHelpNote(
      shared.initial,
      "(default: null; a pass that needs another value is left open)",
    ),
    accepts: shared.acceptedCaveats(TRANSACTIONS_ACCEPTS),
    encoding: shared.encoding,
    timeout: withHelpNote(shared.searchTimeout, "; for each history"),
    maxMemory: {
      ...shared.maxMemory,
      help: "the memory that each history may add, not that of the whole process (default: the free memory)",
    },
    ...shared.pageOutputOptions("transactions"),
  },
  note: `
Each file is a history in a format of linearize, a run's folder, or - for standard input. Its
transactions append to lists, or write registers, and read them (see docs/code/transactions.md):
{:type :ok, :f :txn, :process 0, :value [[:append "x" 1] [:r "y" [1 2]]]}.

Exit status: 0 if no history violates the isolation level, 1 if one does or committed nothing, 3 if
a limit or a caveat left one open, 2 if a file is not a valid history.
`,
  examples: ["transactions history.edn --out answer"],
} satisfies DeclaredCommand;

export const historiesCommands = { linearize, transactions };
