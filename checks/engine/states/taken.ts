/**
 * Reconstructs the actions on the path to a state, since the search stores only parent pointers.
 */
import { successors, type NumberedAction } from "./path.ts";
import type { Store } from "../store/store.ts";
import type { Symmetry } from "./symmetry.ts";
import type { Tables } from "./tables.ts";

interface Taken {
  /** The index of the path's initial state. */
  readonly initial: number;
  readonly taken: readonly NumberedAction[];
}

/**
 * Reconstructs the actions on the BFS path to a state: the lexicographically first shortest path.
 * @param after a successor of the state, to append as the last step; or null.
 */
export const takenTo = (
  store: Store,
  tables: Tables,
  row: number,
  after: readonly number[] | null,
): Taken => {
  const taken = after === null ? [] : [stepBetween(tables, store.columns(row), after)];
  let at = row;
  for (let parent = store.parents.of(at); parent >= 0; parent = store.parents.of(at)) {
    taken.push(stepBetween(tables, store.columns(parent), store.columns(at)));
    at = parent;
  }
  return { initial: at, taken: taken.toReversed() };
};

/** The first action that leads from one state to another. */
export const stepBetween = (
  tables: Tables,
  from: readonly number[],
  to: readonly number[],
): NumberedAction => {
  let number = 0;
  for (const { action, columns } of successors(tables, from)) {
    if (columns.every((value, column) => value === to[column])) return { action, number };
    number++;
  }
  throw new Error("a stored state is not a successor of its parent");
};

/**
 * Reconstructs a concrete path under symmetry reduction. A stored representative is only a
 * permutation of its parent's successor, so the path is built forwards, tracking the permutation
 * from stored states to concrete ones.
 * @param start returns the concrete initial state with a given index.
 */
export const takenUnderSymmetry = (
  store: Store,
  tables: Tables,
  symmetry: Symmetry,
  row: number,
  after: readonly number[] | null,
  start: (row: number) => readonly number[],
): Taken => {
  const rows = [row];
  for (let at = store.parents.of(row); at >= 0; at = store.parents.of(at)) rows.unshift(at);
  const [initial = row, ...rest] = rows;
  const taken: NumberedAction[] = [];
  let stored: readonly number[] = store.columns(initial);
  let here = start(initial);
  let permutation = symmetry.between(stored, here);
  const goTo = (next: readonly number[]): void => {
    const there = symmetry.image(next, permutation);
    taken.push(stepBetween(tables, here, there));
    here = there;
  };
  for (const at of rest) {
    const next = store.columns(at);
    const isNext = (columns: readonly number[]): boolean =>
      symmetry.canonical(columns).every((id, column) => id === next[column]);
    const found = [...successors(tables, stored)].find(({ columns }) => isNext(columns));
    if (found === undefined) throw new Error("a stored state does not follow from its parent");
    goTo(found.columns);
    stored = next;
    permutation = symmetry.between(stored, here);
  }
  if (after !== null) goTo(after);
  return { initial, taken };
};
