/** Fixpoint iteration over the states and edges of the state graph. */
import { Interrupted } from "../../base/errors.ts";
import { AHEAD, type Edges } from "../expand/edge-reader.ts";
import type { FoundStates } from "../search/found.ts";
import type { IsOver } from "../search/search.ts";

/** The number of states between two limit checks, in loops that are slow per state. */
export const ROWS_APART = 64;

interface SweepVisitor {
  /** Whether to visit a state in the current pass of the fixpoint iteration. */
  readonly shouldVisit: (row: number) => boolean;
  /**
   * Visits a state in a fixpoint pass; returns whether it changed a flag that other visits read.
   */
  readonly visit: (row: number, edges: Edges) => boolean;
}

/**
 * Sweeps over all states, alternating between BFS order and its reverse, until a pass changes
 * nothing. Most edges lead to the next BFS level, so one pass propagates most marks completely.
 */
export const sweep = async (
  found: FoundStates,
  first: "down" | "up",
  isOver: IsOver,
  visitor: SweepVisitor,
): Promise<void> => {
  const blocks = Math.ceil(found.expanded / AHEAD);
  let isDown = first === "down";
  for (let hasChanged = true; hasChanged; isDown = !isDown) {
    hasChanged = false;
    for (let at = 0; at < blocks; at++) {
      const block = isDown ? blocks - 1 - at : at;
      if (visitBlock(found, block * AHEAD, isDown, visitor)) hasChanged = true;
      if (await isOver()) throw new Interrupted("checking liveness");
    }
  }
};

const visitBlock = (
  found: FoundStates,
  from: number,
  isDown: boolean,
  { shouldVisit, visit }: SweepVisitor,
): boolean => {
  const rows: number[] = [];
  const to = Math.min(from + AHEAD, found.expanded);
  for (let row = from; row < to; row++) if (shouldVisit(row)) rows.push(row);
  const [lowest, highest] = [rows[0], rows.at(-1)];
  if (lowest === undefined || highest === undefined) return false;
  // Computing the edges of a whole range of states pays off only if most of them are visited.
  const isDense = 2 * rows.length > highest - lowest;
  if (isDown) rows.reverse();
  let hasChanged = false;
  for (const row of rows) {
    const edges = isDense ? found.edgesAmong(row, lowest, highest + 1) : found.edges(row);
    if (visit(row, edges)) hasChanged = true;
  }
  return hasChanged;
};
