/** Type guards and small helpers for plain values. */

/** A record whose fields are not known statically, such as a node's state or the parameters. */
export type Fields = Readonly<Record<string, unknown>>;

/** Whether a value is an object other than an array, Set or Map. */
export const isRecord = (value: unknown): value is Fields =>
  typeof value === "object" &&
  value !== null &&
  !Array.isArray(value) &&
  !(value instanceof Set || value instanceof Map);

/** Whether a value is a Promise. If so, its rejection is suppressed, as nobody will await it. */
export const detectAndSilencePromise = (value: unknown): value is Promise<unknown> => {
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

/**
 * Returns a rule's function as the user wrote it. The checker's wrappers of a rule keep that function
 * in their field `written`; any other value is returned as it is.
 */
export const writtenOf = <T>(rule: T): T => Object(rule).written ?? rule;

/** The greatest common divisor, by Euclid's algorithm. */
export const gcd = (a: number, b: number): number => (b === 0 ? a : gcd(b, a % b));

type Defined<T> = { [Key in keyof T]?: Exclude<T[Key], undefined> };

/** Copies a record without its undefined fields, as `exactOptionalPropertyTypes` requires. */
export const withoutUndefined = <T extends object>(fields: T): Defined<T> =>
  Object.fromEntries(
    Object.entries(fields).filter(([, value]) => value !== undefined),
  ) as Defined<T>;

/** Copies the named fields of a record, in the order of the names, omitting undefined fields. */
export const picked = <T extends object, Key extends keyof T>(fields: T, ...names: Key[]) =>
  withoutUndefined(Object.fromEntries(names.map((name) => [name, fields[name]])) as Pick<T, Key>);

/** Whether a value is an array or any other object, except a function. */
export const isCompound = (value: unknown): value is object =>
  typeof value === "object" && value !== null;
