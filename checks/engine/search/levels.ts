/** Helpers for BFS levels, which are represented by the index of the first state of each. */

/** Returns the BFS level of a state; the first level is 1. */
export const levelOf = (levels: readonly number[], row: number): number => {
  let level = levels.length;
  while (level > 0 && levels[level - 1]! > row) level--;
  return level;
};

/**
 * Counts the states within the scenario's bounds on each BFS level; omits empty levels.
 * @param outside the states that violate the bounds, ascending.
 * @param size the total number of states.
 */
export const statesByLevel = (
  levels: readonly number[],
  outside: readonly number[],
  size: number,
): readonly number[] => {
  const inside = (row: number): number => row - lowerBound(outside, row);
  return levels
    .map((first, at) => inside(levels[at + 1] ?? size) - inside(first))
    .filter((states) => states > 0);
};

/** Returns the index of the last state within the scenario's bounds; -1 if there is none. */
export const lastInside = (outside: readonly number[], size: number): number => {
  let row = size - 1;
  for (let at = outside.length - 1; at >= 0 && outside[at] === row; at--) row--;
  return row;
};

/** Binary search: the index of the first number that is at least `target`, in a sorted list. */
export const lowerBound = (numbers: readonly number[], target: number): number => {
  let [from, to] = [0, numbers.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if (numbers[middle]! < target) from = middle + 1;
    else to = middle;
  }
  return from;
};
