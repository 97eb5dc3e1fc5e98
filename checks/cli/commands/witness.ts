/** The command-line options of `witness`. */
import type { Command } from "commander";
import type { WitnessFlags } from "../actions/witness.ts";
import {
  addLimits,
  addParameters,
  exampleText,
  modelHelp,
  scenarioOption,
} from "../options/shared.ts";
import { asTyped, once } from "../options/values.ts";

const note = `
Exit status: 0 if a trace is found, 1 if none exists within the bounds, 3 if a limit stopped the
search.
`;

export const addWitness = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("witness")
    .description('find a shortest trace that satisfies a "sometimes" property')
    .argument("<MODEL>", modelHelp)
    .argument("<PROPERTY>", 'a "sometimes" property of the model')
    .option(...scenarioOption)
    .option("--bug <B>", "enable this bug in the model", once("--bug", asTyped));
  addLimits(addParameters(command))
    .option(
      "--out <DIR>",
      "write the trace to DIR: trace.html and .json, .itf.json, .mmd, .shiviz.log",
      once("--out", asTyped),
    )
    .option("--force", "let --out replace files")
    .option("--json", "print the result as JSON")
    .addHelpText("after", exampleText("strategos witness two-phase-commit commits", note))
    .action(async (model: string, property: string, flags: WitnessFlags) => {
      const { runWitness } = await import("../actions/witness.ts");
      done(await runWitness(model, property, flags));
    });
};
