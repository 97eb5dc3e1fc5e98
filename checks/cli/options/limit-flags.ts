/** Extracts the search limits (states, depth, memory, time) from command-line flags. */
import type { LimitOptions } from "../../results/report.ts";

/** Picks the search limits from the flags, omitting those that were not set. */
export const limitsGiven = ({
  maxStates,
  maxDepth,
  maxMemory,
  timeout,
}: LimitOptions): LimitOptions => {
  const given = Object.entries({ maxStates, maxDepth, maxMemory, timeout });
  return Object.fromEntries(given.filter(([, value]) => value !== undefined));
};
