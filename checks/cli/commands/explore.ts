/** The command-line options of `explore`. */
import type { Command } from "commander";
import type { ExploreFlags } from "../actions/explore.ts";
import { addParameters, modelHelp, scenarioOption } from "../options/shared.ts";
import { asTyped, once, whole } from "../options/values.ts";

const note = `
Without a model, the page opens on its tours. The file of a model is watched: when it is saved, the
page shows the same run under the changed rules. The server listens on 127.0.0.1 until Ctrl-C.

Example:
  $ strategos explore
  $ strategos explore two-phase-commit --scenario coordinator-crashes
  $ strategos explore my-model.ts --out my-model.html
`;

export const addExplore = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("explore")
    .description("play a model in the browser, move by move, against the checker")
    .argument("[MODEL]", modelHelp)
    .option(...scenarioOption)
    .option("--bug <B>", "enable this bug in the model", once("--bug", asTyped))
    .option(
      "--property <P>",
      'make it the goal to violate this property, or to meet this "sometimes" property',
      once("--property", asTyped),
    );
  addParameters(command)
    .option(
      "--port <N>",
      "serve the page on this port (default: any that is free)",
      once("--port", whole("--port", 0, 65_535)),
    )
    .option("--no-open", "print the address, and start no browser")
    .option(
      "--out <FILE>",
      "write the page to this HTML file instead of serving it; - for standard output",
      once("--out", asTyped),
    )
    .option("--force", "let --out replace a file")
    .addHelpText("after", note)
    .action(async (model: string | undefined, flags: ExploreFlags) => {
      const { runExplore } = await import("../actions/explore.ts");
      done(await runExplore(model, flags));
    });
};
