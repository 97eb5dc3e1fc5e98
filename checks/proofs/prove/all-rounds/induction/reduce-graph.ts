/**
 * Shrinks a graph with cycles for the solver. Each path from a start remains a path with the same
 * guards, up to the last edge that raises a variable on which the goal depends.
 */
import { cached, distinctBy, reachableFrom } from "../../../../base/collections.ts";
import type { Formula } from "../../../solver/formula.ts";
import type { ActionEdge } from "./labelled-graph.ts";

export interface FlowAction {
  /** Equal guards are the same object. */
  readonly guard: Formula;
  /** The variables that the guard reads. */
  readonly reads: readonly string[];
  /** The variables that count the nodes which take the edge. */
  readonly raises: readonly string[];
}

type Edge = ActionEdge<FlowAction>;

/**
 * @param starts the vertices at which nodes start, which are never merged.
 * @param wanted the variables that the goal reads.
 */
export const reduceFlowGraph = (
  all: readonly Edge[],
  starts: readonly number[],
  wanted: readonly string[],
): readonly Edge[] => {
  const outgoing = Map.groupBy(all, ({ from }) => from);
  const reached = reachableFrom(starts, (vertex) =>
    (outgoing.get(vertex) ?? []).map(({ to }) => to),
  );
  const reachable = all.filter(({ from }) => reached.has(from));
  return mergeBisimilar(sliceFor(reachable, wanted), starts);
};

/** Keeps the edges and variables that can influence the wanted variables. */
const sliceFor = (edges: readonly Edge[], wanted: readonly string[]): readonly Edge[] => {
  const incoming = Map.groupBy(edges, ({ to }) => to);
  const needed = new Set(wanted);
  for (;;) {
    const sliced = cached((action: FlowAction) => ({
      ...action,
      raises: action.raises.filter((name) => needed.has(name)),
    }));
    const isRaising = ({ action }: Edge): boolean => sliced(action).raises.length > 0;
    const useful = reachableFrom(
      edges.filter(isRaising).map(({ from }) => from),
      (vertex) => (incoming.get(vertex) ?? []).map(({ from }) => from),
    );
    const kept = edges.filter(
      (edge) => isRaising(edge) || (useful.has(edge.to) && edge.from !== edge.to),
    );

    const { size } = needed;
    for (const { action } of kept) for (const name of action.reads) needed.add(name);
    if (needed.size === size) return kept.map((edge) => ({ ...edge, action: sliced(edge.action) }));
  }
};

/** Merges bisimilar vertices by partition refinement. Any merge is sound, as it only adds paths. */
const mergeBisimilar = (edges: readonly Edge[], starts: readonly number[]): readonly Edge[] => {
  const ids = new Map<unknown, number>();
  const idOf = (key: unknown): number => ids.getOrInsertComputed(key, () => ids.size);
  const idOfAction = cached(({ guard, raises }: FlowAction) =>
    idOf(`${idOf(guard)} ${raises.join()}`),
  );
  const outgoing = Map.groupBy(edges, ({ from }) => from);
  const vertices = new Set(edges.map(({ to }) => to));

  let blocks = new Map<number, number>();
  for (let count = 0; ;) {
    const futures = new Map<string, number>();
    const blockOf = (vertex: number): number => {
      const moves = (outgoing.get(vertex) ?? []).map(
        ({ to, action }) => `${idOfAction(action)} ${blocks.get(to)}`,
      );
      return futures.getOrInsertComputed([...new Set(moves)].toSorted().join(), () => vertex);
    };
    blocks = new Map(Array.from(vertices, (vertex) => [vertex, blockOf(vertex)]));
    if (futures.size === count) break;
    count = futures.size;
  }

  const merged = edges
    .map(({ from, to, action }) => ({
      from: starts.includes(from) ? from : blocks.get(from)!,
      to: blocks.get(to)!,
      action,
    }))
    .filter(({ from, to, action }) => from !== to || action.raises.length > 0);
  return distinctBy(merged, ({ from, to, action }) => `${from} ${to} ${idOfAction(action)}`);
};
