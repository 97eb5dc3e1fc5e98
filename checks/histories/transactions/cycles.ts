/** Finds a shortest dependency cycle that matches a pattern of edge kinds. */
import { componentsOf } from "../../base/scc.ts";
import type { Dependencies, Edge } from "./dependencies.ts";
import { type Layers, layersOf, type Move } from "./layers.ts";

/** An automaton over edge kinds that describes a class of dependency cycles. */
export interface Pattern {
  /** The kind of edge that every cycle of this pattern must contain; the search starts with it. */
  readonly first: Move;
  readonly others: readonly Move[];
}

export interface Cycle {
  /** The cycle's edges between transactions, in order; the last leads back to the first. */
  readonly edges: readonly Edge[];
  /** False if the search hit its work limit before ruling out all shorter cycles. */
  readonly isShortest: boolean;
}

/** Work limit for a cycle search: the number of edges followed. Takes about a second. */
const MAX_FOLLOWED = 50_000_000;

/** Whether the dependency graph has any cycle made of the pattern's edge kinds. */
export const hasCycle = (dependencies: Dependencies, { first, others }: Pattern): boolean => {
  const components = componentsOf(layersOf(dependencies, [first, ...others]));
  return new Set(components).size < components.length;
};

/**
 * A shortest cycle that matches a pattern; null if there is none, which takes linear time.
 * @param isWanted filters the cycles found
 */
export const shortestCycle = (
  dependencies: Dependencies,
  pattern: Pattern,
  isWanted: (edges: readonly Edge[]) => boolean = () => true,
): Cycle | null => {
  const search = new CycleSearch(dependencies, pattern);
  let shortest: readonly Edge[] | null = null;
  for (const start of search.starts()) {
    if (shortest?.length === 2 || search.followed > MAX_FOLLOWED) break;
    const found = search.from(start, shortest === null ? Infinity : shortest.length - 1);
    if (found !== null && isSimple(found) && isWanted(found)) shortest = found;
  }
  if (shortest === null) return null;
  return { edges: shortest, isShortest: search.followed <= MAX_FOLLOWED };
};

/** Whether a cycle visits no transaction twice. Otherwise it splits into shorter, clearer ones. */
const isSimple = (edges: readonly Edge[]): boolean =>
  new Set(edges.map(({ from }) => from)).size === edges.length;

/** BFS from a vertex back to itself, within its strongly connected component. */
class CycleSearch {
  followed = 0;
  readonly #dependencies: Dependencies;
  readonly #layers: Layers;
  readonly #components: Int32Array;
  readonly #first: Move;
  /** Per vertex: the id of the last BFS that reached it, its parent, and the edge taken. */
  readonly #searches: Int32Array;
  readonly #previous: Int32Array;
  readonly #edges: Int32Array;
  #search = 0;

  constructor(dependencies: Dependencies, { first, others }: Pattern) {
    this.#dependencies = dependencies;
    this.#layers = layersOf(dependencies, [first, ...others]);
    this.#components = componentsOf(this.#layers);
    this.#first = first;
    const { size } = this.#layers;
    this.#searches = new Int32Array(size);
    this.#previous = new Int32Array(size);
    this.#edges = new Int32Array(size);
  }

  /**
   * The vertices where a cycle that matches the pattern can start: those with an outgoing edge,
   * within their SCC, of the kind that the pattern begins with.
   */
  starts(): readonly number[] {
    const { width } = this.#layers;
    const offset = this.#first.from * width;
    return Array.from({ length: this.#dependencies.transactions }, (_, by) => offset + by).filter(
      (vertex) => this.#edgesOf(vertex).some((edge) => this.#isFirst(edge)),
    );
  }

  /** The edges of a shortest cycle through `start`; null if it would have more than `limit`. */
  from(start: number, limit: number): readonly Edge[] | null {
    this.#search++;
    let level: number[] = [];
    for (const edge of this.#edgesOf(start))
      if (this.#isFirst(edge)) this.#follow(start, edge, level);
    for (let length = 1; level.length > 0 && length <= limit; length++) {
      // Edges out of a vertex that is not a transaction have length 0, so their targets join the
      // current BFS level.
      for (const vertex of level)
        if (this.#isJunction(vertex))
          for (const edge of this.#edgesOf(vertex)) this.#follow(vertex, edge, level);
      if (this.#searches[start] === this.#search) return this.#cycleTo(start);
      const next: number[] = [];
      for (const vertex of level)
        if (!this.#isJunction(vertex))
          for (const edge of this.#edgesOf(vertex)) this.#follow(vertex, edge, next);
      level = next;
    }
    return null;
  }

  /** The indices of a vertex's outgoing edges that stay within its SCC. */
  #edgesOf(vertex: number): readonly number[] {
    const { begins, to } = this.#layers;
    const edges: number[] = [];
    for (let edge = begins[vertex]!; edge < begins[vertex + 1]!; edge++)
      if (this.#components[to[edge]!] === this.#components[vertex]) edges.push(edge);
    return edges;
  }

  #isFirst(edge: number): boolean {
    const { to, origins, width } = this.#layers;
    const { kind } = this.#dependencies.edges[origins[edge]!]!;
    return kind === this.#first.kind && Math.floor(to[edge]! / width) === this.#first.to;
  }

  #isJunction(vertex: number): boolean {
    return vertex % this.#layers.width >= this.#dependencies.transactions;
  }

  #follow(vertex: number, edge: number, reached: number[]): void {
    this.followed++;
    const target = this.#layers.to[edge]!;
    if (this.#searches[target] === this.#search) return;
    this.#searches[target] = this.#search;
    this.#previous[target] = vertex;
    this.#edges[target] = edge;
    reached.push(target);
  }

  #cycleTo(start: number): readonly Edge[] {
    const edges: Edge[] = [];
    let to = start % this.#layers.width;
    let vertex = start;
    do {
      const edge = this.#dependencies.edges[this.#layers.origins[this.#edges[vertex]!]!]!;
      vertex = this.#previous[vertex]!;
      if (edge.kind === "junction") continue;
      edges.push({ ...edge, to });
      to = edge.from;
    } while (vertex !== start);
    return edges.toReversed();
  }
}
