/** The command-line options of `list`. */
import type { Command } from "commander";
import { exampleText, modelHelp } from "../input/options.ts";

export const addList = (program: Command, done: (status: number) => void): void => {
  program
    .command("list")
    .description("list the bundled models, or describe one model")
    .argument("[MODEL]", modelHelp)
    .option("--json", "print the result as JSON")
    .addHelpText("after", exampleText("strategos list two-phase-commit"))
    .action(async (model: string | undefined, flags: { json?: true }) => {
      const { runList } = await import("../actions/list.ts");
      done(await runList(model, flags));
    });
};
