/** Searches a history's partitions round-robin, so a hard one cannot hide another's violation. */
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
  /** The furthest point reached: no partial linearization got past the completion at this time. */
  readonly reached: number;
}

/** The sub-history that cannot be linearized, and how far into it the search got. */
export interface Refuted extends Pick<ResumableSearch, "reached"> {
  readonly verdict: "no";
  readonly part: number;
  /** A conflict, if one is known already. */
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

/** Steps per partition in the first round-robin round. Doubles in each round. */
const FIRST_TURN = 1 << 10;
/** The number of search steps between checks of the time and memory limits. */
const POLL_INTERVAL = 1 << 6;

/**
 * @param starts per partition of the history, a function that creates its search when first needed.
 */
export const searchParts = async (
  starts: readonly (() => ResumableSearch)[],
  { pacer, bytes }: OrderLimits,
): Promise<Decision> => {
  const left = new Map<number, ResumableSearch | null>(starts.map((_, part) => [part, null]));
  let full: number | null = null;
  let taken = 0;
  for (let turn = FIRST_TURN; left.size > 0; turn *= 2) {
    for (const [part, begun] of left) {
      const search = begun ?? starts[part]!();
      taken -= begun?.bytes ?? 0;
      const found = await takeTurn(search, turn, { pacer, bytes: bytes - taken });
      if (found === false) return { verdict: "no", part, reached: search.reached };
      if (found === "time" || found === "interrupt")
        return { verdict: "unknown", part, stopped: found };
      if (found === "memory") full ??= part;
      if (found === null) {
        left.set(part, search);
        taken += search.bytes;
      } else left.delete(part);
    }
  }
  return full === null ? { verdict: "yes" } : { verdict: "unknown", part: full, stopped: "memory" };
};

/** Runs a search for `steps` steps. Returns its verdict, the limit hit, or null if unfinished. */
export const takeTurn = async (
  search: ResumableSearch,
  steps: number,
  { pacer, bytes }: OrderLimits,
): Promise<boolean | Limit | null> => {
  try {
    for (let step = 0; step < steps; step += POLL_INTERVAL) {
      const found = search.advance(POLL_INTERVAL);
      if (found !== null) return found;
      if (search.bytes > bytes) return "memory";
      if (pacer.shouldYield && (await pacer.isOver())) return pacer.stopped;
    }
    return null;
  } catch (error) {
    if (error instanceof OutOfMemory) return "memory";
    throw error;
  }
};
