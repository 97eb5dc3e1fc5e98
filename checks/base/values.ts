/** Small tests and functions on plain values. */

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
