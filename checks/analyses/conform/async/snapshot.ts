/** Copies what an implementation returns, since it may go on to change it. */

/** Copies arrays, sets, maps and the enumerable fields of objects. Cycles are kept. */
export const snapshot = (value: unknown, copies = new Map<object, unknown>()): unknown => {
  if (typeof value !== "object" || value === null) return value;
  if (copies.has(value)) return copies.get(value);
  const copy = (part: unknown): unknown => snapshot(part, copies);
  // A part that contains its whole refers to the original.
  copies.set(value, value);
  const made = copied(value, copy);
  copies.set(value, made);
  return made;
};

const copied = (value: object, copy: (part: unknown) => unknown): unknown => {
  if (Array.isArray(value)) return value.map(copy);
  if (value instanceof Set) return new Set(Array.from(value, copy));
  if (value instanceof Map) return new Map(Array.from(value, ([k, v]) => [copy(k), copy(v)]));
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, copy(part)]));
};
