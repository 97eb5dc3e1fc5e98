/** The fields and methods of arrays, sets, maps and iterators, on guarded values. */
import { nativeMethodOf } from "../../../model/functions/native-methods.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { derivedList, entriesInOrder, guardedEntries } from "./access.ts";
import { ALWAYS, type Bdd, NEVER } from "./bdd.ts";
import { whereEqual, whereSame } from "./equality.ts";
import {
  concatenate,
  countOf,
  asOneList,
  indexed,
  itemAt,
  reversedArray,
  spreadOf,
  whereHeld,
  withItem,
  withoutKey,
} from "./lists.ts";
import { binaryOperation, callOnReals } from "./operators.ts";
import type { GuardedRun } from "./run.ts";
import { sortedArray } from "./sorting.ts";
import {
  arrayOf,
  type GuardedCase,
  guardedCases,
  type Definite,
  type Guarded,
  type GuardedEntry,
  GuardedFunction,
  GuardedList,
  type Rank,
} from "./values.ts";

/** Lets a built-in function, such as `filter`, call a callback of the model through the interpreter. */
export interface GuardedCalls {
  readonly run: GuardedRun;
  call(callee: Guarded, given: readonly Guarded[]): Guarded;
  /** The number of arguments that a function can see. */
  arityOf(callee: Guarded): number;
}

type Method = (calls: GuardedCalls, list: GuardedList, ...given: Guarded[]) => Guarded;

/** Lets the interpreted code change a list that a built-in function has just made. */
export const created = (run: GuardedRun, list: GuardedList): GuardedList => {
  list.creation = run.create();
  return list;
};

const replaceEntries = (
  list: GuardedList,
  { entries, isOrdered, precedes }: GuardedList,
): GuardedList => {
  list.entries = entries;
  list.isOrdered = isOrdered;
  list.precedes = precedes;
  if (list.kind === "array") list.distinct = 0;
  return list;
};

/** Runs code that reads collections step by step, and so must not change them. */
export const whileIterating = <T>(run: GuardedRun, value: Guarded, iterate: () => T): T => {
  const lists = guardedCases(value).flatMap(([, one]) => (one instanceof GuardedList ? [one] : []));
  const creations = lists.flatMap((list) => (list.iteration?.source ?? list).creation ?? []);
  const isLazy = lists.some(({ iteration }) => iteration?.isLazy);
  const { mutations } = run;

  for (const creation of creations) creation.readers++;
  const result = iterate();
  for (const creation of creations) creation.readers--;
  // The callback has run for all items already, so it has missed the changes between them.
  if (isLazy && run.mutations !== mutations)
    giveUp(
      "it changes a value while it reads an iterator with a callback; spread that into an array",
    );
  return result;
};

/** Calls a callback on each item, and returns the list whose entries the results belong to. */
const applyToItems = (
  calls: GuardedCalls,
  array: GuardedList,
  callback: Guarded,
): { readonly list: GuardedList; readonly results: readonly Guarded[] } => {
  const { run } = calls;
  const visits = calls.arityOf(callback) > 1 ? indexed(run, array) : null;
  const list = visits
    ? new GuardedList(
        "array",
        visits.map(([entry]) => entry),
      )
    : array;
  const results = list.entries.map(([guard, { value }], at) =>
    run.under(guard, () =>
      run.withoutEffects(() =>
        calls.call(callback, visits ? [value, visits[at]![1], array] : [value]),
      ),
    ),
  );
  return { list, results };
};

const filterItems = (
  calls: GuardedCalls,
  array: GuardedList,
  test: Guarded,
  wanted = true,
): GuardedList => {
  const { run } = calls;
  const { list, results } = applyToItems(calls, array, test);
  const entries = list.entries.map(([guard, item], at): GuardedEntry => [
    run.bdd.and(
      guard,
      run.where(results[at], (result) => Boolean(result) === wanted),
    ),
    item,
  ]);
  const filtered = derivedList(list, "array", entries);
  filtered.distinct = entries.slice(0, list.distinct).filter(([guard]) => guard !== NEVER).length;
  return filtered;
};

export const mapItems = (
  calls: GuardedCalls,
  array: GuardedList,
  convert: Guarded,
): GuardedList => {
  const { list, results } = applyToItems(calls, array, convert);
  const entries = list.entries.map(([guard, item], at): GuardedEntry => [
    guard,
    { ...item, slot: undefined, value: results[at] },
  ]);
  return derivedList(list, "array", entries);
};

/** Replaces each item that is an array by its items. */
const flatItems = (run: GuardedRun, { entries, isOrdered }: GuardedList): GuardedList => {
  const { bdd } = run;
  const parts = entries.flatMap(([outer, { value, rank }]) =>
    guardedCases(value).flatMap(([is, one]) => {
      const isArray = one instanceof GuardedList && one.kind === "array";
      const inner = isArray ? entriesInOrder(run, one) : arrayOf([one]).entries;
      return inner.map(([guard, item], at): GuardedEntry => {
        const ranks = () => rank!().map(([has, first]): GuardedCase<Rank> => [has, [...first, at]]);
        return [bdd.all([outer, is, guard]), { value: item.value, rank: rank && ranks }];
      });
    }),
  );
  return new GuardedList("array", parts, isOrdered);
};

const whereAny = ({ bdd }: GuardedRun, { entries }: GuardedList): Bdd =>
  bdd.any(entries.map(([guard]) => guard));

/** The index of the first entry that passes a test; -1 if none does. */
const firstIndex = (
  run: GuardedRun,
  array: GuardedList,
  test: (item: Guarded, index: Guarded) => Guarded,
): Guarded =>
  indexed(run, array).reduceRight<Guarded>((rest, [[guard, { value }], index]) => {
    const passes = run.under(guard, () => run.withoutEffects(() => test(value, index)));
    return run.select(run.bdd.and(guard, run.where(passes)), index, rest);
  }, -1);

const slice: Method = ({ run }, array, from = 0, to = Infinity) => {
  if (from === 0 && to === Infinity) return spreadOf(run, array);
  const length = countOf(run, array.entries);
  const [start, end] = [from, to].map((bound) =>
    run.each(bound, (definite) => {
      if (definite !== Infinity && !Number.isInteger(definite))
        giveUp("it slices at no whole number");
      return (definite as number) < 0 ? binaryOperation(run, "+", definite, length) : definite;
    }),
  );
  const entries = indexed(run, array).map(([[guard, item], index]): GuardedEntry => {
    const isInside = [
      binaryOperation(run, ">=", index, start),
      binaryOperation(run, "<", index, end),
    ];
    return [run.bdd.all([guard, ...isInside.map((test) => run.where(test))]), item];
  });
  return new GuardedList("array", entries);
};

const toSorted: Method = (calls, array, compare) => {
  const asTexts = (one: unknown, other: unknown): number =>
    Number(String(one) > String(other)) - Number(String(one) < String(other));
  return sortedArray(calls.run, array, (...pair) =>
    compare === undefined ? callOnReals(calls.run, asTexts, pair) : calls.call(compare, pair),
  );
};

/** Visits the items in order, each with its index if the callback can see that. */
const visitItems = (
  { run }: GuardedCalls,
  array: GuardedList,
  seesIndex: boolean,
  visit: (guard: Bdd, given: readonly Guarded[]) => void,
): void =>
  whileIterating(run, array, () => {
    if (!seesIndex)
      for (const [guard, { value }] of entriesInOrder(run, array)) visit(guard, [value]);
    else
      for (const [[guard, { value }], index] of indexed(run, array))
        visit(guard, [value, index, array]);
  });

const reduce: Method = (calls, array, combine, ...start) => {
  const { run } = calls;
  const { bdd } = run;
  let sum = start[0];
  let hasSum = start.length > 0 ? ALWAYS : NEVER;
  visitItems(calls, array, calls.arityOf(combine) > 2, (guard, given) => {
    const goesOn = bdd.and(guard, hasSum);
    const next = run.under(goesOn, () => calls.call(combine, [sum, ...given]));
    sum = run.merge([
      [goesOn, next],
      [bdd.unless(guard, hasSum), given[0]],
      [bdd.not(guard), sum],
    ]);
    hasSum = bdd.or(hasSum, guard);
  });
  run.fail("reduce an empty list", bdd.not(hasSum));
  return sum;
};

const forEach: Method = (calls, array, visit) =>
  void visitItems(calls, array, calls.arityOf(visit) > 1, (guard, given) =>
    calls.run.under(guard, () => calls.call(visit, given)),
  );

/** Changes an array for the inputs on the current path. */
const inPlace =
  (change: (calls: GuardedCalls, array: GuardedList, ...given: Guarded[]) => Guarded): Method =>
  (calls, array, ...given) => {
    const { run } = calls;
    const when = run.mutate(array.creation);
    const changed = change(calls, array, ...given) as GuardedList;
    return replaceEntries(
      array,
      when === ALWAYS ? changed : mergedLists(run, when, changed, array),
    );
  };

const mergedLists = (
  run: GuardedRun,
  when: Bdd,
  then: GuardedList,
  otherwise: GuardedList,
): GuardedList => {
  const guarded = (guard: Bdd, list: GuardedList): GuardedList =>
    new GuardedList(
      "array",
      list.entries.map(([is, item]) => [run.bdd.and(guard, is), item]),
      list.isOrdered,
    );
  return concatenate(run, "array", [guarded(when, then), guarded(run.bdd.not(when), otherwise)]);
};

/** Methods that iterators share with arrays. */
const SEARCHES: Readonly<Record<string, Method>> = {
  some: (calls, array, test) =>
    calls.run.boolean(whereAny(calls.run, filterItems(calls, array, test))),
  every: (calls, array, test) =>
    calls.run.boolean(
      calls.run.bdd.not(whereAny(calls.run, filterItems(calls, array, test, false))),
    ),
  find: (calls, array, test) => itemAt(calls.run, filterItems(calls, array, test), 0),
  reduce,
  forEach,
};

/** Methods of arrays that return a new array. */
const COPIES: Readonly<Record<string, Method>> = {
  filter: (calls, array, test) => filterItems(calls, array, test),
  map: mapItems,
  flatMap: (calls, array, convert) => flatItems(calls.run, mapItems(calls, array, convert)),
  flat: ({ run }, array, depth = 1) =>
    depth === 1 ? flatItems(run, array) : giveUp("it flattens deeply"),
  concat: ({ run }, array, ...others) =>
    concatenate(run, "array", [array, flatItems(run, arrayOf(others))]),
  toReversed: ({ run }, array) => reversedArray(run, array),
  slice,
  toSorted,
};

const OF_ARRAYS: Readonly<Record<string, Method>> = {
  ...SEARCHES,
  findLast: (calls, array, test) =>
    itemAt(calls.run, reversedArray(calls.run, filterItems(calls, array, test)), 0),
  findIndex: (calls, array, test) =>
    firstIndex(calls.run, array, (...given) => calls.call(test, [...given, array])),
  indexOf: ({ run }, array, sought) =>
    firstIndex(run, array, (item) => run.boolean(whereSame(run, item, sought))),
  includes: ({ run }, { entries }, sought) =>
    run.boolean(
      run.bdd.any(
        entries.map(([guard, { value }]) => run.bdd.and(guard, whereSame(run, value, sought))),
      ),
    ),
  at: ({ run }, array, index) =>
    run.each(index, (at) => {
      if (typeof at !== "number" || !Number.isInteger(at))
        return giveUp("it reads at no whole number");
      return at >= 0 ? itemAt(run, array, at) : itemAt(run, reversedArray(run, array), -at - 1);
    }),
  join: ({ run }, array, separator) =>
    callOnReals(run, (items: unknown[], between?: string) => items.join(between), [
      array,
      separator,
    ]),
  sort: inPlace(toSorted),
  reverse: inPlace(({ run }, array) => reversedArray(run, array)),
};

const otherSetOf = (run: GuardedRun, other: Guarded): GuardedList => {
  const members = asOneList(run, other);
  return members.kind === "set" ? members : giveUp("it combines a set with another kind of value");
};

/** Returns the members of a set that another set has, or else those that it lacks. */
const subsetOf = (
  run: GuardedRun,
  set: GuardedList,
  other: Guarded,
  isShared: boolean,
): GuardedList => {
  const members = otherSetOf(run, other);
  const entries = guardedEntries(run, set).map(([guard, item]): GuardedEntry => {
    const held = whereHeld(run, members, item.value);
    return [
      isShared ? run.bdd.and(guard, held) : run.bdd.unless(guard, held),
      { ...item, rank: undefined },
    ];
  });
  return created(run, new GuardedList("set", entries, false));
};

const OF_KEYED: Readonly<Record<string, Method>> = {
  has: ({ run }, list, key) => run.boolean(whereHeld(run, list, key)),
  delete: ({ run }, list, key) => {
    const held = whereHeld(run, list, key);
    replaceEntries(list, withoutKey(run, list, key, run.mutate(list.creation)));
    return run.boolean(held);
  },
};

const OF_SETS: Readonly<Record<string, Method>> = {
  ...OF_KEYED,
  add: ({ run }, set, value) =>
    replaceEntries(set, withItem(run, set, { value }, run.mutate(set.creation))),
  intersection: ({ run }, set, other) => subsetOf(run, set, other, true),
  difference: ({ run }, set, other) => subsetOf(run, set, other, false),
  isSubsetOf: ({ run }, set, other) =>
    run.boolean(run.bdd.not(whereAny(run, subsetOf(run, set, other, false)))),
  union: ({ run }, set, other) =>
    created(
      run,
      concatenate(run, "set", [
        spreadOf(run, set),
        subsetOf(run, otherSetOf(run, other), set, false),
      ]),
    ),
  forEach: (calls, set, visit) =>
    calls.arityOf(visit) > 1
      ? giveUp("it passes a set's member twice")
      : forEach(calls, set, visit),
};

const OF_MAPS: Readonly<Record<string, Method>> = {
  ...OF_KEYED,
  get: ({ run }, map, sought) => {
    const hits = map.entries.map(([guard, { key, value }]): GuardedCase<Guarded> => [
      run.bdd.and(guard, whereEqual(run, key, sought)),
      value,
    ]);
    return run.merge([
      ...hits,
      [run.bdd.not(run.bdd.any(hits.map(([guard]) => guard))), undefined],
    ]);
  },
  set: ({ run }, map, key, value) =>
    replaceEntries(map, withItem(run, map, { key, value }, run.mutate(map.creation))),
  forEach: (calls, map, visit) =>
    whileIterating(calls.run, map, () => {
      for (const [guard, { key, value }] of entriesInOrder(calls.run, map))
        calls.run.under(guard, () => calls.call(visit, [value, key, map]));
      return undefined;
    }),
};

const iteratorOf = (
  run: GuardedRun,
  source: GuardedList,
  items: GuardedList,
  isLazy: boolean,
): GuardedList => {
  const iterator = derivedList(items, "iterator", items.entries);
  iterator.distinct = items.distinct;
  iterator.iteration = { source, mutations: run.mutations, isLazy };
  return iterator;
};

/** Returns what `values()`, `keys()` or `entries()` of a collection yields. */
const viewOf = (run: GuardedRun, list: GuardedList, name: string): GuardedList => {
  const { kind } = list;
  if (kind === "map" && name !== "entries") {
    const part = name === "keys" ? "key" : "value";
    const parts = list.entries.map(([guard, item]): GuardedEntry => [
      guard,
      { value: item[part], rank: item.rank },
    ]);
    return derivedList(list, "array", parts);
  }
  if (kind === "map" || name === "values" || (kind === "set" && name === "keys"))
    return spreadOf(run, list);
  if (kind === "set") return giveUp("it lists the entries of a set");
  const visits = indexed(run, list).map(([[guard, { value }], index]): GuardedEntry => [
    guard,
    { value: name === "keys" ? index : arrayOf([index, value]) },
  ]);
  return new GuardedList("array", visits);
};

/** The most arguments that each method is followed with; 1 unless it is listed. */
const MAX_ARGUMENTS: Readonly<Record<string, number>> = {
  concat: Infinity,
  reduce: 2,
  set: 2,
  slice: 2,
};

/** A method that calls back throws unless it gets a function, even if it would never call it. */
const requireCallback = (
  run: GuardedRun,
  list: GuardedList,
  name: string,
  callback: Guarded,
): void => {
  const use = nativeMethodOf(list.kind, name)?.callback;
  if (use === undefined) return;

  const isValid = (value: Definite): boolean =>
    value === undefined
      ? use === "compare"
      : value instanceof GuardedFunction || typeof value === "function";
  run.fail(
    `pass ${name} no function`,
    run.where(callback, (definite) => !isValid(definite)),
  );
};

const methodOf = (calls: GuardedCalls, list: GuardedList, name: string): Method | undefined => {
  const { run } = calls;
  const own = (table: Readonly<Record<string, Method>>) =>
    Object.hasOwn(table, name) ? table[name] : undefined;
  if (list.kind === "iterator") {
    if (name === "toArray") return () => created(run, spreadOf(run, list));
    const search = own(SEARCHES);
    const helper = name === "map" || name === "filter" ? COPIES[name] : undefined;
    if (search === undefined && helper === undefined) return undefined;
    return (_, __, callback, ...rest) => {
      // An iterator passes a callback no third argument, where an array passes itself.
      if (calls.arityOf(callback) > (name === "reduce" ? 3 : 2))
        giveUp(`it passes ${name} a callback with many parameters`);
      const source = list.iteration?.source ?? list;
      const result = whileIterating(run, list, () =>
        (search ?? helper)!(calls, spreadOf(run, list), callback, ...rest),
      );
      return helper ? iteratorOf(run, source, result as GuardedList, true) : result;
    };
  }

  if (["values", "keys", "entries"].includes(name))
    return () => iteratorOf(run, list, viewOf(run, list, name), false);
  if (list.kind !== "array") return own(list.kind === "set" ? OF_SETS : OF_MAPS);
  const copy = own(COPIES);
  return copy ? (...given) => created(run, copy(...given) as GuardedList) : own(OF_ARRAYS);
};

/** Returns `list[key]`, where a method is bound to the list. */
export const memberOfList = (calls: GuardedCalls, list: GuardedList, key: string): Guarded => {
  const { run } = calls;
  const isArray = list.kind === "array";
  if (list.kind !== "iterator" && key === (isArray ? "length" : "size"))
    return countOf(run, guardedEntries(run, list));
  if (isArray && `${Number(key)}` === key) return itemAt(run, list, Number(key));

  if (isArray && key === "push")
    return new GuardedFunction(
      ([items]) => {
        const when = run.mutate(list.creation);
        const pushed = mergedLists(run, when, items as GuardedList, arrayOf([]));
        return countOf(
          run,
          replaceEntries(list, concatenate(run, "array", [list, pushed])).entries,
        );
      },
      Infinity,
      true,
    );

  const method = methodOf(calls, list, key) ?? giveUp(`it uses ${key} of a collection`);
  return new GuardedFunction((given) => {
    if (given.length > (MAX_ARGUMENTS[key] ?? 1)) giveUp(`it passes ${key} a further argument`);
    requireCallback(run, list, key, given[0]);
    return method(calls, list, ...given);
  });
};
