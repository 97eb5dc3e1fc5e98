/** Validates the flags of `test` and `cluster --chaos`, and turns them into harness options. */
import { UsageError } from "../../base/errors.ts";
import { nodeName } from "../../harness/maelstrom/names.ts";
import type { ProgramOptions } from "../../harness/maelstrom/test-program.ts";
import { randomSeed } from "../../harness/run/run-workload.ts";
import { quote } from "../../model/schema/print.ts";
import { findFault } from "../../results/faults.ts";
import { parseLevel, LEVELS } from "../../results/levels.ts";
import type { Flags } from "../commands/all.ts";
import { randomOptionsFromFlags } from "./given.ts";
import { badValue } from "./values.ts";

/** The flags of either command that runs real processes under faults. */
export type RunFlags = Flags<"test"> | Flags<"cluster">;

/** Upper limits of options. Larger values would exhaust the machine's processes or memory. */
const MAX = { nodes: 200, clients: 10_000, keys: 10_000, steps: 1000, seconds: 86_400 };

/**
 * Turns the flags of `strategos test` into the options of `testProgram`.
 * @param args the arguments for the tested program.
 * @throws UsageError if `--bin` is missing, or a flag is invalid.
 */
export const programOptions = (args: readonly string[], flags: Flags<"test">) => {
  const { bin, workload = "lin-kv", seed = randomSeed() } = flags;
  if (bin === undefined || bin === "")
    throw new UsageError("name the program to test, as in --bin ./my-node");
  if (flags.consistency !== undefined && !workload.startsWith("txn-"))
    throw new UsageError(`--consistency is for workloads of transactions, not ${workload}`);
  // This call only checks the range of the seed.
  randomOptionsFromFlags({ seed });

  const names = nodeNamesOf(flags);
  return {
    program: [bin, ...args],
    workload,
    nodeCount: names.length,
    names,
    ...runOptions(flags, names.length),
    topology: flags.topology,
    maxTxnLength: atMost("--max-txn-length", flags.maxTxnLength, MAX.steps),
    latency: atMost("--latency", flags.latency, MAX.seconds * 1000),
    latencyDist: flags.latencyDist,
    faults: flags.fault,
    seed,
    levels: flags.consistency?.map(parseLevel),
  } satisfies Omit<ProgramOptions, "folder">;
};

/**
 * Picks the harness options that `test` and `cluster --chaos` share, and fills in defaults.
 * @throws UsageError if a value is malformed or too large.
 */
export const runOptions = (flags: RunFlags, nodeCount: number) => ({
  seconds: atMost("--time-limit", flags.timeLimit ?? 60, MAX.seconds),
  rate: flags.rate ?? 50,
  concurrency: concurrencyOf(flags.concurrency ?? "2n", nodeCount),
  keyCount: atMost("--key-count", flags.keyCount, MAX.keys),
  maxWritesPerKey: flags.maxWritesPerKey,
  interval: flags.nemesisInterval,
  recovery: atMost("--recovery", flags.recovery, MAX.seconds),
  availability: flags.availability,
  checkSeconds: flags.checkTimeout,
  accepts: flags.accepts,
});

/**
 * Rejects arguments for the tested program that look like faults or isolation levels. In
 * `--fault crash partition`, with a space in place of a comma, "partition" would be passed to the
 * program, and partitions would silently go untested.
 */
export const refuseStrayNames = (args: readonly string[], flags: Flags<"test">): void => {
  const levels: readonly string[] = flags.consistency === undefined ? [] : LEVELS;
  const listOptions: readonly (readonly [string, (name: string) => boolean])[] = [
    [
      "--fault",
      (name) => [name, name.toLowerCase()].some((spelling) => findFault(spelling, "harness")),
    ],
    ["--consistency", (name) => levels.includes(name.toLowerCase())],
  ];

  for (const [option, isName] of listOptions) {
    const stray = args.find((arg) => arg.split(",").some(isName));
    if (stray !== undefined)
      throw new UsageError(
        `${quote(stray)} would go to the program: list it in ${option}, with commas and no spaces, or put it after --`,
      );
  }
};

/**
 * Returns a warning for each flag that has no effect in this test, such as `--topology` outside the
 * broadcast workload. These are not errors, so that command lines written for Maelstrom work.
 */
export const unusedFlagWarnings = (flags: Flags<"test">): readonly string[] => {
  const { workload = "lin-kv", latency = 0, fault } = flags;
  const isTxn = workload.startsWith("txn-");
  const hasKeys = isTxn || workload === "lin-kv" || workload === "kafka";
  const inWorkload = `in the workload ${workload}`;
  const uses = [
    ["--nodes", flags.nodes, flags.nodeCount === undefined, "with --node-count"],
    ["--topology", flags.topology, workload === "broadcast", inWorkload],
    ["--key-count", flags.keyCount, hasKeys, inWorkload],
    ["--max-writes-per-key", flags.maxWritesPerKey, hasKeys, inWorkload],
    ["--max-txn-length", flags.maxTxnLength, isTxn, inWorkload],
    ["--latency-dist", flags.latencyDist, latency > 0, "without --latency"],
    ["--nemesis-interval", flags.nemesisInterval, fault !== undefined, "without --fault"],
  ] as const;

  return uses.flatMap(([flag, value, isUsed, when]) =>
    value === undefined || isUsed ? [] : [`${flag} has no effect ${when}`],
  );
};

export const atMost = <T extends number | undefined>(option: string, value: T, max: number): T => {
  if (value === undefined || value <= max) return value;
  throw new UsageError(`${option}: expected at most ${max}, actual ${value}`);
};

/**
 * The names of the nodes to start. `--nodes` gives their number or a list of names. As in
 * Maelstrom, `--node-count` overrides `--nodes`.
 */
const nodeNamesOf = ({ nodeCount, nodes = "5" }: Flags<"test">): readonly string[] => {
  if (nodeCount !== undefined || /^[1-9]\d*$/.test(nodes)) {
    const length = atMost("--nodes", nodeCount ?? Number(nodes), MAX.nodes);
    return Array.from({ length }, (_, node) => nodeName(node));
  }

  const names = nodes.split(",").map((name) => name.trim());
  if (names.some((name) => !/^n[a-z\d-]{0,30}$/.test(name)) || new Set(names).size < names.length)
    throw new UsageError(
      `--nodes: expected distinct names that begin with n, such as n1,n2; actual ${quote(nodes)}`,
    );
  atMost("--nodes", names.length, MAX.nodes);
  return names;
};

const concurrencyOf = (text: string, nodes: number): number => {
  const [, count, perNode] = /^([1-9]\d{0,8})(n?)$/i.exec(text) ?? [];
  if (count === undefined)
    throw badValue("--concurrency", "a number of clients, such as 10 or 2n", text);
  return atMost("--concurrency", Number(count) * (perNode === "" ? 1 : nodes), MAX.clients);
};
