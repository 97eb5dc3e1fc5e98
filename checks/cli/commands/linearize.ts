/** The command-line options of `linearize`. */
import type { Command } from "commander";
import { UsageError } from "../../base/errors.ts";
import { VAGUE } from "../../histories/formats/operations.ts";
import { GUARANTEES, OBJECTS } from "../../histories/linearizability/history.ts";
import type { LinearizeFlags } from "../actions/linearize.ts";
import { exampleText, wholeOnce } from "../input/options.ts";
import { asTyped, once, oneOf, seconds } from "../input/values.ts";

const note = `
A file is a history of calls and answers: Jepsen's history.edn, the lines that it logs, its
timeline.html, or JSON lines (see docs/HISTORIES.md). Its format is found from its content.

The exit status is 0 where all histories keep the guarantee, 1 where one does not, 3 where one is
unknown since a limit came first, and 2 where a file cannot be read. The others are still judged.
`;

const encodingNamed = (typed: string): string => {
  try {
    return new TextDecoder(typed).encoding;
  } catch {
    throw new UsageError(`--encoding: expected a name such as gbk or shift_jis, actual ${typed}`);
  }
};

export const addLinearize = (program: Command, done: (status: number) => void): void => {
  program
    .command("linearize")
    .description("judges what clients of a real system saw: is there an order that explains it?")
    .argument("<FILE...>", "histories of calls and answers")
    .option(
      "--object <OBJECT>",
      `${OBJECTS.join(", ")} (default: the one that has these calls)`,
      once("--object", oneOf("--object", OBJECTS)),
    )
    .option(
      "--initial <VALUE>",
      "before the first write, as JSON (default: null)",
      once("--initial", asTyped),
    )
    .option(
      "--guarantee <G>",
      `${GUARANTEES.join(", ")} (default: ${GUARANTEES[0]})`,
      once("--guarantee", oneOf("--guarantee", GUARANTEES)),
    )
    .option(
      "--failed-cas <V>",
      "what a failed compare-and-set says: observed (another value was there) or skipped " +
        "(nothing, as for Knossos); default: observed in logs, skipped elsewhere",
      once("--failed-cas", oneOf("--failed-cas", VAGUE)),
    )
    .option(
      "--reads-of-nil <V>",
      "what a read of nil says: observed (there was no value) or skipped (nothing, as for " +
        "Knossos); default: skipped in Jepsen's EDN, JSON and timeline, observed elsewhere",
      once("--reads-of-nil", oneOf("--reads-of-nil", VAGUE)),
    )
    .option(
      "--encoding <NAME>",
      "of the files, such as gbk or shift_jis (default: any UTF, else Latin-1)",
      once("--encoding", encodingNamed),
    )
    .option(
      "--timeout <SECONDS>",
      "for each history (default: 60)",
      once("--timeout", seconds("--timeout")),
    )
    .option(
      "--max-memory <MiB>",
      "for what the search remembers (default: 512)",
      wholeOnce("--max-memory", 1),
    )
    .option(
      "--out <DIR>",
      "write the answer to DIR: linearize.json, linearize.html for a browser, and " +
        "linearize.test.ts where calls cannot be ordered",
      once("--out", asTyped),
    )
    .option("--force", "let --out replace files, and remove its test if there is no conflict now")
    .option("--json", "one JSON document on standard output")
    .addHelpText("after", exampleText("strategos linearize history.edn --out answer", note))
    .action(async (files: readonly string[], flags: LinearizeFlags) => {
      const { runLinearize } = await import("../actions/linearize.ts");
      done(await runLinearize(files, flags));
    });
};
