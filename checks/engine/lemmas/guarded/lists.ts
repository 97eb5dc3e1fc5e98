/** Builds guarded collections from others, and picks their items. None of this mutates a list. */
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { compareRanks, derivedList, entriesInOrder, guardedEntries } from "./access.ts";
import { ALWAYS, type Bdd, NEVER } from "./bdd.ts";
import { positionsOf, whereEqual } from "./equality.ts";
import type { GuardedRun } from "./run.ts";
import {
  arrayOf,
  forbidChanges,
  type GuardedCase,
  guardedCases,
  type Guarded,
  type GuardedEntry,
  type GuardedItem,
  GuardedList,
  isScalarValue,
  NOT_THERE,
  type Rank,
  isNullish,
} from "./values.ts";

const guardsOf = (entries: readonly GuardedEntry[]): readonly Bdd[] =>
  entries.map(([guard]) => guard);

export const countOf = (run: GuardedRun, entries: readonly GuardedEntry[]): Guarded =>
  run.merge(run.bdd.tally(guardsOf(entries)).map((guard, count) => [guard, count]));

/** The inputs for which a collection is not empty. */
export const whereAny = ({ bdd }: GuardedRun, { entries }: GuardedList): Bdd =>
  bdd.any(guardsOf(entries));

/** Returns the array `[...list]`, which the code must not change. */
export const spreadOf = (run: GuardedRun, list: GuardedList): GuardedList => {
  const entries = guardedEntries(run, list);
  const items = list.kind === "map" ? entries.map((entry) => asPair(entry, entries)) : entries;
  const spread = derivedList(list, "array", items);
  spread.distinct = Math.min(list.distinct, entries.length);
  return spread;
};

const asPair = ([guard, { key, value, rank, slot }]: GuardedEntry, map: object): GuardedEntry => {
  const pair = arrayOf([key, value]);
  if (slot !== undefined) STORED_PAIRS.set(pair, { map, slot });
  return [guard, { value: pair, rank }];
};

interface PairOrigin {
  /** The entries of the map that was spread. */
  readonly map: object;
  readonly slot: object;
}

/** The slot of each `[key, value]` of a map in the state, so that `new Map(pairs)` can keep it. */
const STORED_PAIRS = new WeakMap<object, PairOrigin>();

export const originOfPair = (pair: GuardedList): PairOrigin | undefined => STORED_PAIRS.get(pair);

/** Gives the entries of a list ranks that start with `prefix`. */
const rankedAfter = (list: GuardedList, prefix: number): readonly GuardedEntry[] =>
  list.entries.map(([guard, item], at) => {
    const inner = list.isOrdered ? (): readonly GuardedCase<Rank>[] => [[ALWAYS, [at]]] : item.rank;
    const rank =
      inner && (() => inner().map(([is, rest]): GuardedCase<Rank> => [is, [prefix, ...rest]]));
    return [guard, { ...item, rank }];
  });

/** Appends lists to each other. Their entries must have been read with `guardedEntries`. */
export const concatenate = (
  run: GuardedRun,
  kind: GuardedList["kind"],
  lists: readonly GuardedList[],
): GuardedList => {
  const parts = lists.filter(({ entries }) => entries.length > 0);
  const isOrdered = parts.every((part) => part.isOrdered);
  // The clock only grows, so an unordered first part can keep its items, and with them its ranks.
  const entries = parts.flatMap((part, at) =>
    isOrdered || (at === 0 && !part.isOrdered) ? part.entries : rankedAfter(part, run.now()),
  );
  const whole = new GuardedList(kind, entries, isOrdered);
  if (kind === "array")
    whole.distinct = Math.min(parts[0]?.distinct ?? 0, parts[0]?.entries.length ?? 0);
  if (parts.length === 1) whole.precedes = parts[0]!.precedes;
  return whole;
};

/** Merges the cases of a value into one collection. An item that cases share is listed once. */
export const asOneList = (run: GuardedRun, value: Guarded): GuardedList => {
  if (value instanceof GuardedList) return value;
  const { bdd } = run;
  const cases = guardedCases(value).flatMap(([guard, one]): GuardedCase<GuardedList>[] => {
    if (!run.isPossible(guard)) return [];
    if (one instanceof GuardedList) return [[guard, one]];
    if (!isNullish(one)) giveUp("it iterates over a value that is no collection");
    run.fail("iterate over null or undefined", guard);
    return [];
  });
  if (cases.length === 1) return cases[0]![1];

  const kinds = new Set(cases.map(([, { kind }]) => (kind === "iterator" ? "array" : kind)));
  if (kinds.size > 1) giveUp("it mixes different kinds of collection");
  const isOrdered = cases.every(([, list]) => list.isOrdered);
  const merged: [Bdd, GuardedItem][] = [];
  for (const [outer, list] of cases) {
    const entries = guardedEntries(run, list);
    let next = 0;
    for (const [inner, item] of list.isOrdered && !isOrdered ? rankedAfter(list, 0) : entries) {
      const guard = bdd.and(outer, inner);
      const at = merged.findIndex(([, other], index) => index >= next && other === item);
      if (at >= 0) merged[at]![0] = bdd.or(merged[at]![0], guard);
      next = at >= 0 ? at + 1 : merged.push([guard, item]);
    }
  }
  return new GuardedList([...kinds][0] ?? "array", merged, isOrdered);
};

/** The inputs for which a set has a member, or a map has a key. */
export const whereHeld = (run: GuardedRun, list: GuardedList, sought: Guarded): Bdd =>
  run.bdd.any(
    guardedEntries(run, list).map(([guard, { key, value }]) =>
      run.bdd.and(guard, whereEqual(run, list.kind === "map" ? key : value, sought)),
    ),
  );

/** Returns the set or map without a member or key, for the inputs that satisfy `when`. */
export const withoutKey = (
  run: GuardedRun,
  list: GuardedList,
  unwanted: Guarded,
  when = ALWAYS,
): GuardedList => {
  const { bdd } = run;
  const entries = guardedEntries(run, list).map(([guard, item]): GuardedEntry => {
    const same = whereEqual(run, list.kind === "map" ? item.key : item.value, unwanted);
    return [bdd.unless(guard, bdd.and(when, same)), item];
  });
  return derivedList(list, list.kind, entries);
};

/** Returns the set with a member, or the map with an entry, for the inputs that satisfy `when`. */
export const withItem = (
  run: GuardedRun,
  list: GuardedList,
  item: GuardedItem,
  when = ALWAYS,
): GuardedList => {
  const { bdd } = run;
  const isMap = list.kind === "map";
  const identity = isMap ? item.key : item.value;
  // A later change could make it equal to another member or key.
  forbidChanges(identity);
  const held = whereHeld(run, list, identity);
  const isNew = run.isPossible(bdd.and(when, held)) ? bdd.unless(when, held) : when;

  const updated = ([guard, old]: GuardedEntry): readonly GuardedEntry[] => {
    const hit = bdd.all([guard, when, whereEqual(run, old.key, item.key)]);
    if (!run.isPossible(hit)) return [[guard, old]];
    const changed = { ...old, slot: undefined, value: item.value };
    // An item of the state stays apart, so that it is still known to be unchanged where it is.
    return old.slot === undefined
      ? [[guard, { ...changed, value: run.select(hit, item.value, old.value) }]]
      : [
          [bdd.unless(guard, hit), old],
          [hit, changed],
        ];
  };
  const kept = derivedList(list, list.kind, isMap ? list.entries.flatMap(updated) : list.entries);
  const added = new GuardedList(list.kind, run.isPossible(isNew) ? [[isNew, item]] : []);
  return concatenate(run, list.kind, [kept, added]);
};

/** Returns `new Set(array)`. */
export const setOfArray = (run: GuardedRun, array: GuardedList): GuardedList => {
  const { bdd } = run;
  const { entries, distinct, isOrdered } = array;
  if (distinct >= entries.length) return derivedList(array, "set", entries);
  // A later change could make two members equal.
  for (const [, { value }] of entries.slice(distinct)) forbidChanges(value);

  /** A member is where its first occurrence is. */
  const firstRank = (value: Guarded) => (): readonly GuardedCase<Rank>[] => {
    const ranks = entries.flatMap(([guard, item]) => {
      const same = bdd.and(guard, whereEqual(run, item.value, value));
      const known = item.rank?.() ?? giveUp("it depends on the order of a set, which is not known");
      return known.map(([is, rank]): GuardedCase<Rank> => [bdd.and(same, is), rank]);
    });
    return firstOf(
      run,
      ranks.toSorted(([, a], [, b]) => compareRanks(a, b)),
    );
  };

  const cases = entries.flatMap(([guard, { value }]) =>
    guardedCases(value).map(([is, one]): GuardedCase => [bdd.and(guard, is), one]),
  );
  if (!isOrdered && distinct === 0 && cases.every(([, one]) => isScalarValue(one))) {
    const members = Array.from(
      Map.groupBy(cases, ([, one]) => one),
      ([value, group]): GuardedEntry => [
        bdd.any(group.map(([guard]) => guard)),
        { value, rank: firstRank(value) },
      ],
    );
    return new GuardedList("set", members, false);
  }

  const members = entries.map(([guard, item], at): GuardedEntry => {
    const earlier = new GuardedList("set", at < distinct ? [] : entries.slice(0, at));
    const kept = bdd.unless(guard, whereHeld(run, earlier, item.value));
    return [kept, isOrdered ? item : { ...item, rank: firstRank(item.value) }];
  });
  return new GuardedList("set", members, isOrdered);
};

/** Makes guards disjoint, so that each input has only the first of its values. */
const firstOf = <T>(
  { bdd }: GuardedRun,
  cases: readonly GuardedCase<T>[],
): readonly GuardedCase<T>[] => {
  let taken = NEVER;
  return cases.flatMap(([guard, value]): GuardedCase<T>[] => {
    const first = bdd.unless(guard, taken);
    taken = bdd.or(taken, guard);
    return first === NEVER ? [] : [[first, value]];
  });
};

/** Chooses any of the values whose guards are true; undefined if none is. */
export const anyOf = (run: GuardedRun, cases: readonly GuardedCase<Guarded>[]): Guarded => {
  const choices = cases.length > 1 ? run.choose(cases.length) : [];
  const chosen = choices.map((choice, at): GuardedCase<Guarded> => [
    run.bdd.and(choice, cases[at]![0]),
    cases[at]![1],
  ]);
  return run.merge(firstOf(run, [...chosen, ...cases, [ALWAYS, undefined]]));
};

/** Returns `array[index]`. If the order is not known, that is any item that may be there. */
export const itemAt = (run: GuardedRun, array: GuardedList, index: number): Guarded => {
  const { bdd } = run;
  const { entries, precedes } = array;
  if (!Number.isInteger(index) || index < 0 || index >= entries.length) return undefined;
  if (array.isOrdered) {
    if (entries.slice(0, index + 1).every(([guard]) => guard === ALWAYS))
      return entries[index]![1].value;
    // The first item needs no count of the items before it.
    if (index === 0) {
      const values = entries.map(([guard, { value }]): GuardedCase<Guarded> => [guard, value]);
      return run.merge(firstOf(run, [...values, [ALWAYS, undefined]]));
    }
    const item = positionsOf(run, entries)[index];
    return run.select(
      run.where(item, (definite) => definite === NOT_THERE),
      undefined,
      item,
    );
  }

  const picks = run.picks.getOrInsertComputed(entries, () => new Map());
  return picks.getOrInsertComputed(index, () => {
    const isLongEnough = index === 0 ? ALWAYS : bdd.atLeast(index + 1, guardsOf(entries));
    const mayBeThere = ({ sortedAs: own }: GuardedItem): Bdd => {
      if (precedes === null) return isLongEnough;
      const before = entries.map(([guard, other]) =>
        bdd.and(guard, precedes(other.sortedAs!, own!)),
      );
      const notAfter = entries.map(([guard, other]) =>
        bdd.unless(guard, precedes(own!, other.sortedAs!)),
      );
      return bdd.unless(bdd.atLeast(index + 1, notAfter), bdd.atLeast(index + 1, before));
    };
    return anyOf(
      run,
      entries.map(([guard, item]) => [bdd.and(guard, mayBeThere(item)), item.value]),
    );
  });
};

export const reversedArray = (run: GuardedRun, array: GuardedList): GuardedList => {
  const { precedes } = array;
  // A rank that is a prefix of another never occurs in the same input, so negation reverses the order.
  const time = run.now();
  const entries = array.entries.toReversed().map(([guard, { rank, ...item }]): GuardedEntry => {
    const opposite = () =>
      rank!().map(([is, at]): GuardedCase<Rank> => [is, [time, ...at.map((part) => -part)]]);
    return [guard, { ...item, rank: rank && opposite }];
  });
  const reversed = new GuardedList("array", entries, array.isOrdered);
  reversed.precedes = precedes && ((one, other) => precedes(other, one));
  return reversed;
};

/** Returns each entry in order, with its index. */
export const indexed = (
  run: GuardedRun,
  list: GuardedList,
): readonly (readonly [GuardedEntry, Guarded])[] => {
  let index: Guarded = 0;
  return entriesInOrder(run, list).map((entry) => {
    const own = index;
    const next = run.merge(guardedCases(index).map(([guard, at]) => [guard, (at as number) + 1]));
    index = run.select(entry[0], next, index);
    return [entry, own];
  });
};
