/** The command-line options of `bounds`. */
import type { Command } from "commander";
import type { BoundsFlags } from "../actions/bounds.ts";
import { coordinatorOption } from "../options/queue-option.ts";
import {
  addLimits,
  addPage,
  assigned,
  exampleText,
  jobs,
  modelHelp,
  workers,
} from "../options/shared.ts";
import { asTyped, once, oneOf } from "../options/values.ts";

const formats: readonly NonNullable<BoundsFlags["format"]>[] = ["text", "json", "markdown"];

const examples = `strategos bounds oral-messages --nodes 3..5
  $ strategos bounds paxos --param prepare=1..3 --param accept=1..3`;

const note = `
A model with a default node count, such as ten-generals, is checked at that count over all values of
its other parameters, unless --nodes is given.
Metrics that the model defines in "figures", such as probabilities, are printed below the verdicts.
Limits apply to each grid cell separately, and --max-memory to each worker process.

Exit status: 0 if every verdict matches the model's prediction, or it predicts nothing; 1 if a cell
differs or is vacuous; otherwise 3 if a limit stopped a search.
`;

export const addBounds = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("bounds")
    .description(
      "check a model over ranges of node counts, traitor counts or other " +
        "parameters; print a grid of verdicts",
    )
    .argument("<MODEL>", modelHelp)
    .option(
      "--nodes <A..B>",
      "node counts: a range or one number (default: the five smallest allowed)",
      once("--nodes", asTyped),
    )
    .option(
      "--traitors <C..D>",
      "traitor counts: a range or one number (default: the three smallest, such as 0..2)",
      once("--traitors", asTyped),
    )
    .option(
      "--param <NAME=VALUE>",
      "set another parameter; may be repeated. A range (prepare=1..3) or a list " +
        "(share=10,25) makes it a grid axis instead of traitors; a single axis gives one row",
      assigned,
    )
    .option("--bug <B>", "enable this bug in the model", once("--bug", asTyped));
  addLimits(command)
    .option(...jobs(""))
    .option(...workers)
    .addOption(coordinatorOption("hand the cells"));
  addPage(command, "bounds")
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
