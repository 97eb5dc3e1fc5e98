/** The command-line options of `test`. Those that `maelstrom test` has too mean the same. */
import type { Command } from "commander";
import { faultNames } from "../../results/faults.ts";
import { LATENCY_DISTS, TOPOLOGY_NAMES, WORKLOAD_NAMES } from "../../harness/maelstrom/names.ts";
import type { TestFlags } from "../actions/test.ts";
import { choice, listed, RUN, text } from "../options/run-options.ts";
import { exampleText, paramOption, scenarioOption, wholeOnce } from "../options/shared.ts";
import { atLeastZero, once } from "../options/values.ts";
import { mappingOption, unloggedOption } from "./validate.ts";

const note = `
The program is a node: it reads and prints Maelstrom's messages as JSON lines, and logs to standard
error (see docs/HARNESS.md). Put arguments that begin with a dash after --.

Exit status: 0 if nothing was found, 1 for a violation or a vacuous run, 2 if the program cannot
start or breaks the protocol, 3 if the run or its check did not finish.
`;

export const addTest = (program: Command, done: (status: number) => void): void => {
  program
    .command("test")
    .description("run a program in any language under faults, and check what its clients saw")
    .argument("[ARGS...]", "arguments for the program")
    .optionsGroup("The program:")
    .option("--bin <FILE>", "the program that runs one node", text("--bin"))
    .option("--node-count <N>", "the number of nodes (default: 5)", wholeOnce("--node-count", 1))
    .option("--nodes <NAMES>", "their names, such as n1,n2 (default: n0, n1, ...)", text("--nodes"))
    .optionsGroup("The workload:")
    .option(
      "-w, --workload <NAME>",
      `${WORKLOAD_NAMES.join(", ")} (default: lin-kv)`,
      choice("--workload", WORKLOAD_NAMES),
    )
    .option(...RUN.timeLimit)
    .option(...RUN.rate(50))
    .option(...RUN.concurrency("2n"))
    .option(
      "--topology <NAME>",
      `for broadcast: ${TOPOLOGY_NAMES.join(", ")} (default: grid)`,
      choice("--topology", TOPOLOGY_NAMES),
    )
    .option(...RUN.keyCount)
    .option(
      "--max-txn-length <N>",
      "the most steps of a transaction (default: 4)",
      wholeOnce("--max-txn-length", 1),
    )
    .option(...RUN.maxWritesPerKey)
    .optionsGroup("The network and its faults:")
    .option(
      "--latency <MS>",
      "the mean delay of a message between servers (default: 0)",
      once("--latency", atLeastZero("--latency")),
    )
    .option(
      "--latency-dist <NAME>",
      `${LATENCY_DISTS.join(", ")} (default: constant)`,
      choice("--latency-dist", LATENCY_DISTS),
    )
    .option(
      "--nemesis <FAULTS>",
      `any of ${faultNames("harness").join(", ")}, separated by commas`,
      listed,
    )
    .option(...RUN.nemesisInterval)
    .option("--seed <N>", "repeats the faults of a run (default: random)", wholeOnce("--seed", 0))
    .option(...RUN.recovery)
    .optionsGroup("The check:")
    .option(
      "--consistency-models <LEVELS>",
      "for transactions: isolation levels, separated by commas (default: strict-serializable)",
      listed,
    )
    .option(...RUN.availability)
    .option(...RUN.checkTimeout)
    .option(...RUN.testCount)
    .optionsGroup("The logs:")
    .option(
      "--model <MODEL>",
      "a model that must explain what the nodes print to standard error, as in validate",
      text("--model"),
    )
    .option(...mappingOption)
    .option(...scenarioOption)
    .option(...paramOption)
    .option(...unloggedOption)
    .optionsGroup("Output:")
    .option(
      "--out <DIR>",
      "the folder for the page, history, messages and logs (default: a new one in .strategos)",
      text("--out"),
    )
    .option(...RUN.force)
    .option(...RUN.reporter)
    .option("--json", "short for --reporter json")
    .option(...RUN.logStderr)
    .option("--log-net-send", "show every message, lost ones included")
    .option("--log-net-recv", "show every message that is delivered")
    .addHelpText(
      "after",
      exampleText(
        "strategos test -w lin-kv --bin ./my-node --node-count 5 --time-limit 20 --nemesis partition",
        note,
      ),
    )
    .action(async (args: readonly string[], flags: TestFlags) => {
      const { runTest } = await import("../actions/test.ts");
      const dashes = program.args.indexOf("--");
      const literal = dashes < 0 ? 0 : program.args.length - dashes - 1;
      done(await runTest(args, flags, args.slice(0, args.length - literal)));
    });
};
