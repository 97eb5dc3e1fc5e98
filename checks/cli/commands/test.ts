/** The command-line options of `test`. Those that `maelstrom test` has too mean the same. */
import type { Command } from "commander";
import { UsageError } from "../../base/errors.ts";
import { FAULT_NAMES, LATENCY_DISTS } from "../../harness/maelstrom/fault-names.ts";
import { TOPOLOGY_NAMES, WORKLOAD_NAMES } from "../../harness/maelstrom/names.ts";
import type { TestFlags } from "../actions/test.ts";
import { exampleText, wholeOnce } from "../input/options.ts";
import { asTyped, atLeastZero, once, oneOf, seconds } from "../input/values.ts";

const note = `
The program is a node: it reads and prints Maelstrom's messages as JSON lines, and logs to standard
error (see docs/TESTING-PROGRAMS.md). Put arguments that begin with a dash after --.

Exit status: 0 if nothing was found, 1 for a violation or a vacuous run, 2 if the program cannot
start or breaks the protocol, 3 if the run or its check did not finish.
`;

const text = (option: string) => once(option, asTyped);
const choice = <T extends string>(option: string, choices: readonly T[]) =>
  once(option, (typed) => oneOf(option, choices)(typed.toLowerCase()));

/** Collects names from comma-separated lists, of an option that can be repeated. */
const listed = (typed: string, before: readonly string[] = []): readonly string[] => [
  ...new Set([...before, ...typed.split(",").map((name) => name.trim().toLowerCase())]),
];

const fraction = (typed: string): number => {
  const value = typed === "total" ? 1 : /^\d*\.?\d+$/.test(typed) ? Number(typed) : Infinity;
  if (value <= 1) return value;
  throw new UsageError(`--availability: expected total or a number from 0 to 1, actual ${typed}`);
};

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
    .option(
      "--time-limit <SECONDS>",
      "how long clients make calls (default: 60)",
      once("--time-limit", seconds("--time-limit")),
    )
    .option(
      "--rate <N>",
      "calls a second, of all clients together (default: 50)",
      once("--rate", atLeastZero("--rate")),
    )
    .option(
      "--concurrency <N>",
      "the number of clients; 3n means three for each node (default: 2n)",
      text("--concurrency"),
    )
    .option(
      "--topology <NAME>",
      `for broadcast: ${TOPOLOGY_NAMES.join(", ")} (default: grid)`,
      choice("--topology", TOPOLOGY_NAMES),
    )
    .option("--key-count <N>", "the number of keys in use at a time", wholeOnce("--key-count", 1))
    .option(
      "--max-txn-length <N>",
      "the most steps of a transaction (default: 4)",
      wholeOnce("--max-txn-length", 1),
    )
    .option(
      "--max-writes-per-key <N>",
      "the writes after which a key is retired",
      wholeOnce("--max-writes-per-key", 1),
    )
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
    .option("--nemesis <FAULTS>", `any of ${FAULT_NAMES.join(", ")}, separated by commas`, listed)
    .option(
      "--nemesis-interval <SECONDS>",
      "the mean length of a fault, and of the calm before it (default: up to 10, so that each occurs)",
      once("--nemesis-interval", seconds("--nemesis-interval")),
    )
    .option("--seed <N>", "repeats the faults of a run (default: random)", wholeOnce("--seed", 0))
    .option(
      "--recovery <SECONDS>",
      "the time to recover after the last fault, for the final reads (default: 10)",
      once("--recovery", atLeastZero("--recovery")),
    )
    .optionsGroup("The check:")
    .option(
      "--consistency-models <LEVELS>",
      "for transactions: isolation levels, separated by commas (default: strict-serializable)",
      listed,
    )
    .option(
      "--availability <FRACTION>",
      "the fraction of calls that must succeed, or total",
      once("--availability", fraction),
    )
    .option(
      "--check-timeout <SECONDS>",
      "time limit for checking the history (default: 60)",
      once("--check-timeout", seconds("--check-timeout")),
    )
    .option(
      "--test-count <N>",
      "run up to N times, with consecutive seeds, until a run does not pass",
      wholeOnce("--test-count", 1),
    )
    .optionsGroup("Output:")
    .option(
      "--out <DIR>",
      "the folder for the page, history, messages and logs (default: a new one in .strategos)",
      text("--out"),
    )
    .option("--force", "let --out replace an earlier run")
    .option(
      "--reporter <R>",
      "print text, json or junit; the folder has the last two anyway (default: text)",
      choice("--reporter", ["text", "json", "junit"]),
    )
    .option("--json", "short for --reporter json")
    .option("--log-stderr", "show the nodes' logs while they run")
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
