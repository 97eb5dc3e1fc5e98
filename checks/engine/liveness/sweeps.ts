/** Visits the states of a search with their edges, again and again, until nothing changes. */
import { Interrupted } from "../../base/errors.ts";
import { AHEAD, type Edges } from "../expand/edge-reader.ts";
import type { FoundStates } from "../search/found.ts";

/** Returns true once a limit is reached. Called often. */
export type IsOver = () => Promise<boolean>;

/** Rows between two calls of `isOver`, for work that takes long on each. */
export const ROWS_APART = 64;

export interface Visitor {
  /** Whether to visit a row in this pass. */
  readonly isAsked: (row: number) => boolean;
  /** Returns whether it has changed anything on which other visits depend. */
  readonly visit: (row: number, edges: Edges) => boolean;
}

/**
 * Passes over all rows, downwards and upwards in turn, until a pass changes nothing. Most edges
 * lead one level on, so that one pass carries most news all the way.
 * @throws Interrupted if `isOver` returns true.
 */
export const sweep = async (
  found: FoundStates,
  first: "down" | "up",
  visitor: Visitor,
  isOver: IsOver,
): Promise<void> => {
  const blocks = Math.ceil(found.expanded / AHEAD);
  let isDown = first === "down";
  for (let hasChanged = true; hasChanged; isDown = !isDown) {
    hasChanged = false;
    for (let at = 0; at < blocks; at++) {
      const block = isDown ? blocks - 1 - at : at;
      if (visitBlock(found, block * AHEAD, isDown, visitor)) hasChanged = true;
      if (await isOver()) throw new Interrupted("judging promises");
    }
  }
};

const visitBlock = (
  found: FoundStates,
  from: number,
  isDown: boolean,
  { isAsked, visit }: Visitor,
): boolean => {
  const rows: number[] = [];
  const to = Math.min(from + AHEAD, found.expanded);
  for (let row = from; row < to; row++) if (isAsked(row)) rows.push(row);
  const [lowest, highest] = [rows[0], rows.at(-1)];
  if (lowest === undefined || highest === undefined) return false;
  // Reading rows that nobody asks for takes time, too.
  const isDense = 2 * rows.length > highest - lowest;
  if (isDown) rows.reverse();
  let hasChanged = false;
  for (const row of rows) {
    const edges = isDense ? found.edgesAmong(row, lowest, highest + 1) : found.edges(row);
    if (visit(row, edges)) hasChanged = true;
  }
  return hasChanged;
};
