/** Freezes a value deeply, so that a rule that mutates its input throws. */
import type { Codec } from "./schema/codec.ts";

export const deepFreeze = <T>(value: T): T => {
  if (typeof value !== "object" || value === null || Object.isFrozen(value)) return value;

  if (value instanceof Set) {
    for (const member of value) deepFreeze(member);
    overrideMutators(value, "add");
  } else if (value instanceof Map) {
    for (const entry of value) entry.forEach(deepFreeze);
    overrideMutators(value, "set");
  } else if (Array.isArray(value)) for (const item of value) deepFreeze(item);
  else for (const field of Object.values(value)) deepFreeze(field);
  return Object.freeze(value);
};

/** Throws a TypeError like the one that JavaScript throws for a write to a frozen object. */
const throwOnMutation = (): never => {
  throw new TypeError("Cannot assign to read only collection");
};

const THROWING_METHOD = { value: throwOnMutation };

/**
 * Makes the mutating methods of a Set or Map throw, since `Object.freeze` does not protect their
 * contents. The methods are defined one by one, which is more than twice as fast as a single
 * `Object.defineProperties`. In a model's code, `getOrInsert` calls `set` (`by-value.ts`).
 */
const overrideMutators = (collection: object, insertMethod: "add" | "set"): void => {
  Object.defineProperty(collection, insertMethod, THROWING_METHOD);
  Object.defineProperty(collection, "delete", THROWING_METHOD);
  Object.defineProperty(collection, "clear", THROWING_METHOD);
};

/** Whether an error was thrown because frozen data was written to. */
export const isMutation = (error: unknown): boolean =>
  error instanceof TypeError && /read only|not extensible|Cannot delete/.test(error.message);

/** A frozen copy of a value, with its sets and maps in canonical order. @throws OutsideSchema */
export const canonicalCopy = <T>(codec: Codec, value: T): T =>
  deepFreeze(codec.decode(codec.encode(value)) as T);
