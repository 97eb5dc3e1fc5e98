/** Finds a shortest dependency cycle that matches a pattern of edge kinds. */
import { componentsOf, type Graph } from "../../base/scc.ts";
import { type Order, ORDERS } from "../../results/levels.ts";
import {
  type Dependencies,
  type TxnEdge,
  type EdgeKind,
  EDGE_KINDS,
  type Work,
} from "./dependencies.ts";

/** An automaton over edge kinds that describes a class of dependency cycles. */
export interface Pattern {
  /** The kind of edge that every cycle of this pattern must contain; the search starts with it. */
  readonly first: PatternMove;
  readonly others: readonly PatternMove[];
}

export interface Cycle {
  /** The cycle's edges between transactions, in order; the last leads back to the first. */
  readonly edges: readonly TxnEdge[];
  /** False if the search hit its work limit before ruling out all shorter cycles. */
  readonly isShortest: boolean;
}

/** Work limit for a cycle search: the number of edges followed. Takes about a second. */
const MAX_FOLLOWED = 50_000_000;

interface SearchOptions {
  /** Whether the search may end at its work limit without a cycle, since no verdict depends on it. */
  readonly mayGiveUp: boolean;
  readonly isWanted?: ((edges: readonly TxnEdge[]) => boolean) | undefined;
}

/** A shortest cycle that matches a pattern; null if there is none, which takes linear time. */
export function* shortestCycle(
  subgraph: Subgraph,
  pattern: Pattern,
  { mayGiveUp, isWanted = () => true }: SearchOptions,
): Work<Cycle | null> {
  const search = new CycleSearch(subgraph, pattern);
  let shortest: readonly TxnEdge[] | null = null;
  for (let by = 0; by < subgraph.graph.transactions && shortest?.length !== 2; by++) {
    if (search.followed > MAX_FOLLOWED && (mayGiveUp || shortest !== null))
      return shortest && { edges: shortest, isShortest: false };
    const { followed } = search;
    const found = search.from(by, shortest === null ? Infinity : shortest.length - 1);
    if (found !== null && isSimple(found) && isWanted(found)) shortest = found;
    if (search.followed > followed) yield;
  }
  return shortest && { edges: shortest, isShortest: true };
}

/** Whether a cycle visits no transaction twice. Otherwise it splits into shorter, clearer ones. */
const isSimple = (edges: readonly TxnEdge[]): boolean =>
  new Set(edges.map(({ from }) => from)).size === edges.length;

/** BFS from a vertex back to itself, within its strongly connected component. */
class CycleSearch {
  followed = 0;
  readonly #dependencies: Dependencies;
  readonly #layers: PatternLayers;
  readonly #components: Int32Array;
  readonly #first: PatternMove;
  /** Per vertex: the id of the last BFS that reached it, its parent, and the edge taken. */
  readonly #searches: Int32Array;
  readonly #previous: Int32Array;
  readonly #edges: Int32Array;
  #search = 0;

  constructor(subgraph: Subgraph, { first, others }: Pattern) {
    this.#dependencies = subgraph.graph;
    this.#layers = layersOf(subgraph, [first, ...others]);
    this.#components = componentsOf(this.#layers);
    this.#first = first;
    const { size } = this.#layers;
    this.#searches = new Int32Array(size);
    this.#previous = new Int32Array(size);
    this.#edges = new Int32Array(size);
  }

  /**
   * The edges of a shortest cycle that begins at a transaction with the pattern's first kind of
   * edge; null if it would have more than `limit`.
   */
  from(by: number, limit: number): readonly TxnEdge[] | null {
    const { begins, width } = this.#layers;
    const start = this.#first.from * width + by;
    this.#search++;
    let level: number[] = [];
    for (let edge = begins[start]!; edge < begins[start + 1]!; edge++)
      if (this.#isFirst(edge)) this.#follow(start, edge, level);
    for (let length = 1; level.length > 0 && length <= limit; length++) {
      // Edges out of a vertex that is not a transaction have length 0, so their targets join the
      // current BFS level.
      for (const vertex of level) {
        if (this.#searches[start] === this.#search) return this.#cycleTo(start);
        if (this.#isJunction(vertex)) this.#followAll(vertex, level);
      }
      if (length === limit) break;
      const next: number[] = [];
      for (const vertex of level) if (!this.#isJunction(vertex)) this.#followAll(vertex, next);
      level = next;
    }
    return null;
  }

  #isFirst(edge: number): boolean {
    const { to, origins, width } = this.#layers;
    const kind = EDGE_KINDS[this.#dependencies.kindAt(origins[edge]!)];
    return kind === this.#first.kind && Math.floor(to[edge]! / width) === this.#first.to;
  }

  #isJunction(vertex: number): boolean {
    return vertex % this.#layers.width >= this.#dependencies.transactions;
  }

  #followAll(vertex: number, reached: number[]): void {
    const { begins } = this.#layers;
    for (let edge = begins[vertex]!; edge < begins[vertex + 1]!; edge++)
      this.#follow(vertex, edge, reached);
  }

  #follow(vertex: number, edge: number, reached: number[]): void {
    const target = this.#layers.to[edge]!;
    if (this.#components[target] !== this.#components[vertex]) return;
    this.followed++;
    if (this.#searches[target] === this.#search) return;
    this.#searches[target] = this.#search;
    this.#previous[target] = vertex;
    this.#edges[target] = edge;
    reached.push(target);
  }

  #cycleTo(start: number): readonly TxnEdge[] {
    const edges: TxnEdge[] = [];
    let to = start % this.#layers.width;
    let vertex = start;
    do {
      const edge = this.#dependencies.edgeAt(this.#layers.origins[this.#edges[vertex]!]!);
      vertex = this.#previous[vertex]!;
      if (edge.kind === "junction") continue;
      edges.push({ ...edge, to });
      to = edge.from;
    } while (vertex !== start);
    return edges.toReversed();
  }
}

// The product of the dependency graph with a cycle pattern's automaton. Each automaton state is a
// layer with a copy of every vertex; edges connect layers as the pattern allows.

/** A transition of a cycle pattern's automaton, taken on dependency edges of one kind. */
export interface PatternMove {
  readonly from: number;
  readonly kind: EdgeKind;
  readonly to: number;
}

/** Some edges of a dependency graph, by their indices. */
export interface Subgraph {
  readonly graph: Dependencies;
  readonly edges: Int32Array;
}

interface PatternLayers extends Graph {
  /**
   * The number of vertices per layer (copy of the dependency graph); vertex `v` of layer `l` has
   * index `l * width + v`.
   */
  readonly width: number;
  readonly size: number;
  /** For each edge of the product graph, the index of its edge in the dependency graph. */
  readonly origins: Int32Array;
}

const layersOf = ({ graph, edges }: Subgraph, moves: readonly PatternMove[]): PatternLayers => {
  const { size: width, froms, tos } = graph;
  const count = 1 + Math.max(...moves.map(({ from, to }) => Math.max(from, to)));
  const stay = Array.from({ length: count }, (_, layer) => ({ from: layer, to: layer }));
  const allowed = EDGE_KINDS.map((kind) =>
    kind === "junction" ? stay : moves.filter((move) => move.kind === kind),
  );

  const size = count * width;
  const begins = new Int32Array(size + 1);
  for (const edge of edges)
    for (const move of allowed[graph.kindAt(edge)]!)
      begins[move.from * width + froms.get(edge) + 1]!++;
  for (let vertex = 0; vertex < size; vertex++) begins[vertex + 1]! += begins[vertex]!;

  const free = begins.slice();
  const targets = new Int32Array(begins[size]!);
  const origins = new Int32Array(begins[size]!);
  for (const edge of edges)
    for (const move of allowed[graph.kindAt(edge)]!) {
      const place = free[move.from * width + froms.get(edge)]!++;
      targets[place] = move.to * width + tos.get(edge);
      origins[place] = edge;
    }
  return { width, size, begins, to: targets, origins };
};

/** Keeps the edges that hold under an order, and lie on a cycle of such edges. */
export const cyclicPart = (graph: Dependencies, order: Order, among?: Int32Array): Subgraph => {
  const all = among ?? new Int32Array(graph.froms.length).map((_, edge) => edge);
  const most = ORDERS.indexOf(order);
  const edges = filtered(all, (edge) => graph.orderAt(edge) <= most);
  const moves = EDGE_KINDS.map((kind) => ({ from: 0, kind, to: 0 }));
  const components = componentsOf(layersOf({ graph, edges }, moves));
  const isInside = (edge: number): boolean =>
    components[graph.froms.get(edge)] === components[graph.tos.get(edge)];
  return { graph, edges: filtered(edges, isInside) };
};

/** `Int32Array.filter` would first collect its result on the heap, at twice the size. */
const filtered = (edges: Int32Array, isKept: (edge: number) => boolean): Int32Array => {
  const kept = new Int32Array(edges.length);
  let count = 0;
  for (const edge of edges) if (isKept(edge)) kept[count++] = edge;
  return kept.subarray(0, count);
};
