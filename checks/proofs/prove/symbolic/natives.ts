/**
 * The built-in functions of JavaScript that symbolically executed code may call. They have no
 * source to interpret, so they run natively. That is sound because each is known to keep no state,
 * and receives a symbolic value only if it moves the value without inspecting it, as `push` does.
 */
import { globalScope } from "../../../base/host/host.ts";
import { type NativeMethod, nativeMethodOf } from "../../../model/functions/native-methods.ts";
import { LISTING_NATIVES, PURE_NATIVES } from "../../../model/functions/syntax/natives.ts";
import { knownVotesOf } from "../extraction/opaque-votes.ts";
import type { Execution } from "./execution.ts";
import { copiedKeysOf, hasInternalSlots, writeField } from "./fields.ts";
import { roundFraction, ROUNDING_NATIVES } from "./fractions.ts";
import { type Apply, flatten, isSameItem, setOf } from "./lists.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import {
  entriesOf,
  isAnyList,
  isObject,
  isOpaqueRound,
  LazyField,
  Opaque,
  OpaqueItems,
  OpaqueList,
  OpaqueNode,
  requirePlain,
  requirePlainKeys,
} from "./opaque.ts";
import { applyBinary } from "./operators.ts";

const words = (text: string): readonly string[] => text.split(" ");

/** Methods of arrays that only move items and arguments, so both may be symbolic values. */
const MOVING = words("push unshift pop shift reverse toReversed entries keys values");
/** Methods of arrays that select items by index. The items may be symbolic, but the indices not. */
const INDEXING = words("at slice");

/** The methods with which a compiler's helpers for `{ ...record }` test a field. */
const FIELD_TESTS = new Set(
  words("hasOwnProperty propertyIsEnumerable").map((name): unknown => Reflect.get({}, name)),
);

/** The methods of `console` that only print. */
const LOGGING = words("log info debug warn error trace dir table");

/**
 * Returned in place of a result if the callee is not a supported built-in function. The interpreter
 * then executes the callee's source instead.
 */
export const NOT_NATIVE = Symbol("not native");

interface NativeCall {
  readonly execution: Execution;
  readonly apply: Apply;
  readonly callee: Function;
  readonly receiver: unknown;
  readonly given: readonly unknown[];
}

export const callNative = (call: NativeCall, name: PropertyKey | null): unknown => {
  const { callee, receiver } = call;
  if (isLogging(callee)) {
    // Skip calls such as `console.log`, which always return undefined. But give up if an argument
    // contains code, such as a getter: a real call could run that code, so skipping it could miss a
    // side effect.
    const isInert = (part: object): boolean => part instanceof Opaque || !!knownVotesOf(part);
    requirePlain(call.given, "logs", isInert);
    return undefined;
  }

  if (FIELD_TESTS.has(callee))
    return Reflect.apply(callee, requireOwner(receiver), requirePlain(call.given, "looks up"));

  const prototype = prototypeOf(receiver);
  const isMethod = typeof name === "string" && prototype && Reflect.get(prototype, name) === callee;
  if (!isMethod) return callFunction(call);
  if (isPattern(receiver) || typeof receiver !== "object") return callOnText(call, name);

  const holder = receiver instanceof Set ? "set" : receiver instanceof Map ? "map" : "array";
  const method = nativeMethodOf(holder, name);
  if (method === undefined || method.readsEnvironment) return giveUp(`it calls ${name}`);
  if (method.mutates) call.execution.requireMutable(receiver);
  return callOnCollection(call, method);
};

const isLogging = (callee: Function): boolean => {
  const console = Reflect.get(globalScope, "console") as object;
  return LOGGING.some((name) => Reflect.get(console, name) === callee);
};

const isPattern = (value: unknown): value is RegExp =>
  isObject(value) && Object.getPrototypeOf(value) === RegExp.prototype;

const prototypeOf = (receiver: unknown): object | undefined => {
  if (isPattern(receiver)) return RegExp.prototype;
  if (typeof receiver === "string") return String.prototype;
  if (typeof receiver === "number") return Number.prototype;
  return [Array, Set, Map].find((kind) => receiver instanceof kind)?.prototype;
};

const callFunction = ({ execution, apply, callee, given }: NativeCall): unknown => {
  const [first, second] = given;
  const run = (...values: readonly unknown[]): unknown => Reflect.apply(callee, undefined, values);
  if ((callee === Math.max || callee === Math.min) && given.some(isOpaqueRound))
    return given.reduce((best, next) =>
      applyBinary(
        execution,
        callee === Math.max ? ">" : "<",
        requireNumber(next),
        requireNumber(best),
      )
        ? next
        : best,
    );
  if (first instanceof Opaque && ROUNDING_NATIVES.has(callee))
    return roundFraction(execution, callee, first) ?? first.refuse(`calls ${callee.name} with`);
  if (PURE_NATIVES.has(callee)) return run(...requirePlain(given, `calls ${callee.name} with`));
  if (LISTING_NATIVES.has(callee)) return execution.markCreated(run(requireOwner(first)));

  switch (callee) {
    case Number:
    case String:
      // Pass only the first argument. In `list.map(Number)`, `Number` also gets the item's index,
      // which it ignores but which may be symbolic.
      return run(...requirePlain(given.slice(0, 1), `calls ${callee.name} with`));
    case Object:
      return requireFields(first);
    case Boolean:
      return execution.isTruthy(requireNoSpread(given)[0]);
    case Array.isArray:
      return isAnyList(requireNoSpread(given)[0]);
    case Object.is:
      return given.some(isObject)
        ? isSameItem(execution, requireNoSpread(given)[0], second) &&
            !hasOneNegativeZero(first, second)
        : Object.is(first, second);
    case Object.freeze:
      return execution.markFrozen(requireNoSpread(given)[0]);
    case Object.getOwnPropertyDescriptors:
      return run(requireOwner(first));
    case Object.getOwnPropertyDescriptor:
    case Object.hasOwn:
      return run(requireOwner(first), requirePlain(second, "looks up"));
    case Object.assign:
      execution.requireMutable(first);
      for (const fields of given.slice(1).map(requireFields))
        for (const key of copiedKeysOf(fields))
          writeField(execution, apply, first, key, Reflect.get(fields, key));
      return first;
    case Object.fromEntries:
      return execution.markCreated(run(Array.from(itemsOf(first), requirePair)));
    case Array.from:
      return copyOf(execution, apply, requireNoSpread(given));
    case Reflect.get(globalScope, "structuredClone"):
      return markCreatedDeeply(execution, run(...requirePlain(given, "clones")));
    case Reflect.get(Map, "groupBy"):
    case Reflect.get(Object, "groupBy"):
      // Otherwise a failure would be located in the checker's own version of `Map.groupBy`.
      return giveUp("it calls groupBy; use filter for each group");
    case RegExp:
      return constructNative(execution, callee, given);
    case Object.defineProperty:
      // Compilers emit `Object.defineProperty(fn, "name", ...)` to keep names. It is skipped.
      if (typeof first === "function" && second === "name") return first;
      return defineFields(execution, first, {
        [requirePlain(second as string, "looks up")]: given[2],
      });
    case Object.defineProperties:
      return defineFields(execution, first, requireFields(second));
    default:
      return NOT_NATIVE;
  }
};

const requireNumber = (value: unknown): unknown =>
  isOpaqueRound(value) || (typeof value === "number" && !Number.isNaN(value))
    ? value
    : giveUp("it compares a round with a value that is no number");

/** Defines plain fields of a new record, as a compiler's helpers for `{ ...record }` do. */
const defineFields = (execution: Execution, record: unknown, descriptors: object): unknown => {
  execution.requireMutable(record);
  for (const key of Reflect.ownKeys(descriptors)) {
    const descriptor: PropertyDescriptor = requireFields(Reflect.get(descriptors, key));
    if (
      Array.isArray(record) ||
      hasInternalSlots(record) ||
      !("value" in descriptor) ||
      descriptor.enumerable !== true
    )
      giveUp("it defines a getter, a setter or a hidden field; use a plain field");
    requirePlain([descriptor.writable, descriptor.configurable], "defines a field with");
  }
  return Object.defineProperties(record, descriptors as PropertyDescriptorMap);
};

/** Records that the running code has created a value and all objects in it, and may mutate them. */
const markCreatedDeeply = (execution: Execution, value: unknown): unknown => {
  if (!isObject(value)) return value;
  const isCollection = value instanceof Set || value instanceof Map;
  for (const part of isCollection ? value : Object.values(value))
    markCreatedDeeply(execution, part);
  return execution.markCreated(value);
};

const hasOneNegativeZero = (...values: readonly unknown[]): boolean =>
  values.filter((value) => Object.is(value, -0)).length === 1;

/** Calls a method of a string, a number or a regular expression. */
const callOnText = ({ execution, callee, receiver, given }: NativeCall, name: string): unknown => {
  const [first] = given;
  const verb = `calls ${name} with`;
  if (isPattern(receiver)) {
    if (name !== "test" && name !== "exec") giveUp(`it calls ${name}`);
    // A global or sticky pattern updates its `lastIndex`, so matching counts as a mutation.
    if (receiver.global || receiver.sticky) execution.requireMutable(receiver);
    return Reflect.apply(callee, receiver, requirePlain(given, verb));
  }

  if (isPattern(first) && (first.sticky || name === "matchAll")) execution.requireMutable(first);
  requirePlain(given, verb, (part) => part === first && isPattern(part));
  const result: unknown = Reflect.apply(callee, receiver, given);
  return name === "split" ? execution.markCreated(result) : result;
};

const callOnCollection = (call: NativeCall, method: NativeMethod): unknown => {
  const { execution, apply, callee, receiver, given } = call;
  const { name, callback: use } = method;
  const [first, ...others] = given;
  const run = (...values: readonly unknown[]): unknown =>
    trackResult(execution, method, Reflect.apply(callee, receiver, values));
  const thisArgument = use === "visit" ? others[0] : undefined;
  const callback = (...values: readonly unknown[]): unknown => apply(first, values, thisArgument);
  const verb = `calls ${name} with`;

  if (Array.isArray(receiver)) {
    if (name === "concat")
      return given.some((part) => part instanceof OpaqueList)
        ? joinLists(execution, [receiver, ...given])
        : run(...given);
    requireNoSpread(given);
    if (use !== undefined && use !== "compare" && typeof first !== "function")
      giveUp(`it calls ${name} without a function`);
    if ((use === "flatten" || use === "test") && given.length > 1) giveUp(`it calls ${name}`);

    if (name === "flat" && given.length === 0) return joinLists(execution, receiver);
    if (name === "includes" && given.length === 1)
      return [...itemsOf(receiver)].some((item) => isSameItem(execution, item, first));
    if (use === "flatten")
      return joinLists(
        execution,
        receiver.map((...values) => copyIfList(callback(...values))),
      );
    if (use === "test")
      return run((...values: readonly unknown[]) => execution.isTruthy(callback(...values)));
    if (use === "visit" || use === "fold") return run(callback, ...others);
    if (MOVING.includes(name)) return run(...given);
    if (INDEXING.includes(name)) return run(...requirePlain(given, verb));
  }

  requirePlainKeys(receiver, `calls ${name} on a list with`);
  if (typeof first === "function" && (use === "compare" || use === "visit"))
    return run((...values: readonly unknown[]) => requirePlain(callback(...values), "sorts by"));
  // An array searches with `===`, whose result may be unknown: in a callback over a symbolic list,
  // one object stands for the objects of many nodes. The dummy call of `isSame` aborts symbolic
  // execution if the argument cannot be compared reliably.
  if (method.holder === "array" && method.searches) execution.isSame(first, {});
  return run(...requirePlain(given, verb));
};

/** `flatMap` takes the items of each result at once, before a later call can change them. */
const copyIfList = (value: unknown): unknown => (Array.isArray(value) ? value.slice() : value);

/**
 * Maps each iterator that interpreted code has created to a check, which must run before the
 * iterator is consumed. Consuming an iterator mutates it. As with any mutation, a callback over a
 * symbolic list may do that only to an iterator that it has created itself, or the check throws.
 */
const ITERATORS = new WeakMap<object, () => void>();

/** Records that the running code has created a method's result, if that is a new object. */
const trackResult = (execution: Execution, { returns }: NativeMethod, result: unknown): unknown => {
  if (returns === "new") return execution.markCreated(result);
  if (returns !== "iterator") return result;

  const iterator = execution.markCreated(result as object);
  ITERATORS.set(iterator, () => execution.requireMutable(iterator));
  return iterator;
};

/**
 * Returns the items that `for...of` or a spread takes from a value. As in JavaScript, an iteration
 * sees the items that are added while it runs. Aborts symbolic execution for a symbolic list, whose
 * order is unknown, and for custom iterables.
 */
export const itemsOf = (value: unknown): Iterable<unknown> => {
  if (value instanceof Opaque) return value.refuse("takes the items, in order, of");

  // Under Jest, a list that `structuredClone` returns has the `Array` of another realm.
  if (Array.isArray(value) && prototypeOf(value) === undefined) return value;

  const requireFresh = ITERATORS.get(value as object);
  requireFresh?.();
  const prototype = knownVotesOf(value) ? undefined : prototypeOf(value);
  const native: unknown = prototype && Reflect.get(prototype, Symbol.iterator);
  if (!requireFresh && !(native && native === (value as Iterable<unknown>)[Symbol.iterator]))
    giveUp("it iterates over a value that is no list, set or map");
  return value as Iterable<unknown>;
};

/** Like `requireFields`, for the operations that throw for null and undefined. */
const requireOwner = (value: unknown): object =>
  requireFields(value ?? giveUp(`it lists the fields of ${String(value)}`));

/**
 * Returns a value as an object whose fields can be copied natively. Aborts symbolic execution if
 * the value is itself symbolic, or has a getter or a setter.
 */
export const requireFields = (value: unknown): object => {
  const fields = requireLazyFields(value);
  for (const name in fields) {
    const field: unknown = Reflect.getOwnPropertyDescriptor(fields, name)?.value;
    if (field instanceof LazyField) Reflect.set(fields, name, field.read());
  }
  return fields;
};

/** Like `requireFields`, but leaves each `LazyField` unread. */
export const requireLazyFields = (value: unknown): object => {
  if (value instanceof Opaque) value.refuse("lists the fields of");
  const fields = Object(value) as object;
  for (const name of Reflect.ownKeys(fields))
    if (!("value" in Reflect.getOwnPropertyDescriptor(fields, name)!))
      giveUp("it copies an object with a getter or a setter");
  return fields;
};

const requirePair = (pair: unknown): readonly unknown[] => {
  if (pair instanceof Opaque) pair.refuse("takes a key from");
  const [key, value] = Array.isArray(pair) ? pair : giveUp("it has an entry that is no list");
  return [requirePlain(key, "looks up"), value];
};

/**
 * Returns a call's arguments unchanged. Aborts symbolic execution if they include the spread of a
 * symbolic list, as in `f(...peers)`, since their positions are then unknown.
 */
export const requireNoSpread = (given: readonly unknown[]): readonly unknown[] => {
  for (const value of given) if (value instanceof OpaqueItems) value.refuse("passes all items of");
  return given;
};

/**
 * Concatenates lists and single items, for `concat` and `flat`. The result is symbolic if any of
 * the lists is.
 */
const joinLists = (execution: Execution, parts: readonly unknown[]): unknown =>
  parts.some((part) => part instanceof OpaqueList)
    ? flatten(entriesOf(parts))
    : execution.markCreated(parts.flat());

/** Evaluates `Array.from(source, map)`. A symbolic list can only be copied without `map`. */
const copyOf = (execution: Execution, apply: Apply, given: readonly unknown[]): unknown => {
  const [source, map, receiver] = given;
  if (map !== undefined && typeof map !== "function") giveUp("it calls from without a function");
  if (source instanceof OpaqueList && map === undefined) return new OpaqueList(source.entries);

  const isIterable = source instanceof Opaque || Symbol.iterator in Object(source);
  const items = isIterable
    ? itemsOf(source)
    : Array.from(requirePlain(source, "makes a list as long as") as ArrayLike<unknown>);
  return execution.markCreated(
    Array.from(items, (item, index) =>
      map === undefined ? item : apply(map, [item, index], receiver),
    ),
  );
};

/**
 * Evaluates `new Set`, `new Map`, `new Array` or `new RegExp`. Returns `NOT_NATIVE` for any other
 * class.
 */
export const constructNative = (
  execution: Execution,
  callee: unknown,
  given: readonly unknown[],
): unknown => {
  if (callee === Array)
    return execution.markCreated(
      Reflect.construct(Array, requirePlain(given, "makes a list as long as")),
    );
  if (callee === RegExp)
    return execution.markCreated(
      Reflect.construct(RegExp, requirePlain(given, "makes a pattern of")),
    );
  if (callee !== Set && callee !== Map) return NOT_NATIVE;

  const [source] = requireNoSpread(given);
  if (callee === Set && source instanceof OpaqueList) return setOf(execution, source);
  const items = Array.from(itemsOf(source ?? []), (item) =>
    callee === Map ? requirePair(item) : item,
  );
  // A native `Set` cannot tell whether two symbolic node ids are equal. But a single id is safe, as
  // in `new Set([self])`, with which a node starts to count its own vote.
  const isOwnVote = (part: object): boolean =>
    items.length === 1 && (isOpaqueRound(part) || (part instanceof OpaqueNode && part.isNamed));
  const verb = "makes a set or a map of";
  requirePlain(items, verb, callee === Set ? isOwnVote : isOpaqueRound);
  const collection: unknown = Reflect.construct(callee as typeof Set, [items]);
  return execution.markCreated(callee === Set ? collection : requirePlainKeys(collection, verb));
};
