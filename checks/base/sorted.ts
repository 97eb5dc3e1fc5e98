/** Queries on sorted lists, in logarithmic time. */

/** Binary search: the first index whose item passes a test that all later items pass too. */
export const firstIndex = <T>(items: readonly T[], passes: (item: T) => boolean): number => {
  let [low, high] = [0, items.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (passes(items[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
};

/** Prefix maxima: finds the item with the highest score among those whose key is at most a limit. */
export const runningBest = <T>(
  items: readonly T[],
  keyOf: (item: T) => number,
  scoreOf: (item: T) => number,
): ((limit: number) => T | undefined) => {
  const records: T[] = [];
  // Two infinite keys differ by NaN, which `toSorted` takes as equal.
  for (const item of items.toSorted((a, b) => keyOf(a) - keyOf(b)))
    if (records.length === 0 || scoreOf(item) > scoreOf(records.at(-1)!)) records.push(item);
  return (limit) => records[firstIndex(records, (item) => keyOf(item) > limit) - 1];
};
