/** Declares `cluster`, `serve` and `node`, the commands that run a protocol as real processes. */
import { RUN_ACCEPTS } from "../../results/run-caveats.ts";
import {
  type DeclaredCommand,
  flag,
  withHelpNote,
  option,
  repeatableOption,
  textOption,
  underHeading,
} from "../options/declaration.ts";
import * as shared from "../options/shared.ts";
import { asItem, processFaults, wholeNumber } from "../options/values.ts";

/**
 * The default load of `cluster --chaos`, which is higher than that of `test`. With more clients,
 * the cluster stays busy while some clients wait for a response. With more writes per key, a key is
 * still in use when a delayed write arrives.
 */
export const CHAOS_LOAD = { rate: 200, concurrency: "5n", maxWritesPerKey: 100 } as const;

const cluster = {
  description: "run a protocol as a cluster of processes, on TCP and disks, with an HTTP API",
  operands: {
    "<PROTOCOL>":
      "raft, multi-paxos, zab, pbft, presumed-abort, or the path of a module that exports a protocol",
  },
  options: {
    ...underHeading("The cluster:", {
      nodes: shared.nodes(wholeNumber(1), "(default: 3; pbft: 4)"),
      spares: option(
        "--spares <N>",
        "further nodes, which join when the membership is changed (default: 0)",
        wholeNumber(0),
      ),
      data: textOption(
        "--data <DIR>",
        "keep the data in DIR, and continue with it at the next start (default: a temporary folder)",
      ),
      replace: textOption(
        "--replace <NODE>",
        "raft: put a new node in the place of one in --data, such as n1, whose files are damaged or lost",
      ),
      port: withHelpNote(
        shared.port,
        ", for the first node's HTTP; 0 for any free (default: 8100)",
      ),
      init: textOption(
        "--init <ADDRESSES>",
        "start nothing, but write a folder in --data for each of these machines, such as db1,db2,db3:9000",
      ),
      trace: withHelpNote(shared.trace, "; --chaos always writes them"),
      chaos: option<number | true>(
        "--chaos [SEED]",
        "run a workload under faults, and check its history; SEED is short for --seed",
        wholeNumber(0),
      ),
    }),
    ...shared.faultRunOptions(
      shared.faults("cluster", processFaults("cluster"), " (default: all that apply)"),
      CHAOS_LOAD,
    ),
    ...underHeading("The run:", { accepts: shared.acceptedCaveats(RUN_ACCEPTS) }),
    ...shared.runOutput,
  },
  note: `
It runs until Ctrl-C. With presumed-abort it serves transfers between two banks, and with the other
protocols a key-value store (see docs/learn/clusters.md). The options of a run, --out and JUnit need
--chaos; without it, JSON is a line for each event.

Exit status of --chaos: 0 if nothing was found, 1 for a violation, a vacuous run or a cluster that
does not recover, 2 if a node exits by itself, 3 if the run or its check did not finish, or left
a caveat open.
`,
  examples: ["cluster raft --nodes 3", "cluster raft --chaos --fault crash,power-loss"],
} satisfies DeclaredCommand;

const serve = {
  description: "run one node of a cluster from its folder",
  operands: { "<FOLDER>": "a node's folder, as `cluster --init` or `cluster --data` wrote it" },
  options: {
    listen: textOption(
      "--listen <ADDRESS>",
      "listen there, such as on 0.0.0.0; HTTP has no authentication (default: HTTP on 127.0.0.1, peers on the node's address)",
    ),
    allowHost: repeatableOption(
      "--allow-host <NAME>",
      "a further name by which HTTP clients may address the node",
      asItem,
    ),
    module: textOption("--module <FILE>", "the module of a protocol of your own"),
    trace: shared.trace,
  },
  note: `
It logs JSON lines to standard error, and runs until Ctrl-C or SIGTERM
(see docs/learn/operating-clusters.md).

Exit status: 0 after a graceful stop, 2 if the node cannot start or cannot go on.
`,
  examples: ["serve data/n0"],
} satisfies DeclaredCommand;

const node = {
  description: "run one node of a replicated key-value store that speaks Maelstrom's protocol",
  operands: { "<PROTOCOL>": "raft, multi-paxos, or the path of a module with a replicated log" },
  options: {
    trace: flag("--trace", "print a trace to standard error, for strategos test --model"),
  },
  note: `
It reads and prints Maelstrom's messages for the workload lin-kv, and keeps its log in the current
folder, so that it survives crashes (see docs/learn/clusters.md).
`,
  examples: ["test --bin strategos node raft --fault partition,crash"],
} satisfies DeclaredCommand;

export const runningCommands = { cluster, serve, node };
