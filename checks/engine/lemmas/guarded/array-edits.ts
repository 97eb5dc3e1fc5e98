/**
 * The methods that cut or edit an array at positions, such as `slice` and `with`. The positions and
 * the length may both depend on the input. None of this mutates a list.
 */
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { derivedList } from "./access.ts";
import type { Bdd } from "./bdd.ts";
import { concatenate, countOf, indexed, itemAt, reversedArray } from "./lists.ts";
import { binaryOperation } from "./operators.ts";
import type { GuardedRun } from "./run.ts";
import { arrayOf, type Definite, type Guarded, type GuardedEntry, GuardedList } from "./values.ts";

const wholeNumberOf = (value: Definite): number =>
  value === Infinity || Number.isInteger(value)
    ? (value as number)
    : giveUp("it gives a list a position that is no whole number");

/** Counts a negative position from the end. The result may lie outside the array. */
const indexOf = (run: GuardedRun, { entries }: GuardedList, position: Guarded): Guarded =>
  run.each(position, (definite) =>
    wholeNumberOf(definite) < 0
      ? binaryOperation(run, "+", definite, countOf(run, entries))
      : definite,
  );

const notNegative = (run: GuardedRun, value: Guarded): Guarded =>
  run.each(value, (definite) => Math.max(0, wholeNumberOf(definite)));

/** The first index of a range. Beyond the array's end, the range is empty. */
const boundOf = (run: GuardedRun, array: GuardedList, position: Guarded): Guarded =>
  notNegative(run, indexOf(run, array, position));

const whereBetween = (run: GuardedRun, index: Guarded, start: Guarded, end: Guarded): Bdd =>
  run.bdd.and(
    run.where(binaryOperation(run, ">=", index, start)),
    run.where(binaryOperation(run, "<", index, end)),
  );

const itemsBetween = (
  run: GuardedRun,
  array: GuardedList,
  start: Guarded,
  end: Guarded,
): GuardedList =>
  new GuardedList(
    "array",
    indexed(run, array).map(([[guard, item], index]) => [
      run.bdd.and(guard, whereBetween(run, index, start, end)),
      item,
    ]),
  );

/** Replaces each item in a range by a value that is computed from its index. */
const replacedBetween = (
  run: GuardedRun,
  array: GuardedList,
  [start, end]: readonly [Guarded, Guarded],
  valueAt: (index: Guarded) => Guarded,
): GuardedList =>
  new GuardedList(
    "array",
    indexed(run, array).map(([[guard, { value }], index]) => {
      const isInside = run.bdd.and(guard, whereBetween(run, index, start, end));
      const replacement = run.under(isInside, () => valueAt(index));
      return [guard, { value: run.select(isInside, replacement, value) }];
    }),
  );

export const slicedArray = (
  run: GuardedRun,
  array: GuardedList,
  from: Guarded = 0,
  to: Guarded = Infinity,
): GuardedList => itemsBetween(run, array, boundOf(run, array, from), boundOf(run, array, to));

/** Returns what `splice` leaves of an array, and what it removes. */
export const splicedArray = (
  run: GuardedRun,
  array: GuardedList,
  given: readonly Guarded[],
): { readonly left: GuardedList; readonly removed: GuardedList } => {
  // A missing count removes all items after the start, but one that is undefined removes none.
  const [from = 0, count = given.length === 1 ? Infinity : 0, ...items] = given;
  const start = boundOf(run, array, from);
  const end = binaryOperation(run, "+", start, notNegative(run, count));
  const left = concatenate(run, "array", [
    itemsBetween(run, array, 0, start),
    arrayOf(items),
    itemsBetween(run, array, end, Infinity),
  ]);
  return { left, removed: itemsBetween(run, array, start, end) };
};

/** Returns `array.with(position, value)`. */
export const arrayWith = (
  run: GuardedRun,
  array: GuardedList,
  position: Guarded,
  value: Guarded,
): GuardedList => {
  const index = indexOf(run, array, position);
  const isInside = whereBetween(run, index, 0, countOf(run, array.entries));
  run.fail("replace an item that a list lacks", run.bdd.not(isInside));
  return replacedBetween(run, array, [index, binaryOperation(run, "+", index, 1)], () => value);
};

export const filledArray = (
  run: GuardedRun,
  array: GuardedList,
  value?: Guarded,
  from: Guarded = 0,
  to: Guarded = Infinity,
): GuardedList =>
  replacedBetween(run, array, [boundOf(run, array, from), boundOf(run, array, to)], () => value);

/** Returns what `copyWithin` makes of an array. */
export const copiedWithin = (
  run: GuardedRun,
  array: GuardedList,
  target: Guarded = 0,
  from?: Guarded,
  to?: Guarded,
): GuardedList => {
  const source = slicedArray(run, array, from, to);
  const start = boundOf(run, array, target);
  const end = binaryOperation(run, "+", start, countOf(run, source.entries));
  return replacedBetween(run, array, [start, end], (index) =>
    run.each(binaryOperation(run, "-", index, start), (at) => itemAt(run, source, at as number)),
  );
};

/**
 * Takes the first or the last item out of an array, for the inputs that satisfy `when`. If the order
 * is not known, that is any item that may be there, as for `array[0]`.
 */
export const withoutEnd = (
  run: GuardedRun,
  array: GuardedList,
  end: "first" | "last",
  when: Bdd,
): { readonly left: GuardedList; readonly removed: Guarded } => {
  const { bdd } = run;
  const { entries } = array;
  const numbers = derivedList(
    array,
    "array",
    entries.map(([guard, item], at) => [guard, { ...item, value: at }]),
  );
  const taken = itemAt(run, end === "first" ? numbers : reversedArray(run, numbers), 0);
  const left = entries.map(([guard, item], at): GuardedEntry => {
    const isTaken = run.where(taken, (number) => number === at);
    return [bdd.unless(guard, bdd.and(when, isTaken)), item];
  });
  return {
    left: derivedList(array, "array", left),
    removed: run.each(taken, (at) => entries[at as number]?.[1].value),
  };
};
