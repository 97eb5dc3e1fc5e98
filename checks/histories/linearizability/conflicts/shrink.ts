/** Shrinks a conflict (a set of operations with no valid order) by delta debugging. */
import type { Operation } from "../history.ts";
import type { Budget } from "./budget.ts";

/** Tests whether a set of operations has no valid order; null if undecided. */
type IsConflict = (some: readonly Operation[]) => Promise<boolean | null>;

/**
 * Removes operations from a conflict until none can be removed or the budget runs out.
 * @param conflict ordered so that the operations most likely to matter come last.
 */
export const shrinkConflict = async (
  conflict: readonly Operation[],
  isConflict: IsConflict,
  budget: Budget,
): Promise<readonly Operation[]> => {
  let smallest = conflict;
  for (let size = 1; size < smallest.length && !budget.isSpent; size *= 2)
    if ((await isConflict(smallest.slice(-size))) === true) smallest = smallest.slice(-size);
  for (let size = smallest.length >> 1; size > 0; size >>= 1)
    for (let start = 0; start < smallest.length && !budget.isSpent;) {
      const left = smallest.toSpliced(start, size);
      if ((await isConflict(left)) === true) smallest = left;
      else start += size;
    }
  return smallest;
};
