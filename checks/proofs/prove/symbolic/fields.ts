/**
 * Reads and writes the fields of objects for the symbolic interpreter. JavaScript would run a getter
 * or a setter natively, on opaque values, so these functions interpret it instead.
 */
import { knownVotesOf } from "../extraction/opaque-votes.ts";
import type { Execution } from "./execution.ts";
import { type Apply, opaqueLengthOf } from "./lists.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { LazyField, Opaque, OpaqueList, requirePlain, requirePlainKeys } from "./opaque.ts";

/** Finds a field in an object or its prototypes. */
const descriptorOf = (target: unknown, key: PropertyKey): PropertyDescriptor | undefined => {
  let holder = Object(target) as object | null;
  while (holder !== null && !Object.hasOwn(holder, key)) holder = Reflect.getPrototypeOf(holder);
  return holder === null ? undefined : Reflect.getOwnPropertyDescriptor(holder, key);
};

/** @throws UnsupportedOperation */
export const readField = (apply: Apply, target: unknown, key: PropertyKey): unknown => {
  if (target instanceof OpaqueList) return opaqueLengthOf(target, key);
  if (target instanceof Opaque) return target.refuse(`reads [${String(key)}] of`);
  if (target === null || target === undefined) giveUp(`it reads ${String(key)} of ${target}`);
  if (knownVotesOf(target)) giveUp("it reads a set of votes; use atLeast, hasVoted and add");
  if (key === "size" && (target instanceof Set || target instanceof Map))
    return requirePlainKeys(target, "counts").size;

  const field = descriptorOf(target, key);
  if (field !== undefined && !("value" in field))
    return apply(Reflect.get(field, "get"), [], target);
  // A proxy may return another value than its descriptor has. Its trap gets only the plain key.
  const value: unknown = Reflect.get(Object(target) as object, key);
  return value instanceof LazyField ? value.read() : value;
};

/** Evaluates `target[key] = value`. @throws UnsupportedOperation */
export const writeField = (
  execution: Execution,
  apply: Apply,
  target: unknown,
  key: PropertyKey,
  value: unknown,
): void => {
  execution.requireMutable(target);
  if (key === "__proto__") giveUp("it changes a prototype");
  const field = descriptorOf(target, key);
  if (field !== undefined && !("value" in field))
    return void apply(Reflect.get(field, "set"), [value], target);

  // Native methods read these fields, and would call or convert their values.
  if (Array.isArray(target) && key === "length") requirePlain(value, "cuts a list at");
  else if (target instanceof RegExp && key === "lastIndex") requirePlain(value, "matches from");
  else if (
    Array.isArray(target)
      ? key in Array.prototype || typeof key === "symbol"
      : hasInternalSlots(target)
  )
    giveUp(`it sets ${String(key)} of a list, a set, a map or a pattern`);

  if (!Reflect.set(target as object, key, value))
    giveUp(`it sets ${String(key)}, which is read-only`);
};

/** Whether a value is a set, a map, a pattern or an iterator, whose fields native code reads. */
export const hasInternalSlots = (value: unknown): boolean =>
  value instanceof Set ||
  value instanceof Map ||
  value instanceof RegExp ||
  value instanceof Iterator;

/** Lists the fields that `{ ...fields }` and `Object.assign` copy. */
export const copiedKeysOf = (fields: object): readonly PropertyKey[] =>
  Reflect.ownKeys(fields).filter((key) => Object.prototype.propertyIsEnumerable.call(fields, key));
