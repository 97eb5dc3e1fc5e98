/** Enumerates small hitting sets. */
import type { Budget } from "./budget.ts";

type Sets<T> = readonly (readonly T[])[];

interface Hitting<T> {
  /** The sets to hit. The caller may add more after each hitting set that is yielded. */
  readonly sets: Sets<T>;
  /** Additional sets that must be hit once the given element is chosen. */
  readonly withEach: (element: T) => Sets<T>;
  /** The maximum size of a hitting set. */
  readonly most: number;
  readonly budget: Budget;
}

/** Cost model: scanning this many set elements takes about as long as one search step. */
const ELEMENTS_A_STEP = 32;
/** Cost model: the fixed overhead of a set equals scanning this many elements. */
const SET_ELEMENTS = 12;

/** Yields all minimal hitting sets until the budget runs out. The yielded Set is reused. */
export const hittingSets = <T>(hitting: Hitting<T>): Iterable<ReadonlySet<T>> => {
  const { sets, withEach, most, budget } = hitting;
  const chosen = new Set<T>();
  const excluded = new Set<T>();
  const openOf = (implied: Sets<T>): Sets<T> => {
    const all = [...sets, ...implied];
    budget.spend(
      all.reduce((sum, { length }) => sum + (SET_ELEMENTS + length) / ELEMENTS_A_STEP, 1),
    );
    return all
      .filter((set) => !set.some((element) => chosen.has(element)))
      .map((set) => set.filter((element) => !excluded.has(element)))
      .toSorted((one, other) => one.length - other.length);
  };
  function* completed(implied: Sets<T>): Generator<ReadonlySet<T>> {
    let open = openOf(implied);
    if (open.length === 0) {
      yield chosen;
      open = openOf(implied);
    }
    if (chosen.size + apartIn(open) > most) return;
    const [tried = []] = open;
    for (const element of tried) {
      if (budget.isSpent) return;
      chosen.add(element);
      yield* completed([...implied, ...withEach(element)]);
      chosen.delete(element);
      excluded.add(element);
    }
    for (const element of tried) excluded.delete(element);
  }
  return completed([]);
};

/** Greedily counts pairwise disjoint sets: a lower bound on the size of a hitting set. */
const apartIn = (sets: Sets<unknown>): number => {
  const taken = new Set<unknown>();
  let count = 0;
  for (const set of sets) {
    if (set.some((element) => taken.has(element))) continue;
    for (const element of set) taken.add(element);
    count++;
  }
  return count;
};
