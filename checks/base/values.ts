/** Small tests and functions on plain values and lists. */

/** Whether a value is an object other than an array, Set or Map. */
export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" &&
  value !== null &&
  !Array.isArray(value) &&
  !(value instanceof Set || value instanceof Map);

/** Whether a value is a Promise. Suppresses its rejection, since it is never awaited. */
export const isPromise = (value: unknown): value is Promise<unknown> => {
  if (!(value instanceof Promise)) return false;
  value.catch(() => undefined);
  return true;
};

/** The result of a function; null if it throws. */
export const orNull = <T>(attempt: () => T): T | null => {
  try {
    return attempt();
  } catch {
    return null;
  }
};

/** Groups items by key, in order of first appearance. */
export const groupedBy = <T>(
  items: Iterable<T>,
  keyOf: (item: T) => string,
): ReadonlyMap<string, readonly T[]> => {
  const groups = new Map<string, T[]>();
  for (const item of items) {
    const key = keyOf(item);
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [item]);
    else group.push(item);
  }
  return groups;
};

/** The greatest common divisor, by Euclid's algorithm. */
export const gcd = (a: number, b: number): number => (b === 0 ? a : gcd(b, a % b));

/** A copy without the fields that are undefined, as optional fields need under exact types. */
export const withoutUndefined = <T extends object>(
  fields: T,
): { [Key in keyof T]?: Exclude<T[Key], undefined> } =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as never;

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
