/**
 * Reconstructs the actions on the path to a state, since the search stores only parent pointers.
 */
import { successors, type NumberedAction } from "./path.ts";
import { isSame } from "./quiescence.ts";
import type { Store } from "../store/store.ts";
import type { Tables } from "./tables.ts";

type Vector = readonly number[];

interface Taken {
  /** The index of the path's initial state. */
  readonly initial: number;
  readonly taken: readonly NumberedAction[];
}

/**
 * Reconstructs the actions on the BFS path to a state. Under symmetry reduction a stored state is
 * only a permutation of its parent's successor, so the path is built forwards, and each stored step
 * is permuted to continue the concrete path.
 * @param after a successor of the state, to append as the last step; or null.
 * @param start returns the concrete initial state with a given index.
 */
export const takenTo = (
  store: Store,
  tables: Tables,
  row: number,
  after: Vector | null,
  start: (row: number) => Vector,
): Taken => {
  const { symmetry } = tables;
  const rows = store.parents.chainTo(row);
  const taken: NumberedAction[] = [];
  let here = start(rows[0]!);
  for (const [at, parent] of rows.entries()) {
    const stored = store.columns(parent);
    const child = rows[at + 1];
    const next = child === undefined ? after : successorInto(tables, stored, store.columns(child));
    if (next === null) break;
    const there = symmetry === null ? next : symmetry.image(next, symmetry.between(stored, here));
    taken.push(stepBetween(tables, here, there));
    here = there;
  }
  return { initial: rows[0]!, taken };
};

/** Returns the successor of a stored state that is its stored child, or in that child's orbit. */
const successorInto = (tables: Tables, parent: Vector, child: Vector): Vector => {
  for (const { columns } of successors(tables, parent))
    if (isSame(tables.symmetry?.canonical(columns) ?? columns, child)) return columns;
  throw new Error("a stored state does not follow from its parent");
};

/** The first action that leads from one state to another. */
export const stepBetween = (tables: Tables, from: Vector, to: Vector): NumberedAction => {
  let number = 0;
  for (const { action, columns } of successors(tables, from)) {
    if (isSame(columns, to)) return { action, number };
    number++;
  }
  throw new Error("a stored state is not a successor of its parent");
};
