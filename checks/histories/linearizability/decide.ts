/**
 * Searches for a valid order in each independent part (partition) of a history, such as the
 * operations on one key. The searches take turns, so that a slow partition cannot use up the time
 * needed to find another's violation.
 */
import { OutOfMemory } from "../../base/errors.ts";
import type { Pacer, StopReason } from "../../base/pacer.ts";
import type { Operation } from "./history.ts";

/** A resumable search for a valid order of one partition of a history. */
export interface ResumableSearch {
  /** Runs more steps. Returns whether an order exists; null if undecided. @throws OutOfMemory */
  readonly advance: (steps: number) => boolean | null;
  /** Approximate memory used by the search, in bytes. */
  readonly bytes: number;
  /** The number of search steps taken so far. */
  readonly steps: number;
  /**
   * The time of the latest response that the search has reached. If there is no valid order, the
   * operations completed by this time already contain a violation.
   */
  readonly reached: number;
}

/** The sub-history that cannot be linearized, and how far into it the search got. */
export interface Refuted extends Pick<ResumableSearch, "reached"> {
  readonly verdict: "no";
  readonly part: number;
  /**
   * A set of operations with no valid order, if the check found one directly. Not yet minimized.
   */
  readonly conflict?: readonly Operation[];
}

export interface OrderLimits {
  readonly pacer: Pacer;
  /** The memory limit for all searches together, in bytes. */
  readonly bytes: number;
}

type Limit = Exclude<StopReason, "heap">;

type Decision =
  | { readonly verdict: "yes" }
  | Refuted
  | { readonly verdict: "unknown"; readonly part: number; readonly stopped: Limit };

/**
 * The searches of a history's partitions take turns. This is the number of steps in each search's
 * first slice; every later slice is twice as long as the one before.
 */
const FIRST_SLICE = 1 << 10;
/** The number of search steps between checks of the time and memory limits. */
const POLL_INTERVAL = 1 << 6;

/**
 * Decides whether every partition of a history has a valid order, stopping at the first violation.
 * @param searchFactories for each partition, a function that creates its search when first needed.
 */
export const searchParts = async (
  searchFactories: readonly (() => ResumableSearch)[],
  { pacer, bytes }: OrderLimits,
): Promise<Decision> => {
  const undecided = new Map<number, ResumableSearch | null>(
    searchFactories.map((_, part) => [part, null]),
  );
  let outOfMemoryPart: number | null = null;
  let usedBytes = 0;

  for (let slice = FIRST_SLICE; undecided.size > 0; slice *= 2) {
    for (const [part, suspended] of undecided) {
      const search = suspended ?? searchFactories[part]!();
      usedBytes -= suspended?.bytes ?? 0;
      const found = await runSlice(search, slice, { pacer, bytes: bytes - usedBytes });
      if (found === false) return { verdict: "no", part, reached: search.reached };
      if (found === "time" || found === "interrupt")
        return { verdict: "unknown", part, stopped: found };

      if (found === "memory") outOfMemoryPart ??= part;
      if (found === null) {
        undecided.set(part, search);
        usedBytes += search.bytes;
      } else undecided.delete(part);
    }
  }

  return outOfMemoryPart === null
    ? { verdict: "yes" }
    : { verdict: "unknown", part: outOfMemoryPart, stopped: "memory" };
};

/** Runs a search for `steps` steps. Returns its verdict, the limit hit, or null if unfinished. */
export const runSlice = async (
  search: ResumableSearch,
  steps: number,
  { pacer, bytes }: OrderLimits,
): Promise<boolean | Limit | null> => {
  try {
    for (let step = 0; step < steps; step += POLL_INTERVAL) {
      const found = search.advance(POLL_INTERVAL);
      if (found !== null) return found;
      if (search.bytes > bytes) return "memory";
      if (pacer.shouldYield && (await pacer.yieldAndCheckStop())) return pacer.stopped;
    }
    return null;
  } catch (error) {
    if (error instanceof OutOfMemory) return "memory";
    throw error;
  }
};
