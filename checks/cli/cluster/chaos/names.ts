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

/** More than for `test`: clients that wait for a slow disk must not leave the cluster idle. */
export const CHAOS_LOAD = { rate: 200, concurrency: "5n" } as const;
