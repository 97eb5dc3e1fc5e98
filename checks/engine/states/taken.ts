/** Finds the actions on which a search has reached a state: it stores rows, and no actions. */
import { successors, type NumberedAction } from "./path.ts";
import type { Store } from "../store/store.ts";
import type { Symmetry } from "./symmetry.ts";
import type { Tables } from "./tables.ts";

interface Taken {
  /** The row of the initial state. */
  readonly initial: number;
  readonly taken: readonly NumberedAction[];
}

/**
 * The actions on which the search first reached a row: of the shortest paths, the least in the
 * order of actions.
 * @param after columns of a successor of the row, to end there; null to end at the row.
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
  throw new Error("a stored state does not follow from the one it was found from");
};

/**
 * `takenTo` for a search that keeps one state of each symmetric class. A stored row follows from an
 * image of its parent, so the path is walked forwards, with the permutation that leads from stored
 * rows to the states on the path.
 * @param start returns the columns of an initial state, by row.
 */
export const takenAmongAlike = (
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
  let exchange = symmetry.between(stored, here);
  const goTo = (next: readonly number[]): void => {
    const there = symmetry.image(next, exchange);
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
    exchange = symmetry.between(stored, here);
  }
  if (after !== null) goTo(after);
  return { initial, taken };
};
