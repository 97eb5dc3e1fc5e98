/** Shrinks a conflict (a set of operations with no valid order) by delta debugging. */
import type { Operation } from "../history.ts";
import type { Budget } from "./budget.ts";

/** Tests whether a set of operations has no valid order; null if undecided. */
type IsConflict = (some: readonly Operation[]) => Promise<boolean | null>;

/**
 * Removes operations from a conflict until none can be removed or the budget runs out.
 * @param conflict ordered so that the operations most likely to matter come last.
 */
export const shrunk = async (
  conflict: readonly Operation[],
  isConflict: IsConflict,
  budget: Budget,
): Promise<readonly Operation[]> => {
  let least = conflict;
  for (let size = 1; size < least.length && !budget.isSpent; size *= 2)
    if ((await isConflict(least.slice(-size))) === true) least = least.slice(-size);
  for (let size = least.length >> 1; size > 0; size >>= 1)
    for (let start = 0; start < least.length && !budget.isSpent;) {
      const left = least.toSpliced(start, size);
      if ((await isConflict(left)) === true) least = left;
      else start += size;
    }
  return least;
};
