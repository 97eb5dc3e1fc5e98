/** Isolation levels, and the anomalies that each of them forbids. */
import { UsageError } from "../base/errors.ts";
import { unknownName } from "../base/names.ts";

/**
 * The degrees of isolation, weakest first. Each forbids one more of Adya's anomalies than the
 * degree before it: `writes` forbids G0 (dirty write), `reads` G1 (dirty read), `snapshots`
 * G-nonadjacent, and `serial` G2 (anti-dependency cycle).
 */
const ISOLATIONS = ["writes", "reads", "snapshots", "serial"] as const;
export type Isolation = (typeof ISOLATIONS)[number];

/**
 * The orders of transactions that an isolation level may have to respect besides their data
 * dependencies, weakest first: none, the order within each client process, or real-time order.
 */
export const ORDERS = ["none", "process", "real-time"] as const;
export type Order = (typeof ORDERS)[number];

/**
 * Defines each isolation level as a pair: which anomalies it forbids (see `ISOLATIONS`), and which
 * order of transactions it must also respect (see `ORDERS`). A level implies another if it is at
 * least as strong in both. Adya's repeatable read equals serializability here: they differ only in
 * predicate reads, which key-value histories lack.
 */
const STRENGTHS = {
  "read-uncommitted": ["writes", "none"],
  "strong-session-read-uncommitted": ["writes", "process"],
  "strong-read-uncommitted": ["writes", "real-time"],
  "read-committed": ["reads", "none"],
  "strong-session-read-committed": ["reads", "process"],
  "strong-read-committed": ["reads", "real-time"],
  "snapshot-isolation": ["snapshots", "none"],
  "strong-session-snapshot-isolation": ["snapshots", "process"],
  "strong-snapshot-isolation": ["snapshots", "real-time"],
  "repeatable-read": ["serial", "none"],
  serializable: ["serial", "none"],
  "strong-session-serializable": ["serial", "process"],
  "strict-serializable": ["serial", "real-time"],
} as const satisfies Readonly<Record<string, readonly [Isolation, Order]>>;
/**
 * The name of an isolation level of transactions, such as `serializable` or `read-committed`.
 * @category Workloads
 */
export type Level = keyof typeof STRENGTHS;

/** The level that is checked if the user states none. */
export const DEFAULT_LEVEL: Level = "serializable";

/** All isolation levels, each after the weaker ones that it implies. */
export const LEVELS = Object.keys(STRENGTHS) as readonly Level[];

/**
 * The isolation levels that every report lists, in addition to the level that the user asked for.
 */
export const USUAL_LEVELS: ReadonlySet<Level> = new Set([
  "read-uncommitted",
  "read-committed",
  "snapshot-isolation",
  "serializable",
  "strict-serializable",
]);

export const strengthOf = (level: Level): readonly [Isolation, Order] => STRENGTHS[level];

/** The levels that are at least as strong as the given isolation and order. */
export const levelsAtLeast = (isolation: Isolation, order: Order): readonly Level[] =>
  LEVELS.filter(
    (level) =>
      ISOLATIONS.indexOf(STRENGTHS[level][0]) >= ISOLATIONS.indexOf(isolation) &&
      ORDERS.indexOf(STRENGTHS[level][1]) >= ORDERS.indexOf(order),
  );

/**
 * All isolation anomalies, most severe first: the weakest level that forbids each, and its title.
 *
 * Adya, Liskov and O'Neil, "Generalized Isolation Level Definitions" (2000), define G0 to G2.
 * Cerone and Gotsman, "Analysing Snapshot Isolation" (2016), show that snapshot isolation allows a
 * cycle only if it has two adjacent anti-dependencies.
 */
export const ANOMALIES = {
  "garbage-read": ["read-uncommitted", "a read of something that was never written"],
  "repeated-element": ["read-uncommitted", "an append that took effect twice"],
  G0: ["read-uncommitted", "dirty write"],
  "incompatible-orders": ["read-committed", "reads that disagree about the order of appends"],
  "future-read": ["read-committed", "a read of the transaction's own later write"],
  G1a: ["read-committed", "aborted read"],
  G1b: ["read-committed", "intermediate read"],
  G1c: ["read-committed", "circular information flow"],
  internal: [
    "snapshot-isolation",
    "a read that contradicts the transaction's own reads and writes",
  ],
  "lost-update": ["snapshot-isolation", "two updates of the same version"],
  "G-single": ["snapshot-isolation", "read skew"],
  "G-nonadjacent": ["snapshot-isolation", "snapshots that contradict each other"],
  "long-fork": ["snapshot-isolation", "reads that see writes in contradictory orders"],
  "no-snapshot-order": [
    "strong-snapshot-isolation",
    "reads of registers that no order of snapshots and commits explains",
  ],
  "write-skew": ["serializable", "G2 of two transactions, which overwrite what the other has read"],
  G2: ["serializable", "anti-dependency cycle"],
  "no-serial-order": ["strict-serializable", "reads of registers that no serial order explains"],
  "real-time": ["strict-serializable", "a dependency cycle that violates real-time order"],
  session: [
    "strong-session-serializable",
    "a dependency cycle that violates the order of a process",
  ],
} as const satisfies Readonly<Record<string, readonly [excludes: Level, title: string]>>;
export type AnomalyName = keyof typeof ANOMALIES;

/** Alternative names for isolation levels, as Jepsen's checker Elle accepts them. */
const SYNONYMS: ReadonlyMap<string, Level> = new Map([
  ["pl-1", "read-uncommitted"],
  ["strong-session-pl-1", "strong-session-read-uncommitted"],
  ["strong-pl-1", "strong-read-uncommitted"],
  ["pl-2", "read-committed"],
  ["strong-session-pl-2", "strong-session-read-committed"],
  ["strong-pl-2", "strong-read-committed"],
  ["pl-si", "snapshot-isolation"],
  ["pl-2.99", "repeatable-read"],
  ["pl-3", "serializable"],
  ["conflict-serializable", "serializable"],
  ["pl-ss", "strict-serializable"],
  ["strong-serializable", "strict-serializable"],
]);

/**
 * The consistency models that Jepsen's checker Elle knows, but that `transactions` cannot check.
 * They are reported as unsupported rather than as unknown names.
 */
const UNSUPPORTED = `
  1sr causal causal-cerone consistent-view cursor-stability forward-consistent-view linearizable
  monotonic-atomic-view monotonic-reads monotonic-snapshot-read monotonic-view monotonic-writes
  parallel-snapshot-isolation pl-2+ pl-2l pl-3u pl-cs pl-fcv pl-msr pram prefix read-atomic
  read-your-writes sequential session-serializable update-atomic update-serializable
  view-serializable writes-follow-reads
`
  .trim()
  .split(/\s+/);

/**
 * Parses the name of an isolation level. It ignores case, and the leading colon of a Clojure
 * keyword such as `:serializable`.
 * @throws UsageError if the name is unknown, or the level is unsupported.
 */
export const parseLevel = (input: string): Level => {
  const name = input.trim().replace(/^:/, "").toLowerCase();
  const level = LEVELS.find((candidate) => candidate === name) ?? SYNONYMS.get(name);
  if (level !== undefined) return level;
  throw new UsageError(
    UNSUPPORTED.includes(name)
      ? `the level "${input}" is not supported (supported: ${LEVELS.join(", ")})`
      : unknownName("level", input, LEVELS),
  );
};
