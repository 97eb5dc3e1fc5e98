/** The global functions of JavaScript that rules use, on guarded values. */
import { PURE_NATIVES } from "../../../model/functions/syntax/natives.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { entriesInOrder, guardedField, requireVisible } from "./access.ts";
import { fieldNamesIn } from "./equality.ts";
import { asOneList, itemAt, originOfPair, setOfArray, spreadOf, withItem } from "./lists.ts";
import { created, type GuardedCalls, mapItems } from "./methods.ts";
import { callOnReals, combine } from "./operators.ts";
import { newRecord, setField, spreadInto } from "./records.ts";
import type { GuardedRun } from "./run.ts";
import {
  arrayOf,
  type Definite,
  type Guarded,
  type GuardedEntry,
  GuardedFunction,
  GuardedList,
  GuardedRecord,
  NOT_THERE,
  isNullish,
} from "./values.ts";

/** Evaluates `[...value]`, and passes the array on. Each case gets its own call. */
export const withSpread = (
  run: GuardedRun,
  value: Guarded,
  use: (array: GuardedList) => Guarded,
): Guarded =>
  run.each(value, (definite) => {
    if (definite instanceof GuardedList) return use(spreadOf(run, definite));
    if (isNullish(definite)) return run.fail(`iterate over ${definite}`);
    return giveUp("it iterates over a value that is no collection");
  });

/** Returns `Math.max(...array)` or `Math.min(...array)`. */
export const extremeOf = (
  run: GuardedRun,
  { entries }: GuardedList,
  extreme: typeof Math.max,
): Guarded =>
  entries.reduceRight<Guarded>((best, [guard, { value }]) => {
    const compute = (one: Definite, other: Definite): Guarded =>
      typeof one === "number" && typeof other === "number" ? extreme(one, other) : NOT_THERE;
    return run.select(
      guard,
      run.under(guard, () => combine(run, best, value, compute, `Math.${extreme.name}`)),
      best,
    );
  }, extreme());

const listingOf = (run: GuardedRun, itemOf: (name: string, value: Guarded) => Guarded) =>
  new GuardedFunction(
    ([value]) =>
      run.each(value, (record) => {
        if (!(record instanceof GuardedRecord)) return giveUp("it lists the fields of no record");
        const entries = fieldNamesIn(record).map((name): GuardedEntry => [
          run.where(requireVisible(record.fieldOf(name)), (field) => field !== NOT_THERE),
          { value: itemOf(name, guardedField(run, record, name)) },
        ]);
        return created(run, new GuardedList("array", entries, record.isOrdered));
      }),
    1,
  );

const pairOf = (run: GuardedRun, pair: Guarded): readonly [key: Guarded, value: Guarded] => {
  const at = (index: number): Guarded =>
    run.each(pair, (definite) =>
      definite instanceof GuardedList && definite.kind === "array"
        ? itemAt(run, definite, index)
        : giveUp("it uses an entry that is no pair"),
    );
  return [at(0), at(1)];
};

const arrayFrom = (calls: GuardedCalls, [source, convert]: readonly Guarded[]): Guarded => {
  const { run } = calls;
  if (convert !== undefined && calls.arityOf(convert) > 2)
    giveUp("it passes Array.from a callback with many parameters");
  const iterable =
    source instanceof GuardedRecord
      ? callOnReals(run, (like: ArrayLike<unknown>) => Array.from(like), [source])
      : source;
  return withSpread(run, iterable, (array) =>
    created(run, convert === undefined ? array : mapItems(calls, array, convert)),
  );
};

/** Returns the interpreter's version of a global function; undefined if it has none. */
export const libraryFunctionOf = (
  calls: GuardedCalls,
  callee: Function,
): GuardedFunction | undefined => {
  const { run } = calls;
  switch (callee) {
    case Math.max:
    case Math.min:
      return new GuardedFunction(
        ([array]) => extremeOf(run, array as GuardedList, callee as typeof Math.max),
        Infinity,
        true,
      );
    case Boolean:
      return new GuardedFunction(([value]) => run.boolean(run.where(value)), 1);
    case Number:
    case String:
      return new GuardedFunction(
        (given) => callOnReals(run, callee as () => unknown, given.slice(0, 1)),
        1,
      );
    case Array.isArray:
      return new GuardedFunction(
        ([value]) =>
          run.boolean(
            run.where(
              value,
              (definite) => definite instanceof GuardedList && definite.kind === "array",
            ),
          ),
        1,
      );
    case Array.from:
      return new GuardedFunction((given) => arrayFrom(calls, given));
    case Object.keys:
      return listingOf(run, (name) => name);
    case Object.values:
      return listingOf(run, (_, value) => value);
    case Object.entries:
      return listingOf(run, (...pair) => arrayOf(pair));
    case Object.fromEntries:
      return new GuardedFunction(([pairs]) => {
        const record = newRecord(run);
        for (const [guard, { value }] of entriesInOrder(run, spreadOf(run, asOneList(run, pairs))))
          run.under(guard, () => void setField(run, record, ...pairOf(run, value), guard));
        return record;
      });
    case Object.assign:
      return new GuardedFunction(([target, ...sources]) =>
        run.each(target, (record) => {
          if (!(record instanceof GuardedRecord)) return giveUp("it assigns to no record");
          for (const source of sources)
            spreadInto(run, record, source, [], run.mutate(record.creation));
          return record;
        }),
      );
    default:
      // A copy of an argument would hide a later change of that argument.
      if (!PURE_NATIVES.has(callee) || callee === Array.of) return undefined;
      return new GuardedFunction((given) => callOnReals(run, callee as () => unknown, given));
  }
};

/** Evaluates `new Set(source)` or `new Map(source)`. */
export const constructCollection = (
  run: GuardedRun,
  callee: Definite,
  source: Guarded,
): Guarded => {
  if (callee !== Set && callee !== Map) return giveUp("it creates an object of a class");
  const kind = callee === Set ? "set" : "map";
  return run.each(source, (definite) => {
    if (isNullish(definite)) return created(run, new GuardedList(kind, []));
    if (definite instanceof GuardedList && definite.kind === "map" && kind === "map")
      return created(run, new GuardedList(kind, definite.entries, definite.isOrdered));
    return withSpread(run, definite, (array) =>
      created(run, kind === "set" ? setOfArray(run, array) : mapOfPairs(run, array)),
    );
  });
};

const mapOfPairs = (run: GuardedRun, array: GuardedList): GuardedList => {
  const itemOf = (pair: Guarded) => {
    const [key, value] = pairOf(run, pair);
    return { key, value };
  };
  // The leading pairs that come unchanged from one map of the state have distinct keys.
  const origins = array.entries.map(([, { value }]) =>
    value instanceof GuardedList ? originOfPair(value) : undefined,
  );
  const firstNew = origins.findIndex(
    (origin, at) => origin === undefined || origin.map !== origins[0]?.map || at >= array.distinct,
  );
  const stored = firstNew < 0 ? origins.length : firstNew;
  const kept = array.entries
    .slice(0, stored)
    .map(([guard, { value, rank }], at): GuardedEntry => [
      guard,
      { ...itemOf(value), rank, slot: origins[at]!.slot },
    ]);

  let map = new GuardedList("map", kept, array.isOrdered || stored === 0);
  const others = new GuardedList("array", array.entries.slice(stored), array.isOrdered);
  for (const [guard, { value }] of entriesInOrder(run, others))
    run.under(guard, () => void (map = withItem(run, map, itemOf(value), guard)));
  return map;
};
