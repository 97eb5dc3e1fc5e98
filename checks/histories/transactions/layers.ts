/**
 * The product of the dependency graph with a cycle pattern's automaton. Each automaton state is a
 * layer with a copy of every vertex; edges connect layers as the pattern allows.
 */
import type { Graph } from "../../base/scc.ts";
import type { Dependencies, Kind } from "./dependencies.ts";

/** A transition of a cycle pattern's automaton, taken on dependency edges of one kind. */
export interface Move {
  readonly from: number;
  readonly kind: Exclude<Kind, "junction">;
  readonly to: number;
}

export interface Layers extends Graph {
  /**
   * The number of vertices per layer (copy of the dependency graph); vertex `v` of layer `l` has
   * index `l * width + v`.
   */
  readonly width: number;
  readonly size: number;
  /** For each edge of the product graph, the index of its edge in the dependency graph. */
  readonly origins: Int32Array;
}

export const layersOf = ({ size: width, edges }: Dependencies, moves: readonly Move[]): Layers => {
  const count = 1 + Math.max(...moves.map(({ from, to }) => Math.max(from, to)));
  const stay = Array.from({ length: count }, (_, layer) => ({ from: layer, to: layer }));
  const allowed = new Map<Kind, readonly Pick<Move, "from" | "to">[]>([["junction", stay]]);
  for (const move of moves) allowed.set(move.kind, [...(allowed.get(move.kind) ?? []), move]);

  const size = count * width;
  const begins = new Int32Array(size + 1);
  for (const { from, kind } of edges)
    for (const move of allowed.get(kind) ?? []) begins[move.from * width + from + 1]!++;
  for (let vertex = 0; vertex < size; vertex++) begins[vertex + 1]! += begins[vertex]!;

  const free = begins.slice();
  const targets = new Int32Array(begins[size]!);
  const origins = new Int32Array(begins[size]!);
  for (const [origin, { from, to, kind }] of edges.entries())
    for (const move of allowed.get(kind) ?? []) {
      const place = free[move.from * width + from]!++;
      targets[place] = move.to * width + to;
      origins[place] = origin;
    }
  return { width, size, begins, to: targets, origins };
};
