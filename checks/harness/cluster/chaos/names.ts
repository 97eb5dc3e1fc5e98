/** The faults and defaults of `cluster --chaos`. Imports nothing, so that `--help` is fast. */

export const CHAOS_FAULTS = [
  "crash",
  "power-loss",
  "pause",
  "partition",
  "one-way",
  "slow-network",
  "slow-disk",
  "membership",
  "transfer",
] as const;

export type ChaosFault = (typeof CHAOS_FAULTS)[number];

/**
 * More than for `test`: clients that wait must not leave the cluster idle, and a key must still be
 * in use when a delayed write arrives.
 */
export const CHAOS_LOAD = { rate: 200, concurrency: "5n", maxWritesPerKey: 100 } as const;
