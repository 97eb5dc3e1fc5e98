/** The command-line options of `replay`. */
import { existsSync } from "node:fs";
import type { Command } from "commander";
import { isLink } from "../../analyses/play/link.ts";
import { UsageError } from "../../base/errors.ts";
import type { PathFlags } from "../actions/replay.ts";
import { addParameters, addTrace, scenarioOption } from "../options/shared.ts";
import { asTyped, collected, once, seconds } from "../options/values.ts";

interface ReplayWords extends PathFlags {
  readonly model?: string;
  readonly path?: string;
}

const note = `
Instead of a file, --path takes the indices that a report prints: first the initial state, then each
action's position among the enabled actions. Scenario, bug and parameters then come from the model
and the options, not from a file.

A link from the page of explore, in quotes, is replayed like a path. If it is of your own model, name
the file with --model.

The trace of a world is replayed by its token, with the recorded faults and properties.

Exit status: 0 if the trace still violates its property; 1 if it does not, or the model has changed
and no longer allows it; 2 if it is not a trace of the model. With --path or a link: 0 if the run
ends in a violation or a witness, otherwise 1. In all cases 3 if the search for the goal of an
alwaysPossible gave up: at its size limit, at --timeout or after Ctrl-C.

Example:
  $ strategos replay trace/trace.json
  $ strategos replay oral-messages --path 4.0.0.0.0.0.0.0.1
`;

export const addReplay = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("replay")
    .description("replay a counterexample, and report whether the violation still occurs")
    .argument(
      "<FILE>",
      "a trace.json from --out, or the --json output of check or simulate; a link; with --path, a model",
    )
    .option(
      "--model <MODEL>",
      "replay on this model or world instead of the recorded one",
      once("--model", asTyped),
    )
    .option(
      "--path <P>",
      "replay these action indices, such as 4.0.2, instead of a file",
      once("--path", asTyped),
    )
    .option(...scenarioOption)
    .option("--bug <B>", "enable this bug in the model", once("--bug", asTyped))
    .option("--property <P>", "check only this property; may be repeated", collected)
    .option(
      "--timeout <SECONDS>",
      "stop searching for the goal of an alwaysPossible after this time",
      once("--timeout", seconds("--timeout")),
    );
  addTrace(addParameters(command))
    .option("--json", "print the result as JSON")
    .addHelpText("after", note)
    .action(async (file: string, { model, path, ...flags }: ReplayWords) => {
      if (path === undefined) {
        const namesMoves = isLink(file) && !existsSync(file);
        refuse(
          Object.keys(flags),
          `--path only: a ${namesMoves ? "link" : "trace file"} already specifies it`,
        );
        if (namesMoves)
          return done(await (await import("../actions/replay.ts")).runLink(file, model, flags));
        const { runReplay } = await import("../actions/replay.ts");
        done(await runReplay(file, { ...(model !== undefined && { model }), ...flags }));
        return;
      }
      if (model !== undefined)
        throw new UsageError("--model is for trace files; with --path, pass the model as argument");
      const { runPath } = await import("../actions/replay.ts");
      done(await runPath(file, path, flags));
    });
};

/** The options that are valid with a trace file; all others require `--path`. */
const FILE_OPTIONS: ReadonlySet<string> = new Set(["json", "out", "force", "timeout"]);

const refuse = (given: readonly string[], why: string): void => {
  const first = given.find((name) => !FILE_OPTIONS.has(name));
  if (first !== undefined) throw new UsageError(`--${first} is for ${why}`);
};
