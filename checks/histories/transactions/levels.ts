/** Isolation levels, and the anomalies that each of them forbids. */

/** Isolation levels, weakest first. Each forbids all anomalies that the weaker ones forbid. */
export const LEVELS = [
  "read-uncommitted",
  "read-committed",
  "snapshot-isolation",
  "serializable",
  "strict-serializable",
] as const;
export type Level = (typeof LEVELS)[number];

interface Kind {
  /** The weakest isolation level that forbids this anomaly. */
  readonly excludes: Level;
  readonly title: string;
}

/**
 * All isolation anomalies, most severe first.
 *
 * Adya, Liskov and O'Neil, "Generalized Isolation Level Definitions" (2000), define G0 to G2.
 * Cerone and Gotsman, "Analysing Snapshot Isolation" (2016), show that snapshot isolation allows a
 * cycle only if it has two adjacent anti-dependencies.
 */
export const ANOMALIES = {
  "garbage-read": {
    excludes: "read-uncommitted",
    title: "a read of an element that was never appended",
  },
  "repeated-element": {
    excludes: "read-uncommitted",
    title: "an append that took effect twice",
  },
  G0: { excludes: "read-uncommitted", title: "dirty write" },
  "incompatible-orders": {
    excludes: "read-committed",
    title: "reads that disagree about the order of appends",
  },
  "future-read": {
    excludes: "read-committed",
    title: "a read of the transaction's own later append",
  },
  G1a: { excludes: "read-committed", title: "aborted read" },
  G1b: { excludes: "read-committed", title: "intermediate read" },
  G1c: { excludes: "read-committed", title: "circular information flow" },
  internal: {
    excludes: "snapshot-isolation",
    title: "a read that contradicts the transaction's own reads and appends",
  },
  "lost-update": { excludes: "snapshot-isolation", title: "two updates of the same version" },
  "G-single": { excludes: "snapshot-isolation", title: "read skew" },
  "G-nonadjacent": {
    excludes: "snapshot-isolation",
    title: "snapshots that contradict each other",
  },
  "write-skew": {
    excludes: "serializable",
    title: "G2 of two transactions, which overwrite what the other has read",
  },
  G2: { excludes: "serializable", title: "anti-dependency cycle" },
  "real-time": {
    excludes: "strict-serializable",
    title: "a dependency cycle that violates real-time order",
  },
} as const satisfies Readonly<Record<string, Kind>>;
export type AnomalyName = keyof typeof ANOMALIES;
