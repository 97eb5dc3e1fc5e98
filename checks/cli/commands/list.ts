/** The command-line options of `list`. */
import type { Command } from "commander";
import { exampleText, modelHelp } from "../options/shared.ts";

const note = `
A word may be an abbreviation, a product or a problem, in English or Chinese: 2pc, zookeeper,
split-brain, 拜占庭. It is also looked up in each model's name, source and sentence.
`;

export const addList = (program: Command, done: (status: number) => void): void => {
  program
    .command("list")
    .description("list the bundled models, find those of a topic, or describe one model")
    .argument("[MODEL]", `${modelHelp}; any other word lists the models that match it`)
    .option("--json", "print the result as JSON")
    .addHelpText("after", note + exampleText("strategos list two-phase-commit"))
    .action(async (model: string | undefined, flags: { json?: true }) => {
      const { runList } = await import("../actions/list.ts");
      done(await runList(model, flags));
    });
};
