/** The command-line options of `bounds`. */
import type { Command } from "commander";
import type { BoundsFlags } from "../actions/bounds.ts";
import { addLimits, addPage, assigned, exampleText, jobs, modelHelp } from "../input/options.ts";
import { asTyped, once, oneOf } from "../input/values.ts";

const formats: readonly NonNullable<BoundsFlags["format"]>[] = ["text", "json", "markdown"];

const examples = `strategos bounds oral-messages --nodes 3..5
  $ strategos bounds paxos --param prepare=1..3 --param accept=1..3`;

const note = `
A model that has a usual number of nodes, such as ten-generals, is checked with that number and all
values of its other parameters, unless --nodes is given.
Below the verdicts stand the figures that the model has, such as probabilities.
Limits apply to each cell by itself, and --max-memory to each of the processes that check them.
The exit status is 0 where all is as the theory predicts, or nothing is predicted; 1 where a cell
differs or is vacuous; 3 where only a budget ran out.
`;

export const addBounds = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("bounds")
    .description(
      "checks a model for numbers of nodes and of traitors, or for ranges of other " +
        "parameters; prints a grid of verdicts",
    )
    .argument("<MODEL>", modelHelp)
    .option(
      "--nodes <A..B>",
      "a range, or one number (default: the five least that the model allows)",
      once("--nodes", asTyped),
    )
    .option(
      "--traitors <C..D>",
      "a range, or one number (default: the three least, as 0..2)",
      once("--traitors", asTyped),
    )
    .option(
      "--param <NAME=VALUE>",
      "of another parameter; may be repeated. A range, as in prepare=1..3, or a list, as in " +
        "share=10,25, makes it an axis of the grid, in place of traitors; one axis gives one row",
      assigned,
    )
    .option("--bug <B>", "of the model with this bug", once("--bug", asTyped));
  addPage(addLimits(command).option(...jobs("")), "bounds")
    .option(
      "--format <FORMAT>",
      `${formats.join(", ")} (default: text)`,
      once("--format", oneOf("--format", formats)),
    )
    .option("--json", "short for --format json")
    .addHelpText("after", exampleText(examples, note))
    .action(async (model: string, flags: BoundsFlags) => {
      const { runBounds } = await import("../actions/bounds.ts");
      done(await runBounds(model, flags));
    });
};
