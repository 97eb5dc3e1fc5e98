/** The command-line options of `compare`. */
import type { Command } from "commander";
import { exampleText } from "../input/options.ts";

const note = `
Each protocol runs on three servers, or four if it tolerates Byzantine faults. After each step of a
shortest run to a decision, some servers crash permanently, or one is partitioned from the others.
With MODEL, it shows that run, which servers can still decide after each step, and how a partition
or Byzantine servers break agreement, if they can. Comparing all protocols takes about 20 seconds.

"compare cap-register" shows CAP and BASE side by side: one register in two configurations.
`;

export const addCompare = (program: Command, done: (status: number) => void): void => {
  program
    .command("compare")
    .description("compare agreement protocols by message cost and fault tolerance")
    .argument("[MODEL]", "show details for this protocol only")
    .option("--json", "print the result as JSON")
    .addHelpText("after", exampleText("strategos compare raft", note))
    .action(async (model: string | undefined, flags: { json?: true }) => {
      const { runCompare } = await import("../actions/compare.ts");
      done(await runCompare(model, flags));
    });
};
