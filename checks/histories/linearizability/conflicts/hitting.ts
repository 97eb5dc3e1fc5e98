/** Lists small sets that have an element of each of some others. */
import type { Budget } from "./budget.ts";

type Sets<T> = readonly (readonly T[])[];

interface Hitting<T> {
  /** One of each of these has to be in the set. More may be added after each set that is listed. */
  readonly sets: Sets<T>;
  /** Sets of which one has to be there as well if an element is. */
  readonly withEach: (element: T) => Sets<T>;
  /** The most elements that a set may have. */
  readonly most: number;
  readonly budget: Budget;
}

/** Elements that can be looked at in the time of one step of a search, about. */
const ELEMENTS_A_STEP = 32;
/** A set itself takes as long as so many elements. */
const SET_ELEMENTS = 12;

/** Yields all minimal hitting sets, unless the budget is spent. Each is valid until the next. */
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

/** Counts sets that have no element in common, each of which needs one of its own. */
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
