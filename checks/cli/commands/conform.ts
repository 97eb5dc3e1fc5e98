/** The command-line options of `conform`. */
import type { Command } from "commander";
import type { ConformFlags } from "../actions/conform.ts";
import { addParameters, exampleText, maxMemory, modelHelp, wholeOnce } from "../options/shared.ts";
import { asTyped, once, seconds } from "../options/values.ts";

const note = `
Limits apply to each scenario separately.

Exit status: 0 if the implementation conforms to its model, 1 if it differs, 3 if a limit stopped
the comparison.
`;

export const addConform = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("conform")
    .description("check that an implementation behaves like its model")
    .argument("<MODEL>", modelHelp)
    .option(
      "--impl <PATH>",
      "a module that exports an adapter for your implementation (default: the bundled one)",
      once("--impl", asTyped),
    )
    .option(
      "--scenario <S>",
      "compare only this scenario (default: all)",
      once("--scenario", asTyped),
    )
    .option("--nightly", "include the slow scenarios marked nightly, unless they set reduce");
  addParameters(command)
    .option("--runs <N>", "compare N random runs instead of all states", wholeOnce("--runs", 1))
    .option("--seed <S>", "seed for the random runs (default: 1)", wholeOnce("--seed", 0))
    .option(
      "--steps <K>",
      "maximum steps per random run (default: 500; 100 for synchronous models)",
      wholeOnce("--steps", 1),
    )
    .option("--max-states <K>", "stop after K distinct states", wholeOnce("--max-states", 1))
    .option(...maxMemory)
    .option("--timeout <SECONDS>", "stop after this time", once("--timeout", seconds("--timeout")))
    .option("--json", "print the result as JSON")
    .addHelpText("after", exampleText("strategos conform two-phase-commit", note))
    .action(async (model: string, flags: ConformFlags) => {
      const { runConform } = await import("../actions/conform.ts");
      done(await runConform(model, flags));
    });
};
