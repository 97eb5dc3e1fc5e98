/** Small functions on lists and maps that the standard library lacks. */

/** The numbers from 0 to `count - 1`. */
export const range = (count: number): readonly number[] =>
  Array.from({ length: count }, (_, index) => index);

/** Adds to the count under a key, which starts at 0. */
export const increase = <Key>(counts: Map<Key, number>, key: Key, by = 1): void =>
  void counts.set(key, (counts.get(key) ?? 0) + by);

/** Memoises a function of one argument, which is compared by identity. */
export const cached = <T, V>(compute: (value: V) => T): ((value: V) => T) => {
  const known = new Map<V, T>();
  return (value) => known.get(value) ?? known.set(value, compute(value)).get(value)!;
};

/** Keeps the first item for each key, in the original order, and stops after `limit` items. */
export const distinctBy = <T>(
  items: Iterable<T>,
  keyOf: (item: T) => unknown,
  limit = Infinity,
): readonly T[] => {
  const firsts = new Map<unknown, T>();
  for (const item of items) {
    const key = keyOf(item);
    if (!firsts.has(key)) firsts.set(key, item);
    if (firsts.size === limit) break;
  }
  return [...firsts.values()];
};

/**
 * The first result of `find` that is not null. The holes of a list are visited too, as undefined.
 */
export const firstFound = <T, Found>(
  items: readonly T[],
  find: (item: T, index: number) => Found | null,
): Found | null => {
  for (const [index, item] of items.entries()) {
    const found = find(item, index);
    if (found !== null) return found;
  }
  return null;
};

/** Returns the vertices of a graph that the starts reach, including the starts, breadth first. */
export const reachableFrom = <T>(
  starts: Iterable<T>,
  successorsOf: (vertex: T) => Iterable<T>,
): ReadonlySet<T> => {
  const reached = new Set(starts);
  for (const vertex of reached) for (const next of successorsOf(vertex)) reached.add(next);
  return reached;
};

/** Whether two lists have identical items in the same order. */
export const areEqual = <T>(left: readonly T[], right: readonly T[]): boolean =>
  left.length === right.length && left.every((item, index) => item === right[index]);

/** Compares two lists lexicographically. A prefix sorts before the longer list. */
export const compareLists = <T>(
  left: readonly T[],
  right: readonly T[],
  compare: (a: T, b: T) => number,
): number => {
  for (let index = 0; index < left.length && index < right.length; index++) {
    const order = compare(left[index]!, right[index]!);
    if (order !== 0) return order;
  }
  return left.length - right.length;
};

/** Binary search for the first item that passes a test. All later items must pass it too. */
export const firstIndex = <T>(items: readonly T[], passes: (item: T) => boolean): number => {
  let low = 0;
  let high = items.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (passes(items[middle]!)) high = middle;
    else low = middle + 1;
  }
  return low;
};

/**
 * Returns a function that, given a limit, finds the highest-scoring item whose key is at most that
 * limit. Prefix maxima are precomputed, so each call is a binary search.
 */
export const runningBest = <T>(
  items: readonly T[],
  keyOf: (item: T) => number,
  scoreOf: (item: T) => number,
): ((limit: number) => T | undefined) => {
  const maxima: T[] = [];
  // Two infinite keys differ by NaN, which `toSorted` takes as equal.
  for (const item of items.toSorted((a, b) => keyOf(a) - keyOf(b)))
    if (maxima.length === 0 || scoreOf(item) > scoreOf(maxima.at(-1)!)) maxima.push(item);
  return (limit) => maxima[firstIndex(maxima, (item) => keyOf(item) > limit) - 1];
};

/** Binary search: the index of the first number that is at least `target`, in a sorted list. */
export const lowerBound = (numbers: readonly number[], target: number): number => {
  let from = 0;
  let to = numbers.length;
  while (from < to) {
    const middle = (from + to) >> 1;
    if (numbers[middle]! < target) from = middle + 1;
    else to = middle;
  }
  return from;
};

/** Cuts a list into pieces of at most `size` items. */
export const chunks = <T>(items: readonly T[], size: number): readonly (readonly T[])[] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, index) =>
    items.slice(index * size, (index + 1) * size),
  );
