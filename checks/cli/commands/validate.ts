/** The command-line options of `validate`. */
import type { Command } from "commander";
import { UsageError } from "../../base/errors.ts";
import type { ValidateFlags } from "../actions/validate.ts";
import {
  addPage,
  exampleText,
  maxMemory,
  modelHelp,
  paramOption,
  scenarioOption,
  wholeOnce,
} from "../options/shared.ts";
import { asTyped, collected, encodingNamed, once, seconds, size } from "../options/values.ts";

const note = `
A log has one JSON object for each input of a node (see docs/VALIDATION.md):
  {"node":"server1","seq":7,"on":"Vote","from":"server2","state":{"term":2}}
A folder stands for its *.jsonl, *.ndjson and *.log files, and the folder of a run for its traces.
A file may be compressed with gzip, and - is standard input.

Exit status: 0 if a run of the model explains the logs; 1 if none does, that run violates an
invariant, or no rule fired; 2 if a log cannot be read; 3 if a limit left lines unexplained.
`;

const names =
  (option: string) =>
  (typed: string, before: readonly string[] = []): readonly string[] => {
    const all = typed.split(",").map((name) => name.trim());
    if (!all.includes("")) return [...before, ...all];
    throw new UsageError(`${option}: expected names separated by commas, actual "${typed}"`);
  };

const countOrNames = (typed: string): number | readonly string[] =>
  /^-?[\d.]*$/.test(typed) ? size("--nodes")(typed) : names("--nodes")(typed);

export const mappingOption = [
  "--mapping <FILE|NAME>",
  "a module that translates the logs to the model's terms, or the name of a built-in one " +
    "(default: the built-in one that recognises them, if any)",
  once("--mapping", asTyped),
] as const;

export const unloggedOption = [
  "--unlogged <EVENTS>",
  "events that may happen without a line, such as Tick or server.Tick; may be repeated",
  names("--unlogged"),
] as const;

export const addValidate = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("validate")
    .description("check that a model explains the logs of a running system")
    .argument("<MODEL>", modelHelp)
    .argument("<LOG...>", "files or folders with the logs of the nodes")
    .option(...mappingOption)
    .option(...scenarioOption)
    .option(...paramOption)
    .option(
      "--nodes <N|NAMES>",
      "the number of nodes, or their names in the logs in the model's order, such as db1,db2,db3",
      once("--nodes", countOrNames),
    )
    .option("--bug <B>", "enable this bug of the model", once("--bug", asTyped))
    .option("--property <P>", "check only this invariant; may be repeated", collected)
    .option(...unloggedOption)
    .option(
      "--max-unlogged <N>",
      "maximum unlogged steps of a node between two of its lines (default: 3)",
      wholeOnce("--max-unlogged", 1),
    )
    .option(
      "--window <N>",
      "how many lines back the check may revise its explanation, a restart may undo, and a " +
        "message may have been sent (default: 10000)",
      wholeOnce("--window", 1),
    )
    .option("--follow", "keep reading as the logs grow, until a line fails, Ctrl-C or --timeout")
    .option(
      "--encoding <NAME>",
      "the file encoding, such as gbk or shift_jis (default: any UTF, else Latin-1)",
      once("--encoding", encodingNamed),
    )
    .option(
      "--max-states <K>",
      "stop after K rule calls in search of one more explained line (default: 1000000)",
      wholeOnce("--max-states", 1),
    )
    .option(...maxMemory)
    .option("--timeout <SECONDS>", "stop after this time", once("--timeout", seconds("--timeout")));
  addPage(command, "validate")
    .option("--json", "print the result as JSON")
    .addHelpText("after", exampleText("strategos validate two-phase-commit logs", note))
    .action(async (model: string, logs: readonly string[], flags: ValidateFlags) => {
      const { runValidate } = await import("../actions/validate.ts");
      done(await runValidate(model, logs, flags));
    });
};
