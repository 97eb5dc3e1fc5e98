/** The command-line options of `scenes`. */
import type { Command } from "commander";
import type { ScenesFlags } from "../actions/scenes.ts";
import { addLimits, addPage, addParameters, exampleText, modelHelp } from "../options/shared.ts";

const examples = `strategos scenes oral-messages --nodes 3 --traitors 1
  $ strategos scenes oral-messages --nodes 4 --traitors 1`;

const note = `
Searches for an indistinguishability argument: a chain of runs that nodes cannot tell apart, which
shows that no decision rule works. If the model's rule works and the model has scenes.vote, lists
the traitors' strategies case by case instead.

Exit status: 0 for either outcome, 1 if fewer than two nodes are loyal, 3 if the state space is too
large to explore.
`;

export const addScenes = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("scenes")
    .description("show why no decision rule tolerates the traitors, or why the model's does")
    .argument("<MODEL>", modelHelp);
  addPage(addLimits(addParameters(command)), "scenes")
    .option("--json", "print the result as JSON")
    .addHelpText("after", exampleText(examples, note))
    .action(async (model: string, flags: ScenesFlags) => {
      const { runScenes } = await import("../actions/scenes.ts");
      done(await runScenes(model, flags));
    });
};
