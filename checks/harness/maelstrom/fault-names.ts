/** The names of faults and of latency distributions. Imports nothing, so that `--help` is fast. */

export const FAULT_NAMES = ["partition", "one-way", "crash", "pause", "duplicate", "drop"] as const;

/** `kill` is Jepsen's name for `crash`. */
export type FaultName = (typeof FAULT_NAMES)[number] | "kill";

export const LATENCY_DISTS = ["constant", "uniform", "exponential"] as const;

export type LatencyDist = (typeof LATENCY_DISTS)[number];
