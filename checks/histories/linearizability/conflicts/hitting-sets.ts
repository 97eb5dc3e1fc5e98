/** Enumerates small hitting sets. */
import type { Budget } from "./budget.ts";

type Sets<T> = readonly (readonly T[])[];

interface HittingSetProblem<T> {
  /** The sets to hit. The caller may add more after each hitting set that is yielded. */
  readonly sets: Sets<T>;
  /** Additional sets that a hitting set must intersect if it contains the given element. */
  readonly impliedBy: (element: T) => Sets<T>;
  /** The maximum size of a hitting set. */
  readonly maxSize: number;
  readonly budget: Budget;
}

/** Cost model: scanning this many set elements takes about as long as one search step. */
const ELEMENTS_PER_STEP = 32;
/** Cost model: the fixed overhead of a set equals scanning this many elements. */
const SET_ELEMENTS = 12;

/** Yields all minimal hitting sets until the budget runs out. The yielded Set is reused. */
export const hittingSets = <T>(problem: HittingSetProblem<T>): Iterable<ReadonlySet<T>> => {
  const { sets, impliedBy, maxSize, budget } = problem;
  const chosen = new Set<T>();
  const excluded = new Set<T>();
  const unhitOf = (implied: Sets<T>): Sets<T> => {
    const all = [...sets, ...implied];
    budget.spend(
      all.reduce((sum, { length }) => sum + (SET_ELEMENTS + length) / ELEMENTS_PER_STEP, 1),
    );
    return all
      .filter((set) => !set.some((element) => chosen.has(element)))
      .map((set) => set.filter((element) => !excluded.has(element)))
      .toSorted((one, other) => one.length - other.length);
  };
  function* completed(implied: Sets<T>): Generator<ReadonlySet<T>> {
    let unhit = unhitOf(implied);
    if (unhit.length === 0) {
      yield chosen;
      unhit = unhitOf(implied);
    }
    if (chosen.size + countDisjoint(unhit) > maxSize) return;
    const [tried = []] = unhit;
    for (const element of tried) {
      if (budget.isSpent) return;
      chosen.add(element);
      yield* completed([...implied, ...impliedBy(element)]);
      chosen.delete(element);
      excluded.add(element);
    }
    for (const element of tried) excluded.delete(element);
  }
  return completed([]);
};

/** Greedily counts pairwise disjoint sets: a lower bound on the size of a hitting set. */
const countDisjoint = (sets: Sets<unknown>): number => {
  const taken = new Set<unknown>();
  let count = 0;
  for (const set of sets) {
    if (set.some((element) => taken.has(element))) continue;
    for (const element of set) taken.add(element);
    count++;
  }
  return count;
};
