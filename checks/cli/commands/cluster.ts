/** The command-line options of `cluster`. */
import type { Command } from "commander";
import { faultNames } from "../../results/faults.ts";
import type { ClusterFlags } from "../actions/cluster.ts";
import { CHAOS_LOAD, listed, RUN, text } from "../options/run-options.ts";
import { exampleText, wholeOnce } from "../options/shared.ts";

const note = `
It runs until Ctrl-C. With presumed-abort it serves transfers between two banks, and with the other
protocols a key-value store (see docs/CLUSTERS.md).

Exit status of --chaos: 0 if nothing was found, 1 for a violation, a vacuous run or a cluster that
does not recover, 2 if a node exits by itself, 3 if the run or its check did not finish.
`;

export const addCluster = (program: Command, done: (status: number) => void): void => {
  program
    .command("cluster")
    .description("run a protocol as a cluster of processes, on TCP and disks, with an HTTP API")
    .argument(
      "<PROTOCOL>",
      "raft, multi-paxos, zab, pbft, presumed-abort, or the path of a module that exports a protocol",
    )
    .optionsGroup("The cluster:")
    .option("--nodes <N>", "the number of nodes (default: 3; pbft: 4)", wholeOnce("--nodes", 1))
    .option(
      "--spares <N>",
      "further nodes, which join when the membership is changed (default: 0)",
      wholeOnce("--spares", 0),
    )
    .option(
      "--data <DIR>",
      "keep the data in DIR, and continue with it at the next start (default: a temporary folder)",
      text("--data"),
    )
    .option(
      "--replace <NODE>",
      "raft: put a new node in the place of one in --data, such as n1, whose files are damaged or lost",
      text("--replace"),
    )
    .option(
      "--port <N>",
      "the first node's HTTP port; 0 for any that are free (default: 8100)",
      wholeOnce("--port", 0),
    )
    .option(
      "--init <ADDRESSES>",
      "start nothing, but write a folder in --data for each of these machines, such as db1,db2,db3:9000",
      text("--init"),
    )
    .option(
      "--trace <DIR>",
      "write each node's trace to a file in DIR, for `validate`; --chaos always writes them",
      text("--trace"),
    )
    .option("--json", "print JSON: a line for each event, or the report of --chaos")
    .option(...RUN.logStderr)
    .optionsGroup("A test under faults:")
    .option(
      "--chaos <SEED>",
      "run a workload under the faults of this seed, and check its history",
      wholeOnce("--chaos", 0),
    )
    .option(
      "--nemesis <FAULTS>",
      `any of ${faultNames("cluster").join(", ")}, separated by commas (default: all that apply)`,
      listed,
    )
    .option(...RUN.nemesisInterval)
    .option(...RUN.timeLimit)
    .option(...RUN.rate(CHAOS_LOAD.rate))
    .option(...RUN.concurrency(CHAOS_LOAD.concurrency))
    .option(...RUN.keyCount)
    .option(...RUN.maxWritesPerKey)
    .option(...RUN.recovery)
    .option(...RUN.availability)
    .option(...RUN.checkTimeout)
    .option(...RUN.testCount)
    .option(
      "--out <DIR>",
      "the folder for the page, history, logs, traces and data (default: a new one in .strategos)",
      text("--out"),
    )
    .option(...RUN.force)
    .option(...RUN.reporter)
    .addHelpText("after", exampleText("strategos cluster raft --nodes 3", note))
    .action(async (protocol: string, flags: ClusterFlags) => {
      const { runCluster } = await import("../actions/cluster.ts");
      done(await runCluster(protocol, flags));
    });
};
