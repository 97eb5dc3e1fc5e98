/** The fields and methods of arrays, sets, maps and iterators, on guarded values. */
import { nativeMethodOf } from "../../../model/functions/native-methods.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { derivedList, entriesInOrder, guardedEntries } from "./access.ts";
import {
  arrayWith,
  copiedWithin,
  filledArray,
  slicedArray,
  splicedArray,
  withoutEnd,
} from "./array-edits.ts";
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
  whereAny,
  whereHeld,
  withItem,
  withoutKey,
} from "./lists.ts";
import { callOnReals } from "./operators.ts";
import type { GuardedRun } from "./run.ts";
import {
  asOtherSet,
  setDifferenceOf,
  intersectionOf,
  symmetricDifferenceOf,
  unionOf,
  whereDisjoint,
  whereSubset,
} from "./set-algebra.ts";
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
  GuardedRecord,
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

/** The side of an array from which a method starts. */
type End = "first" | "last";

const startingAt = <T>(end: End, items: readonly T[]): readonly T[] =>
  end === "first" ? items : items.toReversed();

/** The index of the first or the last item that passes a test; -1 if none does. */
const indexWhere = (
  run: GuardedRun,
  array: GuardedList,
  end: End,
  test: (item: Guarded, index: Guarded) => Guarded,
): Guarded =>
  startingAt(end, indexed(run, array)).reduceRight<Guarded>((rest, [[guard, { value }], index]) => {
    const passes = run.under(guard, () => run.withoutEffects(() => test(value, index)));
    return run.select(run.bdd.and(guard, run.where(passes)), index, rest);
  }, -1);

const findIndexFrom =
  (end: End): Method =>
  (calls, array, test) =>
    indexWhere(calls.run, array, end, (...given) => calls.call(test, [...given, array]));

const indexOfFrom =
  (end: End): Method =>
  ({ run }, array, sought) =>
    indexWhere(run, array, end, (item) => run.boolean(whereSame(run, item, sought)));

/** A copy of a whole array does not depend on its order. */
const slice: Method = ({ run }, array, from = 0, to = Infinity) =>
  from === 0 && to === Infinity ? spreadOf(run, array) : slicedArray(run, array, from, to);

const join: Method = ({ run }, array, separator) =>
  callOnReals(run, (items: unknown[], between?: string) => items.join(between), [array, separator]);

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
  end: End,
  seesIndex: boolean,
  visit: (guard: Bdd, given: readonly Guarded[]) => void,
): void =>
  whileIterating(run, array, () => {
    if (!seesIndex)
      for (const [guard, { value }] of startingAt(end, entriesInOrder(run, array)))
        visit(guard, [value]);
    else
      for (const [[guard, { value }], index] of startingAt(end, indexed(run, array)))
        visit(guard, [value, index, array]);
  });

const reduceFrom =
  (end: End): Method =>
  (calls, array, combine, ...start) => {
    const { run } = calls;
    const { bdd } = run;
    let sum = start[0];
    let hasSum = start.length > 0 ? ALWAYS : NEVER;
    visitItems(calls, array, end, calls.arityOf(combine) > 2, (guard, given) => {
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
  void visitItems(calls, array, "first", calls.arityOf(visit) > 1, (guard, given) =>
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

const splice: Method = (calls, array, ...given) => {
  const { left, removed } = splicedArray(calls.run, array, given);
  inPlace(() => left)(calls, array);
  return created(calls.run, removed);
};

const takeFrom =
  (end: End): Method =>
  ({ run }, array) => {
    const { left, removed } = withoutEnd(run, array, end, run.mutate(array.creation));
    replaceEntries(array, left);
    return removed;
  };

/** Returns the method `unshift` or `push` of an array, whose arguments may vary in number. */
const inserterAt = (run: GuardedRun, array: GuardedList, end: End): GuardedFunction =>
  new GuardedFunction(
    ([items]) => {
      const added = mergedLists(run, run.mutate(array.creation), items as GuardedList, arrayOf([]));
      const longer = concatenate(run, "array", startingAt(end, [added, array]));
      return countOf(run, replaceEntries(array, longer).entries);
    },
    Infinity,
    true,
  );

/** Methods that iterators share with arrays. */
const SEARCHES: Readonly<Record<string, Method>> = {
  some: (calls, array, test) =>
    calls.run.boolean(whereAny(calls.run, filterItems(calls, array, test))),
  every: (calls, array, test) =>
    calls.run.boolean(
      calls.run.bdd.not(whereAny(calls.run, filterItems(calls, array, test, false))),
    ),
  find: (calls, array, test) => itemAt(calls.run, filterItems(calls, array, test), 0),
  reduce: reduceFrom("first"),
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
  toSpliced: ({ run }, array, ...given) => splicedArray(run, array, given).left,
  with: ({ run }, array, position, value) => arrayWith(run, array, position, value),
};

const OF_ARRAYS: Readonly<Record<string, Method>> = {
  ...SEARCHES,
  findLast: (calls, array, test) =>
    itemAt(calls.run, reversedArray(calls.run, filterItems(calls, array, test)), 0),
  findIndex: findIndexFrom("first"),
  findLastIndex: findIndexFrom("last"),
  indexOf: indexOfFrom("first"),
  lastIndexOf: indexOfFrom("last"),
  reduceRight: reduceFrom("last"),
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
  join,
  toString: (calls: GuardedCalls, array: GuardedList) => join(calls, array),
  sort: inPlace(toSorted),
  reverse: inPlace(({ run }, array) => reversedArray(run, array)),
  fill: inPlace(({ run }, array, ...given) => filledArray(run, array, ...given)),
  copyWithin: inPlace(({ run }, array, ...given) => copiedWithin(run, array, ...given)),
  splice,
  shift: takeFrom("first"),
  pop: takeFrom("last"),
};

const OF_KEYED: Readonly<Record<string, Method>> = {
  has: ({ run }, list, key) => run.boolean(whereHeld(run, list, key)),
  delete: ({ run }, list, key) => {
    const held = whereHeld(run, list, key);
    replaceEntries(list, withoutKey(run, list, key, run.mutate(list.creation)));
    return run.boolean(held);
  },
  clear: ({ run }, list) => {
    const when = run.mutate(list.creation);
    const left = list.entries.map(([guard, item]): GuardedEntry => [
      run.bdd.unless(guard, when),
      item,
    ]);
    return void replaceEntries(list, derivedList(list, list.kind, left));
  },
  forEach: (calls, list, visit) =>
    whileIterating(calls.run, list, () => {
      for (const [guard, { key, value }] of entriesInOrder(calls.run, list))
        calls.run.under(guard, () =>
          calls.call(visit, [value, list.kind === "map" ? key : value, list]),
        );
      return undefined;
    }),
};

const combining =
  (combine: typeof unionOf): Method =>
  ({ run }, set, other) =>
    created(run, combine(run, set, asOtherSet(run, other)));

const comparing =
  (compare: typeof whereSubset): Method =>
  ({ run }, set, other) =>
    run.boolean(compare(run, set, asOtherSet(run, other)));

const OF_SETS: Readonly<Record<string, Method>> = {
  ...OF_KEYED,
  add: ({ run }, set, value) =>
    replaceEntries(set, withItem(run, set, { value }, run.mutate(set.creation))),
  union: combining(unionOf),
  intersection: combining(intersectionOf),
  difference: combining(setDifferenceOf),
  symmetricDifference: combining(symmetricDifferenceOf),
  isSubsetOf: comparing(whereSubset),
  isSupersetOf: comparing((run, set, other) => whereSubset(run, other, set)),
  isDisjointFrom: comparing(whereDisjoint),
};

const get: Method = ({ run }, map, sought) => {
  const hits = map.entries.map(([guard, { key, value }]): GuardedCase<Guarded> => [
    run.bdd.and(guard, whereEqual(run, key, sought)),
    value,
  ]);
  return run.merge([...hits, [run.bdd.not(run.bdd.any(hits.map(([guard]) => guard))), undefined]]);
};

const getOrInsert = (
  calls: GuardedCalls,
  map: GuardedList,
  key: Guarded,
  compute: () => Guarded,
): Guarded => {
  const { run } = calls;
  run.under(run.bdd.not(whereHeld(run, map, key)), () => {
    const value = compute();
    return replaceEntries(map, withItem(run, map, { key, value }, run.mutate(map.creation)));
  });
  return get(calls, map, key);
};

const OF_MAPS: Readonly<Record<string, Method>> = {
  ...OF_KEYED,
  get,
  set: ({ run }, map, key, value) =>
    replaceEntries(map, withItem(run, map, { key, value }, run.mutate(map.creation))),
  getOrInsert: (calls, map, key, value) => getOrInsert(calls, map, key, () => value),
  getOrInsertComputed: (calls, map, key, compute) =>
    getOrInsert(calls, map, key, () => calls.call(compute, [key])),
};

/** Unlike a position in an array, an iterator's limit must not be negative. */
const limitOf = (run: GuardedRun, limit: Guarded): Guarded => {
  run.fail(
    "pass an iterator no count",
    run.where(limit, (count) => typeof count !== "number" || count < 0),
  );
  return limit;
};

/** Methods of iterators that return another. Each gets the items of its receiver as an array. */
const ITERATOR_HELPERS: Readonly<Record<string, Method>> = {
  map: mapItems,
  filter: COPIES["filter"]!,
  flatMap: (calls, array, convert) => {
    const { run } = calls;
    // An iterator flattens any collection, and an array only other arrays.
    const spreading = new GuardedFunction(
      (given) =>
        run.each(calls.call(convert, given), (items) => spreadOf(run, asOneList(run, items))),
      calls.arityOf(convert),
    );
    return flatItems(run, mapItems(calls, array, spreading));
  },
  take: ({ run }, array, limit) => slicedArray(run, array, 0, limitOf(run, limit)),
  drop: ({ run }, array, limit) => slicedArray(run, array, limitOf(run, limit)),
};

/** This uses the iterator up, so the interpreter gives up if the code asks it for a second item. */
const next: Method = ({ run }, iterator) => {
  const items = spreadOf(run, iterator);
  const done = run.boolean(run.bdd.not(whereAny(run, items)));
  return new GuardedRecord({ value: itemAt(run, items, 0), done });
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
  if (kind === "set") {
    const pairs = guardedEntries(run, list).map(([guard, { value, rank }]): GuardedEntry => [
      guard,
      { value: arrayOf([value, value]), rank },
    ]);
    return new GuardedList("array", pairs, list.isOrdered);
  }
  const visits = indexed(run, list).map(([[guard, { value }], index]): GuardedEntry => [
    guard,
    { value: name === "keys" ? index : arrayOf([index, value]) },
  ]);
  return new GuardedList("array", visits);
};

/** The most arguments that each method is followed with; 1 unless it is listed. */
const MAX_ARGUMENTS: Readonly<Record<string, number>> = {
  concat: Infinity,
  copyWithin: 3,
  fill: 3,
  getOrInsert: 2,
  getOrInsertComputed: 2,
  reduce: 2,
  reduceRight: 2,
  set: 2,
  slice: 2,
  splice: Infinity,
  toSpliced: Infinity,
  with: 2,
};

/** A method that calls back throws unless it gets a function, even if it would never call it. */
const requireCallback = (
  run: GuardedRun,
  list: GuardedList,
  name: string,
  given: readonly Guarded[],
): void => {
  const use = nativeMethodOf(list.kind, name)?.callback;
  if (use === undefined) return;

  const isValid = (value: Definite): boolean =>
    value === undefined
      ? use === "compare"
      : value instanceof GuardedFunction || typeof value === "function";
  run.fail(
    `pass ${name} no function`,
    run.where(given[use === "compute" ? 1 : 0], (definite) => !isValid(definite)),
  );
};

const methodOf = (calls: GuardedCalls, list: GuardedList, name: string): Method | undefined => {
  const { run } = calls;
  const own = (table: Readonly<Record<string, Method>>) =>
    Object.hasOwn(table, name) ? table[name] : undefined;
  if (list.kind === "iterator") {
    if (name === "toArray") return () => created(run, spreadOf(run, list));
    if (name === "next") return next;
    const search = own(SEARCHES);
    const helper = own(ITERATOR_HELPERS);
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

  if (isArray && (key === "unshift" || key === "push"))
    return inserterAt(run, list, key === "push" ? "last" : "first");

  const method = methodOf(calls, list, key) ?? giveUp(`it uses ${key} of a collection`);
  return new GuardedFunction((given) => {
    const most = Object.hasOwn(MAX_ARGUMENTS, key) ? MAX_ARGUMENTS[key]! : 1;
    if (given.length > most) giveUp(`it passes ${key} a further argument`);
    requireCallback(run, list, key, given);
    return method(calls, list, ...given);
  });
};
