/** The command-line options of `split-brain`. */
import type { Command } from "commander";
import { exampleText } from "../input/options.ts";

const note = `
The network is partitioned in two before the election starts, and never heals. "two" means that each
side elects its own leader: a split brain. With MODEL, a shortest run is shown for each partition.
Protocols that can repeat elections indefinitely are limited to two elections.
`;

export const addSplitBrain = (program: Command, done: (status: number) => void): void => {
  program
    .command("split-brain")
    .description("check which leader elections allow two leaders in a network partition")
    .argument("[MODEL]", "show details for this election protocol only")
    .option("--json", "print the result as JSON")
    .addHelpText("after", exampleText("strategos split-brain raft", note))
    .action(async (model: string | undefined, flags: { json?: true }) => {
      const { runSplitBrain } = await import("../actions/split-brain.ts");
      done(await runSplitBrain(model, flags));
    });
};
