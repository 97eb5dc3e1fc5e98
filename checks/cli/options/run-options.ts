/** The options of a run under faults, which `test` and `cluster --chaos` share. */
import { UsageError } from "../../base/errors.ts";
import { wholeOnce } from "./shared.ts";
import { asTyped, atLeastZero, once, oneOf, seconds } from "./values.ts";

export const text = (option: string) => once(option, asTyped);
export const choice = <T extends string>(option: string, choices: readonly T[]) =>
  once(option, (typed) => oneOf(option, choices)(typed.toLowerCase()));

/** Collects names from comma-separated lists, of an option that can be repeated. */
export const listed = (typed: string, before: readonly string[] = []): readonly string[] => [
  ...new Set([...before, ...typed.split(",").map((name) => name.trim().toLowerCase())]),
];

const fraction = (typed: string): number => {
  const value = typed === "total" ? 1 : /^\d*\.?\d+$/.test(typed) ? Number(typed) : Infinity;
  if (value <= 1) return value;
  throw new UsageError(`--availability: expected total or a number from 0 to 1, actual ${typed}`);
};

export const RUN = {
  timeLimit: [
    "--time-limit <SECONDS>",
    "how long clients make calls (default: 60)",
    once("--time-limit", seconds("--time-limit")),
  ],
  rate: (usual: number) =>
    [
      "--rate <N>",
      `calls a second, of all clients together (default: ${usual})`,
      once("--rate", atLeastZero("--rate")),
    ] as const,
  concurrency: (usual: string) =>
    [
      "--concurrency <N>",
      `the number of clients; 3n means three for each node (default: ${usual})`,
      text("--concurrency"),
    ] as const,
  keyCount: ["--key-count <N>", "the number of keys in use at a time", wholeOnce("--key-count", 1)],
  maxWritesPerKey: [
    "--max-writes-per-key <N>",
    "the writes after which a key is retired",
    wholeOnce("--max-writes-per-key", 1),
  ],
  nemesisInterval: [
    "--nemesis-interval <SECONDS>",
    "the mean length of a fault, and of the calm before it (default: up to 10, so that each occurs)",
    once("--nemesis-interval", seconds("--nemesis-interval")),
  ],
  recovery: [
    "--recovery <SECONDS>",
    "the time to recover after the last fault, for the final reads (default: 10)",
    once("--recovery", atLeastZero("--recovery")),
  ],
  availability: [
    "--availability <FRACTION>",
    "the fraction of calls that must succeed, or total",
    once("--availability", fraction),
  ],
  checkTimeout: [
    "--check-timeout <SECONDS>",
    "time limit for checking the history (default: 60)",
    once("--check-timeout", seconds("--check-timeout")),
  ],
  testCount: [
    "--test-count <N>",
    "run up to N times, with consecutive seeds, until a run does not pass",
    wholeOnce("--test-count", 1),
  ],
  force: ["--force", "let --out replace an earlier run"],
  reporter: [
    "--reporter <R>",
    "print text, json or junit; the folder has the last two anyway (default: text)",
    choice("--reporter", ["text", "json", "junit"]),
  ],
  logStderr: ["--log-stderr", "show the nodes' logs while they run"],
} as const;

/** The flag that `commander` stores under a name: `--time-limit` for `timeLimit`. */
export const flagOf = (name: string): string =>
  `--${name.replaceAll(/[A-Z]/g, "-$&").toLowerCase()}`;

/**
 * The defaults of `cluster --chaos`, which exceed those of `test`: clients that wait must not leave
 * the cluster idle, and a key must still be in use when a delayed write arrives.
 */
export const CHAOS_LOAD = { rate: 200, concurrency: "5n", maxWritesPerKey: 100 } as const;
