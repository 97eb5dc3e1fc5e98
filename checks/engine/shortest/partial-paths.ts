/**
 * Finds the simplest of all shortest counterexamples, by dynamic programming over the DAG of
 * shortest paths, level by level. Many paths only reorder the same actions. If such paths reach the
 * same state, and the same node acts last, then only the path with the fewest context switches
 * between nodes is kept. Ties follow the order of actions.
 */
import { Interrupted } from "../../base/errors.ts";
import type { IsOver } from "../search/budget.ts";
import type { Tables } from "../states/tables.ts";
import { SETTLED_BY_STEP, type Edge, type ShortestGraph } from "./shortest-graph.ts";
import {
  type ActionMultiset,
  emptyMultiset,
  type InsertAction,
  multisetInserter,
} from "./action-multisets.ts";

/** A path from an initial state, as a linked list that shares its prefix with other paths. */
export interface PartialPath {
  readonly row: number;
  readonly actions: ActionMultiset;
  /** The node that took the last action; -1 for a network action or an empty path. */
  readonly node: number;
  readonly switches: number;
  /** The lexicographic rank of the path among those of the same length. */
  rank: number;
  readonly from: PartialPath | null;
  readonly edge: Edge | null;
}

/** The time and memory limits are polled each time that this many paths have been extended. */
const PATHS_BETWEEN_PAUSES = 64;
/**
 * The beam width of the search for the simplest counterexample: how many paths it keeps per BFS
 * level, counting reorderings of the same actions as one. Each state keeps at least one path.
 */
const MAX_KEPT = 50_000;

/**
 * Yields the candidates for a minimal trace: paths that violate the property, or reach its
 * `sometimes` goal. Each BFS level gives two lists, sorted simplest first. In the first list, a
 * path's last state is the violation or goal; in the second, its last transition is.
 * @throws Interrupted if `isOver` returns true.
 */
export async function* settlingPaths(
  tables: Tables,
  levels: ShortestGraph,
  isOver: IsOver,
): AsyncGenerator<readonly PartialPath[]> {
  const insert = multisetInserter(tables);
  const empty = emptyMultiset();
  let paths: readonly PartialPath[] = [...(levels[0]?.keys() ?? [])].map((row) => ({
    row,
    actions: empty,
    node: -1,
    switches: 0,
    rank: row,
    from: null,
    edge: null,
  }));

  for (const rows of levels) {
    yield paths.filter(({ row }) => rows.get(row)?.length === 0).toSorted(compareCosts);
    const next = await extendPaths(insert, paths, rows, isOver);
    yield next.filter(({ row }) => row === SETTLED_BY_STEP).toSorted(compareCosts);
    paths = next.filter(({ row }) => row !== SETTLED_BY_STEP);
  }
}

/**
 * Orders paths simplest first: by the numbers of faults, of nodes involved, of distinct payload
 * values, and of switches between acting nodes. The fixed order of actions breaks ties.
 */
const compareCosts = (a: PartialPath, b: PartialPath): number =>
  compareMultisets(a.actions, b.actions) || a.switches - b.switches || a.rank - b.rank;

const compareMultisets = (a: ActionMultiset, b: ActionMultiset): number =>
  a.faults - b.faults || a.nodes - b.nodes || a.values - b.values;

/**
 * Extends each candidate counterexample by one action, to the next BFS level. Of paths that only
 * reorder the same actions, and end in the same state and at the same node, it keeps the path that
 * switches least often between nodes. Then it prunes the level to about `MAX_KEPT` paths.
 */
const extendPaths = async (
  insert: InsertAction,
  paths: readonly PartialPath[],
  rows: ShortestGraph[number],
  isOver: IsOver,
): Promise<readonly PartialPath[]> => {
  // Maps (end state, multiset of actions, last acting node) to the path that switches least often
  // between nodes, and so is easiest to read.
  const byTarget = new Map<string | number, Map<number, Map<number, PartialPath>>>();
  for (const [at, from] of paths.entries()) {
    if (at % PATHS_BETWEEN_PAUSES === 0 && (await isOver()))
      throw new Interrupted("minimising a counterexample");
    for (const edge of rows.get(from.row) ?? []) {
      const partial = afterEdge(insert, from, edge);
      const { row, actions, node } = partial;
      // Paths are grouped by the index of their end state. If the last transition itself violates
      // the property, there is no such index, so group by that transition's source state and
      // action.
      const target = row === SETTLED_BY_STEP ? `${from.row}/${edge.number}` : row;
      const atTarget = byTarget.getOrInsertComputed(target, () => new Map());
      const best = atTarget.getOrInsertComputed(actions.number, () => new Map());
      const known = best.get(node);
      if (known === undefined || compareOrders(partial, known) < 0) best.set(node, partial);
    }
  }

  const arrived = [...byTarget.values()].flatMap((byMultiset) => [...byMultiset.values()]);
  return assignRanks(prunePaths(arrived.flatMap((byLastNode) => [...byLastNode.values()])));
};

const afterEdge = (insert: InsertAction, from: PartialPath, edge: Edge): PartialPath => {
  const { node } = edge.action;
  const isSwitch = from.edge !== null && node !== from.node;
  return {
    row: edge.to,
    actions: insert(from.actions, edge.action),
    node,
    switches: from.switches + (isSwitch ? 1 : 0),
    rank: -1,
    from,
    edge,
  };
};

const compareOrders = (a: PartialPath, b: PartialPath): number =>
  a.switches - b.switches || comparePaths(a, b);

/** Compares two paths lexicographically by action index, using the ranks of their prefixes. */
const comparePaths = (a: PartialPath, b: PartialPath): number =>
  (a.from?.rank ?? 0) - (b.from?.rank ?? 0) || (a.edge?.number ?? 0) - (b.edge?.number ?? 0);

const assignRanks = (paths: readonly PartialPath[]): readonly PartialPath[] => {
  const inOrder = paths.toSorted(comparePaths);
  inOrder.forEach((partial, rank) => (partial.rank = rank));
  return inOrder;
};

/**
 * Limits the candidate counterexamples on one BFS level to `MAX_KEPT`; reorderings of the same
 * actions count as one. The limit is divided equally among the end states. Each state keeps its
 * paths with the fewest faults, then the fewest nodes, then the fewest distinct values.
 */
const prunePaths = (paths: readonly PartialPath[]): readonly PartialPath[] => {
  const rows = Map.groupBy(paths, ({ row }) => row);
  const quota = Math.max(1, Math.floor(MAX_KEPT / rows.size));
  return [...rows.values()].flatMap((arriving) => {
    const multisets = [...new Set(arriving.map(({ actions }) => actions))];
    if (multisets.length <= quota) return arriving;
    const cheapest = new Set(multisets.toSorted(compareMultisets).slice(0, quota));
    return arriving.filter(({ actions }) => cheapest.has(actions));
  });
};
