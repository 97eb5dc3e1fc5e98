/** The command-line options of `merge`. */
import type { Command } from "commander";
import { addReporter, type ReporterFlags } from "../options/reporter-flags.ts";
import { exampleText } from "../options/shared.ts";

const note = `
The files must be either all shards of one run, in any order, or runs without --shard. The exit
status is the same as for an unsharded check --all.
`;

export const addMerge = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("merge")
    .description("combine JSON reports of check --all, such as the shards of a CI run")
    .argument("<FILE...>", "reports from check --all with --json or --output-file");
  addReporter(command)
    .option("--force", "let --output-file replace a file")
    .option("--json", "short for --reporter json")
    .addHelpText("after", exampleText("strategos merge shards/*.json --reporter markdown", note))
    .action(async (files: readonly string[], flags: ReporterFlags) => {
      const { runMerge } = await import("../actions/merge.ts");
      done(await runMerge(files, flags));
    });
};
