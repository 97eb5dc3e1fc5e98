/**
 * `union` and its kin, on guarded sets. Each result knows the order that JavaScript gives its members,
 * so a fold over it is followed like one over a stored set, and needs no proof that it commutes.
 */
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { derivedList, guardedEntries, ranksAt } from "./access.ts";
import type { Bdd } from "./bdd.ts";
import { whereEqual } from "./equality.ts";
import { asOneList, concatenate, countOf, spreadOf, whereAny, whereHeld } from "./lists.ts";
import { binaryOperation } from "./operators.ts";
import type { GuardedRun } from "./run.ts";
import {
  type Guarded,
  type GuardedCase,
  type GuardedEntry,
  GuardedList,
  type Rank,
} from "./values.ts";

type OfTwoSets<T> = (run: GuardedRun, set: GuardedList, other: GuardedList) => T;

/** Returns the argument of a method such as `union` as a set. A map stands for its keys. */
export const asOtherSet = (run: GuardedRun, other: Guarded): GuardedList => {
  const list = asOneList(run, other);
  if (list.kind === "set") return list;
  if (list.kind !== "map") return giveUp("it combines a set with another kind of value");
  const keys = list.entries.map(([guard, { key, rank }]): GuardedEntry => [
    guard,
    { value: key, rank },
  ]);
  return new GuardedList("set", keys, list.isOrdered);
};

export const setDifferenceOf: OfTwoSets<GuardedList> = (run, set, other) => {
  const entries = guardedEntries(run, set).map(([guard, item]): GuardedEntry => [
    run.bdd.unless(guard, whereHeld(run, other, item.value)),
    item,
  ]);
  return derivedList(set, "set", entries);
};

export const unionOf: OfTwoSets<GuardedList> = (run, set, other) =>
  concatenate(run, "set", [spreadOf(run, set), setDifferenceOf(run, other, set)]);

export const symmetricDifferenceOf: OfTwoSets<GuardedList> = (run, set, other) =>
  concatenate(run, "set", [setDifferenceOf(run, set, other), setDifferenceOf(run, other, set)]);

/** Like JavaScript's `intersection`: in the order of the smaller set, or of `set` if their sizes are equal. */
export const intersectionOf: OfTwoSets<GuardedList> = (run, set, other) => {
  const { bdd } = run;
  // Ranks are computed on demand, and the code may have changed either set by then.
  const own = spreadOf(run, set);
  const others = spreadOf(run, other);
  let isLarger: Bdd | undefined;

  const ranksOf = (at: number, member: Guarded): readonly GuardedCase<Rank>[] => {
    const larger = (isLarger ??= run.where(
      binaryOperation(run, ">", countOf(run, own.entries), countOf(run, others.entries)),
    ));
    const under = (guard: Bdd, ranks: readonly GuardedCase<Rank>[]) =>
      ranks.map(([is, rank]): GuardedCase<Rank> => [bdd.and(guard, is), rank]);
    const ranks = [
      ...under(bdd.not(larger), ranksAt(own, at)),
      ...others.entries.flatMap(([guard, { value }], place) =>
        under(bdd.all([whereEqual(run, value, member), guard, larger]), ranksAt(others, place)),
      ),
    ];
    // Merge the cases that give the same position. If both sets order their members alike, the
    // merged guard no longer depends on which set is larger, which keeps its diagram small.
    return Array.from(Map.groupBy(ranks, ([, rank]) => rank.join()).values(), (same) => [
      bdd.any(same.map(([guard]) => guard)),
      same[0]![1],
    ]);
  };

  const entries = own.entries.map(([guard, item], at): GuardedEntry => [
    bdd.and(guard, whereHeld(run, other, item.value)),
    { ...item, rank: () => ranksOf(at, item.value) },
  ]);
  return new GuardedList("set", entries, false);
};

export const whereSubset: OfTwoSets<Bdd> = (run, set, other) =>
  run.bdd.not(whereAny(run, setDifferenceOf(run, set, other)));

export const whereDisjoint: OfTwoSets<Bdd> = (run, set, other) =>
  run.bdd.not(whereAny(run, intersectionOf(run, set, other)));
