/**
 * Unfolds the shortest-path DAG of a symmetry-reduced search into concrete states, since the cost
 * of a path depends on which nodes act. Only members of the orbits on shortest paths are visited,
 * far fewer states than an unreduced search would find.
 */
import { Interrupted } from "../../base/errors.ts";
import type { PropertyChecker } from "../evaluation/property-checker.ts";
import type { IsOver } from "../search/budget.ts";
import type { Search } from "../search/search.ts";
import { successors } from "../states/successors.ts";
import { distinctStarts, type Starts } from "../states/start-table.ts";
import {
  type Edge,
  ROWS_BETWEEN_PAUSES,
  SETTLED_BY_STEP,
  type ShortestGraph,
} from "./shortest-graph.ts";

/**
 * The maximum number of transitions to compute while symmetry orbits are expanded into concrete
 * states. It is low because a transition takes far longer here than in the search.
 */
const MAX_UNFOLDED = 100_000;

/** A concrete state on a shortest path. */
interface ConcreteState {
  /**
   * A new number that identifies this concrete state. The symmetry-reduced search has indices only
   * for the representatives of orbits.
   */
  readonly row: number;
  readonly columns: readonly number[];
  /** The index of the state's orbit representative in the symmetry-reduced search. */
  readonly representative: number;
}

interface UnfoldedGraph {
  readonly levels: ShortestGraph;
  /** The concrete initial states, by state index. */
  readonly starts: Starts;
}

/**
 * Undoes symmetry reduction on the graph of shortest paths. Each stored state stands for all its
 * renamings of nodes (its orbit), and is replaced by those concrete states. Returns null if they
 * have more than `MAX_UNFOLDED` transitions.
 * @throws Interrupted if `isOver` returns true.
 */
export const unfoldOrbits = async (
  { found, tables }: Search,
  checker: PropertyChecker,
  orbitLevels: ShortestGraph,
  isOver: IsOver,
): Promise<UnfoldedGraph | null> => {
  const starts = distinctStarts(tables);
  const levels: Map<number, readonly Edge[]>[] = [];
  let frontier: readonly ConcreteState[] = Iterator.from(starts)
    .map(({ columns }, row) => ({ row, columns, representative: found.rowOf(columns) }))
    .filter(({ representative }) => orbitLevels[0]!.has(representative))
    .toArray();
  let nextRow = starts.length;
  let transitions = 0;

  for (const [at, level] of orbitLevels.entries()) {
    const next = new Map<string, ConcreteState>();
    const rowAfter = (columns: readonly number[]): number | null => {
      const key = columns.join();
      if (!next.has(key)) {
        const representative = found.rowOf(columns);
        if (!orbitLevels[at + 1]?.has(representative)) return null;
        next.set(key, { row: nextRow++, columns, representative });
      }
      return next.get(key)!.row;
    };

    const onPaths = new Map<number, readonly Edge[]>();
    for (const { row, columns, representative } of frontier) {
      if (row % ROWS_BETWEEN_PAUSES === 0 && (await isOver())) throw new Interrupted("unfolding");
      const isSettled = level.get(representative)!.length === 0;
      const after = isSettled ? [] : [...successors(tables, columns)];
      const edges = after.flatMap(({ action, columns: reached }, number): readonly Edge[] => {
        const to = checker.isViolatedByStep(columns, reached) ? SETTLED_BY_STEP : rowAfter(reached);
        return to === null ? [] : [{ action, number, to }];
      });
      onPaths.set(row, edges);
      transitions += after.length;
      if (transitions > MAX_UNFOLDED) return null;
    }

    levels.push(onPaths);
    frontier = [...next.values()];
  }
  return { levels, starts };
};
