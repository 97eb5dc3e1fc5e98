/** The command-line options of `simulate`. */
import type { Command } from "commander";
import { addParameters, addTrace, scenarioOption, wholeOnce, modelHelp } from "../input/options.ts";
import type { SimulateFlags } from "../actions/simulate.ts";
import { asTyped, collected, once, seconds } from "../input/values.ts";

const note = `
By default the schedules are guided: most continue from a rare state that an earlier one reached,
which finds deep bugs. They run on all cores, and the result depends on the seed alone. Liveness
properties are checked where a run ends or closes a fair cycle. With --seed, --runs or --steps but
without --guided, each schedule starts afresh, and no cycle is checked.

A counterexample is shrunk until no action can be removed. Finding none proves little, since only a
random sample of schedules is run. The report names every property that was not checked.

Exit status: 0 if the result is the expected one (no violation, or the violation that the scenario
or bug declares); 1 if it is not, or if no property could be checked; 3 if time or memory ran out.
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
    .option("--guided", "guide the schedules (default: unless --runs, --seed or --steps is given)")
    .option(
      "--runs <N>",
      "number of schedules (default: 100,000 guided, else 1,000)",
      wholeOnce("--runs", 1),
    )
    .option("--seed <S>", "seed for the random schedules (default: 1)", wholeOnce("--seed", 0))
    .option(
      "--steps <K>",
      "maximum steps per schedule (default: 1,000 guided, else 200)",
      wholeOnce("--steps", 1),
    )
    .option("--timeout <SECONDS>", "stop after this time", once("--timeout", seconds("--timeout")))
    .option(
      "--max-memory <MiB>",
      "stop at this much memory (default if guided: three quarters of free memory)",
      wholeOnce("--max-memory", 1),
    )
    .option(
      "--jobs <N>",
      "run guided schedules in N processes (default: the number of cores)",
      wholeOnce("--jobs", 1),
    )
    .option("--json", "print the result as JSON")
    .addHelpText(
      "after",
      `${note}\nExample:\n  $ strategos simulate raft --bug figure-8 --guided --seed 7\n`,
    )
    .action(async (model: string, flags: SimulateFlags) => {
      const { runSimulate } = await import("../actions/simulate.ts");
      done(await runSimulate(model, flags));
    });
};
