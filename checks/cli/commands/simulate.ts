/** The command-line options of `simulate`. */
import type { Command } from "commander";
import { addParameters, addTrace, scenarioOption, wholeOnce, modelHelp } from "../input/options.ts";
import type { SimulateFlags } from "../actions/simulate.ts";
import { asTyped, collected, once, seconds } from "../input/values.ts";

const note = `
A counterexample is shrunk until no action can be removed. Finding none proves little, since only a
random sample of schedules is run. In synchronous models, turns and traitors' lies are chosen at
random. Liveness properties are checked only in quiescent states, not on cycles; the report names
every property that was not checked.

Exit status: 0 if the result is the expected one (no violation, or the violation that the scenario
or bug declares); 1 if it is not, or if no property could be checked; 3 on a timeout.
`;

export const addSimulate = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("simulate")
    .description("run random schedules on a model that is too large to explore")
    .argument("<MODEL>", modelHelp)
    .option(...scenarioOption)
    .option("--bug <B>", "enable this bug in the model", once("--bug", asTyped))
    .option("--property <P>", "check only this property; may be repeated", collected);
  addTrace(addParameters(command))
    .option("--runs <N>", "number of schedules (default: 1,000)", wholeOnce("--runs", 1))
    .option("--seed <S>", "seed for the random schedules (default: 1)", wholeOnce("--seed", 0))
    .option("--steps <K>", "maximum steps per schedule (default: 200)", wholeOnce("--steps", 1))
    .option("--timeout <SECONDS>", "stop after this time", once("--timeout", seconds("--timeout")))
    .option("--json", "print the result as JSON")
    .addHelpText("after", `${note}\nExample:\n  $ strategos simulate three-phase-commit --seed 7\n`)
    .action(async (model: string, flags: SimulateFlags) => {
      const { runSimulate } = await import("../actions/simulate.ts");
      done(await runSimulate(model, flags));
    });
};
