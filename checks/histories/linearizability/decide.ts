/** Searches the parts of a history in turns: a hard one does not keep back the "no" of another. */
import { OutOfMemory } from "../../base/errors.ts";
import type { Pacer } from "../../base/pacer.ts";

/** Looks for an order of one part. */
export interface Search {
  /** Whether there is one; null if some more steps could not tell. @throws OutOfMemory */
  readonly goOn: (steps: number) => boolean | null;
  /** The memory that it takes, about. */
  readonly bytes: number;
  /** The steps so far. */
  readonly steps: number;
  /** No order went beyond the end of an operation that ended here. */
  readonly reached: number;
}

/** The part that cannot be ordered, and how far its search came. */
export interface Refuted extends Pick<Search, "reached"> {
  readonly verdict: "no";
  readonly part: number;
}

export interface Limits {
  readonly pacer: Pacer;
  /** The most memory for all searches together. */
  readonly bytes: number;
}

type Limit = "time" | "memory" | "interrupt";

type Decision =
  | { readonly verdict: "yes" }
  | Refuted
  | { readonly verdict: "unknown"; readonly part: number; readonly stopped: Limit };

/** The steps of the first turn. Each further one is twice as long. */
const FIRST_TURN = 1 << 10;
/** Steps between two looks at clock and memory. */
const STEPS_APART = 1 << 6;

/** @param starts begin the search of each part. It is kept from its first turn to its last. */
export const decide = async (
  starts: readonly (() => Search)[],
  { pacer, bytes }: Limits,
): Promise<Decision> => {
  const left = new Map<number, Search | null>(starts.map((_, part) => [part, null]));
  let full: number | null = null;
  let taken = 0;
  for (let turn = FIRST_TURN; left.size > 0; turn *= 2) {
    for (const [part, begun] of left) {
      const search = begun ?? starts[part]!();
      taken -= begun?.bytes ?? 0;
      const found = await takeTurn(search, turn, pacer, bytes - taken);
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

/** Returns whether there is an order, or what has run out; null if the turn ended before. */
export const takeTurn = async (
  search: Search,
  steps: number,
  pacer: Pacer,
  bytes: number,
): Promise<boolean | Limit | null> => {
  try {
    for (let step = 0; step < steps; step += STEPS_APART) {
      const found = search.goOn(STEPS_APART);
      if (found !== null) return found;
      if (search.bytes > bytes) return "memory";
      if (pacer.isDue && (await pacer.isOver())) return pacer.stopped;
    }
    return null;
  } catch (error) {
    if (error instanceof OutOfMemory) return "memory";
    throw error;
  }
};
