/**
 * The product of the dependency graph with a cycle pattern's automaton. Each automaton state is a
 * layer with a copy of every vertex; edges connect layers as the pattern allows.
 */
import type { Dependencies, Kind } from "./dependencies.ts";

/** A transition of a cycle pattern's automaton, taken on dependency edges of one kind. */
export interface Move {
  readonly from: number;
  readonly kind: Exclude<Kind, "junction">;
  readonly to: number;
}

export interface Layers {
  /** The number of vertices per layer; vertex `v` of layer `l` has index `l * width + v`. */
  readonly width: number;
  readonly size: number;
  /** CSR offsets: the edges of vertex `v` run from `starts[v]` up to `starts[v + 1]`. */
  readonly starts: Int32Array;
  readonly targets: Int32Array;
  /** For each edge of the product graph, the index of its edge in the dependency graph. */
  readonly origins: Int32Array;
}

export const layersOf = ({ size: width, edges }: Dependencies, moves: readonly Move[]): Layers => {
  const count = 1 + Math.max(...moves.map(({ from, to }) => Math.max(from, to)));
  const stay = Array.from({ length: count }, (_, layer) => ({ from: layer, to: layer }));
  const allowed = new Map<Kind, readonly Pick<Move, "from" | "to">[]>([["junction", stay]]);
  for (const move of moves) allowed.set(move.kind, [...(allowed.get(move.kind) ?? []), move]);

  const size = count * width;
  const starts = new Int32Array(size + 1);
  for (const { from, kind } of edges)
    for (const move of allowed.get(kind) ?? []) starts[move.from * width + from + 1]!++;
  for (let vertex = 0; vertex < size; vertex++) starts[vertex + 1]! += starts[vertex]!;

  const free = starts.slice();
  const targets = new Int32Array(starts[size]!);
  const origins = new Int32Array(starts[size]!);
  for (const [origin, { from, to, kind }] of edges.entries())
    for (const move of allowed.get(kind) ?? []) {
      const place = free[move.from * width + from]!++;
      targets[place] = move.to * width + to;
      origins[place] = origin;
    }
  return { width, size, starts, targets, origins };
};

/**
 * Labels each vertex with its strongly connected component, by Tarjan's algorithm without
 * recursion.
 */
export const componentsOf = ({ size, starts, targets }: Layers): Int32Array => {
  const components = new Int32Array(size).fill(-1);
  // Tarjan's discovery index (from 1) and low-link of each vertex.
  const found = new Int32Array(size);
  const lowLink = new Int32Array(size);
  const next = starts.slice();
  const [path, open]: [number[], number[]] = [[], []];
  let count = 0;
  const enter = (vertex: number): void => {
    found[vertex] = lowLink[vertex] = ++count;
    path.push(vertex);
    open.push(vertex);
  };
  const leave = (vertex: number): void => {
    path.pop();
    const parent = path.at(-1);
    if (parent !== undefined) lowLink[parent] = Math.min(lowLink[parent]!, lowLink[vertex]!);
    if (lowLink[vertex] !== found[vertex]) return;
    for (let member = -1; member !== vertex;) {
      member = open.pop()!;
      components[member] = vertex;
    }
  };
  for (let root = 0; root < size; root++) {
    if (found[root] === 0) enter(root);
    while (path.length > 0) {
      const vertex = path.at(-1)!;
      if (next[vertex] === starts[vertex + 1]) leave(vertex);
      else {
        const target = targets[next[vertex]!++]!;
        if (found[target] === 0) enter(target);
        else if (components[target] === -1)
          lowLink[vertex] = Math.min(lowLink[vertex]!, found[target]!);
      }
    }
  }
  return components;
};
