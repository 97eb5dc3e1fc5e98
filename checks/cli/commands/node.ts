/** The command-line options of `node`. */
import type { Command } from "commander";
import { exampleText } from "../options/shared.ts";

const note = `
It reads and prints Maelstrom's messages for the workload lin-kv, and keeps its log in the current
folder, so that it survives crashes (see docs/CLUSTERS.md).
`;

export const addNode = (program: Command, done: (status: number) => void): void => {
  program
    .command("node")
    .description("run one node of a replicated key-value store that speaks Maelstrom's protocol")
    .argument("<PROTOCOL>", "raft, multi-paxos, or the path of a module with a replicated log")
    .option("--trace", "print a trace to standard error, for strategos test --model")
    .addHelpText(
      "after",
      exampleText("strategos test --bin strategos node raft --nemesis partition,crash", note),
    )
    .action(async (name: string, { trace = false }: { readonly trace?: boolean }) => {
      const { runNode } = await import("../actions/node.ts");
      done(await runNode(name, trace));
    });
};
