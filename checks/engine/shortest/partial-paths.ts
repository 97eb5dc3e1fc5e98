/**
 * Extends paths through the graph of shortest paths, level by level. Of all orders of the same
 * actions that lead to the same state, one is kept for each last node: the one with the fewest
 * switches between nodes, and of these the first in the order of actions.
 */
import { Interrupted } from "../../base/errors.ts";
import { groupedBy } from "../../base/grouped.ts";
import type { Tables } from "../states/tables.ts";
import { ActionMultisets, type ActionMultiset } from "./action-multisets.ts";
import { SETTLED_BY_STEP, type Edge, type IsOver, type ShortestGraph } from "./shortest-graph.ts";

/** A path from an initial state, as a linked list that shares its beginning with others. */
export interface PartialPath {
  readonly row: number;
  readonly actions: ActionMultiset;
  /** The node of the last action; -1 for the network, and before the first action. */
  readonly node: number;
  readonly switches: number;
  /** The position in its level, in the order of actions. */
  rank: number;
  readonly from: PartialPath | null;
  readonly edge: Edge | null;
}

/** Paths that are extended between two calls of `isOver`. */
const PATHS_BETWEEN_PAUSES = 64;
/** The most multisets on one level; but each state keeps its least one, however many there are. */
const MAX_KEPT = 50_000;

/**
 * Paths that settle the claim: one or two lists for each level, each in rising order of cost.
 * @throws Interrupted if `isOver` returns true.
 */
export async function* settlingPaths(
  tables: Tables,
  { levels }: ShortestGraph,
  isOver: IsOver,
): AsyncGenerator<readonly PartialPath[]> {
  const multisets = new ActionMultisets(tables);
  const first = [...(levels[0]?.keys() ?? [])].map((row): PartialPath => ({
    row,
    actions: multisets.empty,
    node: -1,
    switches: 0,
    rank: row,
    from: null,
    edge: null,
  }));
  let here: readonly PartialPath[] = first;
  for (const rows of levels) {
    yield here.filter(({ row }) => rows.get(row)?.length === 0).toSorted(compareCosts);
    const next = await extended(multisets, here, rows, isOver);
    yield next.filter(({ row }) => row === SETTLED_BY_STEP).toSorted(compareCosts);
    here = next.filter(({ row }) => row !== SETTLED_BY_STEP);
  }
}

/** Compares by faults, then nodes, values, switches, and the order of actions. */
const compareCosts = (a: PartialPath, b: PartialPath): number =>
  compareMultisets(a.actions, b.actions) || a.switches - b.switches || a.rank - b.rank;

const compareMultisets = (a: ActionMultiset, b: ActionMultiset): number =>
  a.faults - b.faults || a.nodes - b.nodes || a.values - b.values;

/** Extends the paths of one level by one action, and keeps the best. */
const extended = async (
  multisets: ActionMultisets,
  here: readonly PartialPath[],
  rows: ShortestGraph["levels"][number],
  isOver: IsOver,
): Promise<readonly PartialPath[]> => {
  // Keyed by the state reached, then by the multiset of actions, then by the last node.
  const places = new Map<string | number, Map<number, Map<number, PartialPath>>>();
  for (const [at, from] of here.entries()) {
    if (at % PATHS_BETWEEN_PAUSES === 0 && (await isOver()))
      throw new Interrupted("finding the least");
    for (const edge of rows.get(from.row) ?? []) {
      const partial = afterEdge(multisets, from, edge);
      const { row, actions, node } = partial;
      // The state after a settling step has no row: the last state and the action identify it.
      const place = row === SETTLED_BY_STEP ? `${from.row}/${edge.number}` : row;
      const best = inside(inside(places, place), actions.number);
      const known = best.get(node);
      if (known === undefined || compareOrders(partial, known) < 0) best.set(node, partial);
    }
  }
  const arrived = [...places.values()].flatMap((some) => [...some.values()]);
  return ranked(pruned(arrived.flatMap((some) => [...some.values()])));
};

/** The inner map under a key; creates it if missing. */
const inside = <Key, Inner, Value>(
  maps: Map<Key, Map<Inner, Value>>,
  key: Key,
): Map<Inner, Value> => {
  const known = maps.get(key) ?? new Map<Inner, Value>();
  maps.set(key, known);
  return known;
};

const afterEdge = (multisets: ActionMultisets, from: PartialPath, edge: Edge): PartialPath => {
  const { node } = edge.action;
  const isSwitch = from.edge !== null && node !== from.node;
  return {
    row: edge.to,
    actions: multisets.with(from.actions, edge.action),
    node,
    switches: from.switches + (isSwitch ? 1 : 0),
    rank: -1,
    from,
    edge,
  };
};

const compareOrders = (a: PartialPath, b: PartialPath): number =>
  a.switches - b.switches || comparePaths(a, b);

/** Compares the action numbers of two paths lexicographically, by the rank of their beginnings. */
const comparePaths = (a: PartialPath, b: PartialPath): number =>
  (a.from?.rank ?? 0) - (b.from?.rank ?? 0) || (a.edge?.number ?? 0) - (b.edge?.number ?? 0);

const ranked = (some: readonly PartialPath[]): readonly PartialPath[] => {
  const inOrder = some.toSorted(comparePaths);
  inOrder.forEach((partial, rank) => (partial.rank = rank));
  return inOrder;
};

/** Limits a level to `MAX_KEPT` multisets: each state keeps its least ones, in equal shares. */
const pruned = (some: readonly PartialPath[]): readonly PartialPath[] => {
  const rows = groupedBy(some, ({ row }) => String(row));
  const most = Math.max(1, Math.floor(MAX_KEPT / rows.size));
  return [...rows.values()].flatMap((arriving) => {
    const kept = new Map<number, ActionMultiset>();
    for (const { actions } of arriving) kept.set(actions.number, actions);
    if (kept.size <= most) return arriving;
    const least = [...kept.values()].toSorted(compareMultisets).slice(0, most);
    const numbers = new Set(least.map(({ number }) => number));
    return arriving.filter(({ actions }) => numbers.has(actions.number));
  });
};
