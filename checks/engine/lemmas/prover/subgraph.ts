/** The part of a local graph that a node can reach if only some atoms are true. */
import type { AtomId, AtomRenaming, LocalGraph } from "../local-system.ts";

export interface LocalSubgraph extends LocalGraph {
  /** For each vertex, its number in the whole graph. */
  readonly vertices: readonly number[];
}

/**
 * Returns the atoms that are emitted on paths that need no avoided atom. Atoms are numbered as in
 * the graph, before any node's `renaming`.
 */
export const emittedAvoiding = (
  { firstEdge, target, needs, emits, emissions }: LocalGraph,
  isAvoided: Uint8Array,
): Set<AtomId> => {
  const isReached = new Uint8Array(firstEdge.length);
  const isEmitted = new Uint8Array(emissions.length);
  const queue = [0];
  for (const vertex of queue)
    for (let edge = firstEdge[vertex]!, end = firstEdge[vertex + 1]!; edge < end; edge++) {
      if (isAvoided[needs[edge]!] === 1) continue;
      if (isReached[target[edge]!] === 0) queue.push(target[edge]!);
      isReached[target[edge]!] = isEmitted[emits[edge]!] = 1;
    }
  return new Set(emissions.filter((_, set) => isEmitted[set] === 1).flat());
};

/** @param isTrue is indexed by the system's atoms, to which `renaming` translates the graph's. */
export const reachableSubgraph = (
  graph: LocalGraph | LocalSubgraph,
  isTrue: Uint8Array,
  renaming: AtomRenaming | null,
): LocalSubgraph => {
  // For each vertex and each list of emitted atoms in `graph`, its index in the subgraph. Index 0
  // stays 0; for any other index, 0 means "not in the subgraph yet".
  const vertexIds = new Int32Array(graph.firstEdge.length);
  const emissionIds = new Int32Array(graph.emissions.length);
  const vertices = [0];
  const emissions: (readonly AtomId[])[] = [[]];
  const firstEdge = [0];
  const target: number[] = [];
  const needs: number[] = [];
  const emits: number[] = [];
  for (const vertex of vertices) {
    for (
      let edge = graph.firstEdge[vertex]!, end = graph.firstEdge[vertex + 1]!;
      edge < end;
      edge++
    ) {
      const need = graph.needs[edge]!;
      if (isTrue[renaming === null ? need : renaming[need]!] === 0) continue;
      const to = graph.target[edge]!;
      const set = graph.emits[edge]!;
      needs.push(need);
      target.push((vertexIds[to] ||= vertices.push(to) - 1));
      emits.push(set && (emissionIds[set] ||= emissions.push(graph.emissions[set]!) - 1));
    }
    firstEdge.push(target.length);
  }
  return {
    vertices: "vertices" in graph ? vertices.map((vertex) => graph.vertices[vertex]!) : vertices,
    firstEdge: new Int32Array(firstEdge),
    target: new Int32Array(target),
    needs: new Int32Array(needs),
    emits: new Int32Array(emits),
    emissions,
  };
};
