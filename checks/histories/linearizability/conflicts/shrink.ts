/** Shrinks a conflict by leaving out operations, as delta debugging does. */
import type { Operation } from "../history.ts";
import type { Budget } from "./budget.ts";

/** Whether operations are a conflict; null if nobody can tell. */
type IsConflict = (some: readonly Operation[]) => Promise<boolean | null>;

/**
 * A part of a conflict from which no operation can be left out, as far as the budget tells.
 * @param conflict the operations that are most likely to matter come last.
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
