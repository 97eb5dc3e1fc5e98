/** The levels of a breadth-first search, given as the first row of each. */

/** The level of a row; the first level is 1. */
export const levelOf = (levels: readonly number[], row: number): number => {
  let level = levels.length;
  while (level > 0 && levels[level - 1]! > row) level--;
  return level;
};

/**
 * The number of states within the bounds on each level; empty levels are omitted.
 * @param outside rows that violate the bounds, ascending.
 * @param size the number of rows in all.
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

/** The last row within the bounds; -1 if there is none. */
export const lastInside = (outside: readonly number[], size: number): number => {
  let row = size - 1;
  for (let at = outside.length - 1; at >= 0 && outside[at] === row; at--) row--;
  return row;
};

/** Binary search: the index of the first number that is at least `least`, in an ascending list. */
export const lowerBound = (numbers: readonly number[], least: number): number => {
  let [from, to] = [0, numbers.length];
  while (from < to) {
    const middle = (from + to) >> 1;
    if (numbers[middle]! < least) from = middle + 1;
    else to = middle;
  }
  return from;
};
