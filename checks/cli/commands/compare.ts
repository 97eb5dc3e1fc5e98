/** The command-line options of `compare`. */
import type { Command } from "commander";
import type { ComparisonFlags } from "../actions/compare.ts";
import { addPage, exampleText } from "../options/shared.ts";

const note = `
Each protocol runs on three servers, or four if it tolerates Byzantine faults. After each step of a
shortest run to a decision, some servers crash permanently, or one is partitioned from the others.
With one MODEL, it shows that run, which servers can still decide after each step, and how a
partition or Byzantine servers break agreement. Comparing all protocols takes about 20 seconds.

A file exports, beside its model, the decisions of each node so far (docs/COMPARISON.md):
  export const agreement = { decided: { server: (node) => node.applied } };

"compare cap-register" shows CAP and BASE side by side: one register in two configurations.
`;

export const addCompare = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("compare")
    .description("compare agreement protocols by message cost and fault tolerance")
    .argument("[MODEL...]", "protocols of the catalogue, or files (default: all of the catalogue)");
  addPage(command, "compare")
    .option("--json", "print the result as JSON")
    .addHelpText("after", exampleText("strategos compare raft", note))
    .action(async (models: readonly string[], flags: ComparisonFlags) => {
      const { runCompare } = await import("../actions/compare.ts");
      done(await runCompare(models, flags));
    });
};
