/** The command-line options of `linearize`. */
import type { Command } from "commander";
import { INTERPRETATIONS } from "../../histories/formats/event.ts";
import { GUARANTEES, OBJECTS } from "../../histories/linearizability/history.ts";
import type { LinearizeFlags } from "../actions/linearize.ts";
import { exampleText, wholeOnce } from "../options/shared.ts";
import { asTyped, encodingNamed, once, oneOf, seconds } from "../options/values.ts";

const note = `
Each file is a history of invocations and responses: Jepsen's history.edn, log or timeline.html, or
JSON lines (see docs/HISTORIES.md). The format is detected from the content. A file may be
compressed with gzip, - is standard input, and a run's folder stands for its history.

Exit status: 0 if all histories satisfy the guarantee, 1 if one violates it or no call of it
succeeded, 3 if a limit left one undecided, 2 if a file cannot be read (the other files are still
checked).
`;

/** A path has a slash or an extension. */
const objectOrPath = (typed: string): string =>
  /[./\\]/.test(typed) ? typed : oneOf("--object", OBJECTS)(typed);

export const addLinearize = (program: Command, done: (status: number) => void): void => {
  program
    .command("linearize")
    .description("check recorded client histories for linearizability")
    .argument("<FILE...>", "histories of invocations and responses")
    .option(
      "--object <OBJECT>",
      `the data type: ${OBJECTS.join(", ")}, or a module that exports your own ` +
        "(default: inferred from the operations); a mutex is a lock without an owner",
      once("--object", objectOrPath),
    )
    .option(
      "--initial <VALUE>",
      "the value before the first write, as JSON (default: null); for a bank, its total or balances",
      once("--initial", asTyped),
    )
    .option("--negative-balances", "let a bank's balances be negative")
    .option(
      "--guarantee <G>",
      `the consistency model: ${GUARANTEES.join(", ")} (default: ${GUARANTEES[0]}, ` +
        "but eventual for a set, and invariants for a bank, log, echo or ids)",
      once("--guarantee", oneOf("--guarantee", GUARANTEES)),
    )
    .option(
      "--failed-cas <V>",
      "how to treat a failed compare-and-set of Jepsen: observed (it saw another value) or skipped " +
        "(ignored, as in Knossos); default: as its error says, else observed in logs, skipped elsewhere",
      once("--failed-cas", oneOf("--failed-cas", INTERPRETATIONS)),
    )
    .option(
      "--reads-of-nil <V>",
      "how to treat a read of nil: observed (there was no value) or skipped (ignored, as in " +
        "Knossos); default: skipped in Jepsen's EDN, JSON and timeline, observed elsewhere",
      once("--reads-of-nil", oneOf("--reads-of-nil", INTERPRETATIONS)),
    )
    .option(
      "--encoding <NAME>",
      "the file encoding, such as gbk or shift_jis (default: any UTF, else Latin-1)",
      once("--encoding", encodingNamed),
    )
    .option(
      "--timeout <SECONDS>",
      "time limit per history (default: 60)",
      once("--timeout", seconds("--timeout")),
    )
    .option(
      "--max-memory <MiB>",
      "memory limit for the search's cache (default: 512)",
      wholeOnce("--max-memory", 1),
    )
    .option(
      "--out <DIR>",
      "write the result to DIR: linearize.json, linearize.html for a browser, and " +
        "linearize.test.ts if there is a violation",
      once("--out", asTyped),
    )
    .option("--force", "let --out replace files, and delete its test if there is no violation")
    .option("--json", "print the result as JSON")
    .addHelpText("after", exampleText("strategos linearize history.edn --out answer", note))
    .action(async (files: readonly string[], flags: LinearizeFlags) => {
      const { runLinearize } = await import("../actions/linearize.ts");
      done(await runLinearize(files, flags));
    });
};
