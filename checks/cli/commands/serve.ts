/** The command-line options of `serve`. */
import type { Command } from "commander";
import type { ServeFlags } from "../actions/serve.ts";
import { text } from "../options/run-options.ts";
import { exampleText } from "../options/shared.ts";
import { collected } from "../options/values.ts";

const note = `
It logs JSON lines to standard error, and runs until Ctrl-C or SIGTERM (see docs/CLUSTERS.md).

Exit status: 0 after a graceful stop, 2 if the node cannot start or cannot go on.
`;

export const addServe = (program: Command, done: (status: number) => void): void => {
  program
    .command("serve")
    .description("run one node of a cluster from its folder")
    .argument("<FOLDER>", "a node's folder, as `cluster --init` or `cluster --data` wrote it")
    .option(
      "--listen <ADDRESS>",
      "listen there, such as on 0.0.0.0; HTTP has no authentication (default: HTTP on 127.0.0.1, peers on the node's address)",
      text("--listen"),
    )
    .option(
      "--allow-host <NAME>",
      "a further name by which HTTP clients may address the node; may be repeated",
      collected,
    )
    .option("--module <FILE>", "the module of a protocol of your own", text("--module"))
    .option(
      "--trace <DIR>",
      "append the node's trace to a file in DIR, for `validate`",
      text("--trace"),
    )
    .addHelpText("after", exampleText("strategos serve data/n0", note))
    .action(async (folder: string, flags: ServeFlags) => {
      const { runServe } = await import("../actions/serve.ts");
      done(await runServe(folder, flags));
    });
};
