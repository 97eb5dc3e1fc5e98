/**
 * Sorts guarded arrays. The result only knows which items certainly come before which, so that a read
 * such as `sorted[0]` may give any of several equal items.
 */
import { range } from "../../../base/collections.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import { type Bdd, NEVER } from "./bdd.ts";
import type { GuardedRun } from "./run.ts";
import { type Guarded, type GuardedEntry, GuardedList, isScalarValue } from "./values.ts";

/** The most possible items of a sorted list. Its comparison is tested for consistency on all triples. */
const MAX_SORTED = 40;

export const sortedArray = (
  run: GuardedRun,
  { entries, isOrdered }: GuardedList,
  compare: (one: Guarded, other: Guarded) => Guarded,
): GuardedList => {
  const { bdd } = run;
  if (entries.length > MAX_SORTED) giveUp("it sorts a long list; use highest or Math.max");
  if (
    entries.some(([guard, { value }]) =>
      run.isPossible(
        bdd.and(
          guard,
          run.where(value, (definite) => definite === undefined),
        ),
      ),
    )
  )
    giveUp("it sorts a list with undefined");

  const results = entries.map(([g, one], i) =>
    entries.map(([h, other], j) =>
      i === j
        ? 0
        : run.under(bdd.and(g, h), () => run.withoutEffects(() => compare(one.value, other.value))),
    ),
  );
  const sign = (i: number, j: number, wanted: number): Bdd =>
    run.where(results[i]![j], (result) =>
      isScalarValue(result)
        ? Math.sign(Number(result)) === wanted
        : giveUp("it sorts by an object"),
    );
  const indices = range(entries.length);
  const guardOf = (at: number): Bdd => entries[at]![0];
  const before = indices.map((i) =>
    indices.map((j) => {
      const isStable = isOrdered && i < j ? bdd.and(sign(i, j, 0), sign(j, i, 0)) : NEVER;
      return bdd.or(bdd.and(sign(i, j, -1), sign(j, i, 1)), isStable);
    }),
  );

  // Unless the comparison is a strict weak order, the result depends on the algorithm.
  for (const i of indices)
    for (const j of indices)
      for (const k of indices) {
        const gap = bdd.unless(before[i]![k]!, bdd.or(before[i]![j]!, before[j]![k]!));
        if (run.isPossible(bdd.all([gap, guardOf(i), guardOf(j), guardOf(k)])))
          giveUp("it sorts with an inconsistent comparison");
      }

  /** Whether two items are in this order whenever the list has both. */
  const isFixed = (i: number, j: number): boolean =>
    !run.isPossible(bdd.unless(bdd.and(guardOf(i), guardOf(j)), before[i]![j]!));
  const order = indices.toSorted((i, j) => (isFixed(i, j) ? -1 : 1));
  if (order.every((i, at) => order.slice(at + 1).every((j) => isFixed(i, j))))
    return new GuardedList(
      "array",
      order.map((at) => entries[at]!),
    );

  const numbered = entries.map(([guard, item], sortedAs): GuardedEntry => [
    guard,
    { ...item, rank: undefined, sortedAs },
  ]);
  const sorted = new GuardedList("array", numbered, false);
  sorted.precedes = (one, other) => before[one]![other]!;
  return sorted;
};
