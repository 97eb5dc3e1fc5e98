/**
 * Implements array and set methods on symbolic lists (`OpaqueList`), whose order and length are
 * unknown. Only methods whose results do not depend on the order are supported. A callback runs
 * once for each entry of the list, however many nodes that entry stands for.
 */
import { equal } from "../../../../models/language/protocol.ts";
import { nativeMethodOf } from "../../../model/functions/native-methods.ts";
import { minus, plus, type Term, times, variablesOf } from "../../../base/linear.ts";
import { type Execution, PARTIAL_SUM, termOf } from "./execution.ts";
import {
  type ListEntry,
  entriesOf,
  isAnyList,
  numberOf,
  OPAQUE_INDEX,
  OpaqueItems,
  OpaqueList,
  requirePlain,
} from "./opaque.ts";

/** Calls a function, such as the callback of `map`, in the interpreter. `receiver` is its `this`. */
export type Apply = (callee: unknown, given: readonly unknown[], receiver?: unknown) => unknown;

/**
 * Reads `length` of a symbolic list, or `size` of a symbolic set. Reading any other property aborts
 * symbolic execution.
 */
export const opaqueLengthOf = (list: OpaqueList, key: PropertyKey): unknown =>
  key === (list.isSet ? "size" : "length")
    ? numberOf(plus(...list.entries.map(({ count }) => count)))
    : list.refuse(`reads [${String(key)}] of`);

/**
 * Evaluates `list[name](...given)` for a list of unknown order and length, and refuses unsupported
 * methods or arguments.
 * @param apply calls a callback of the interpreted code.
 */
export const callListMethod = (
  execution: Execution,
  apply: Apply,
  list: OpaqueList,
  name: string,
  given: readonly unknown[],
): unknown => {
  const [first] = given;
  if (name === "reduce" && !list.isSet) return sumOf(execution, apply, list, given);
  const method = nativeMethodOf(list.isSet ? "set" : "array", name);
  const maxArguments = name === "concat" ? Infinity : Number(name !== "flat");
  if (!method?.ignoresOrder || given.length > maxArguments) list.refuse(`calls ${name} on`);
  if (first instanceof OpaqueItems && name !== "concat") first.refuse("passes all items of");

  const resultFor = (value: unknown): unknown => apply(first, [value, OPAQUE_INDEX, list]);
  const isKept = (value: unknown): boolean => execution.isTruthy(resultFor(value));
  const mapped = (): readonly ListEntry[] =>
    list.entries.map(({ value, count }) => ({
      value: execution.visitEntry(() => resultFor(value)),
      count,
    }));

  switch (name) {
    case "some":
      return execution.hasItem(list, isKept);
    case "every":
      return !execution.hasItem(list, (value) => !isKept(value));
    case "includes":
      return execution.hasItem(list, (value) => isSameItem(execution, value, first));
    case "has":
      requirePlain(first, "looks up");
      return execution.hasItem(list, (value) => isSameMember(value, first));
    case "filter":
      return new OpaqueList(
        list.entries.filter(({ value }) => execution.visitEntry(() => isKept(value))),
      );
    case "map":
      return new OpaqueList(mapped());
    case "flatMap":
      return flatten(mapped());
    case "flat":
      return flatten(list.entries);
    case "concat":
      return flatten(entriesOf([list, ...given]));
    default:
      return list.refuse(`calls ${name} on`);
  }
};

/** Compares two values as `Array.includes` does: like `===`, except that NaN equals NaN. */
export const isSameItem = (execution: Execution, item: unknown, wanted: unknown): boolean =>
  execution.isSame(item, wanted) || (Number.isNaN(item) && Number.isNaN(wanted));

/** Compares two set members structurally, as sets do while a model's code runs. */
const isSameMember = (member: unknown, wanted: unknown): boolean =>
  Object.is(member, wanted) || equal(member, wanted);

/**
 * Flattens a symbolic list by one level, as `Array.flat` does. Such a list has a count for each
 * value, so counts multiply: n inner lists with two copies of x each give 2n copies of x.
 */
export const flatten = (entries: readonly ListEntry[]): OpaqueList =>
  new OpaqueList(
    entries.flatMap((entry) => {
      const { value: inner, count: repeats } = entry;
      if (!isAnyList(inner)) return entry;
      return entriesOf(inner).map(({ value, count }) => ({
        value,
        count: productOf(repeats, count) ?? new OpaqueList([]).refuse("nests a list in"),
      }));
    }),
  );

/**
 * Multiplies two linear terms. Returns null if neither is constant, as the product is not linear.
 */
const productOf = (left: Term, right: Term): Term | null => {
  const first = numberOf(left);
  const second = numberOf(right);
  if (typeof first === "number") return times(first, right);
  return typeof second === "number" ? times(second, left) : null;
};

/**
 * Evaluates `new Set(list)` for a symbolic list, which stores each value with a count such as
 * `n - 1`. The result has one copy of each distinct value whose count is at least 1.
 */
export const setOf = (execution: Execution, { entries }: OpaqueList): OpaqueList => {
  const members: ListEntry[] = [];
  for (const { value, count } of entries) {
    requirePlain(value, "makes a set of");
    const isNew = !members.some((member) => isSameMember(member.value, value));
    if (isNew && execution.isAtLeast(count, 1)) members.push({ value, count: 1 });
  }
  return new OpaqueList(members, true);
};

/**
 * Evaluates `reduce` on a symbolic list. The callback must add an integer that depends only on the
 * item, as counting does; any other callback aborts symbolic execution.
 */
const sumOf = (
  execution: Execution,
  apply: Apply,
  list: OpaqueList,
  [callback, initial]: readonly unknown[],
): unknown => {
  const refuse = (): never => list.refuse("calls reduce, other than to count, on");
  const start = termOf(initial) ?? refuse();

  const parts = list.entries.map(({ value, count }) =>
    execution.visitEntry(() => {
      const sum = `${PARTIAL_SUM}${execution.visit}`;
      const result = apply(callback, [numberOf(sum), value, OPAQUE_INDEX, list]);
      const added = minus(termOf(result) ?? refuse(), sum);
      return variablesOf(added).length === 0 ? times(added[""] ?? 0, count) : refuse();
    }),
  );
  return numberOf(plus(start, ...parts));
};
