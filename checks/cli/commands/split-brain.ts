/** The command-line options of `split-brain`. */
import type { Command } from "commander";
import type { ComparisonFlags } from "../actions/compare.ts";
import { addPage, exampleText } from "../options/shared.ts";

const note = `
The network is partitioned in two before the election starts, and never heals. "two" means that each
side elects its own leader: a split brain. With one MODEL, a shortest run is shown for each
partition. The catalogue's protocols are limited to two elections, if they can repeat them.

A file exports, beside its model, which nodes lead (docs/SPLIT-BRAIN.md):
  export const election = { leads: { server: (node) => node.phase === "leader" } };
`;

export const addSplitBrain = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("split-brain")
    .description("check which leader elections allow two leaders in a network partition")
    .argument("[MODEL...]", "elections of the catalogue, or files (default: all of the catalogue)");
  addPage(command, "split-brain")
    .option("--json", "print the result as JSON")
    .addHelpText("after", exampleText("strategos split-brain raft", note))
    .action(async (models: readonly string[], flags: ComparisonFlags) => {
      const { runSplitBrain } = await import("../actions/compare.ts");
      done(await runSplitBrain(models, flags));
    });
};
