/** Finds a shortest cycle of dependencies of a given kind. */
import type { Dependencies, Edge } from "./dependencies.ts";
import { componentsOf, type Layers, layersOf, type Move } from "./layers.ts";

/** The dependencies that a cycle may have one after the other. */
export interface Pattern {
  /** A cycle has to have this one, and is searched from there. */
  readonly first: Move;
  readonly others: readonly Move[];
}

export interface Cycle {
  /** Dependencies from transaction to transaction; the last one leads back to the first. */
  readonly edges: readonly Edge[];
  /** False if the search was given up before all shorter cycles were excluded. */
  readonly isShortest: boolean;
}

/** The most edges to follow for one pattern, which takes about a second. */
const MAX_FOLLOWED = 50_000_000;

/** Whether there is any cycle of the dependencies that a pattern names, in whatever order. */
export const hasCycle = (dependencies: Dependencies, { first, others }: Pattern): boolean => {
  const components = componentsOf(layersOf(dependencies, [first, ...others]));
  return new Set(components).size < components.length;
};

/**
 * A shortest cycle that follows a pattern; null if there is none, which takes linear time to see.
 * @param isWanted decides about each cycle that is found
 */
export const shortestCycle = (
  dependencies: Dependencies,
  pattern: Pattern,
  isWanted: (edges: readonly Edge[]) => boolean = () => true,
): Cycle | null => {
  const search = new Search(dependencies, pattern);
  let shortest: readonly Edge[] | null = null;
  for (const start of search.starts()) {
    if (shortest?.length === 2 || search.followed > MAX_FOLLOWED) break;
    const found = search.from(start, shortest === null ? Infinity : shortest.length - 1);
    if (found !== null && isSimple(found) && isWanted(found)) shortest = found;
  }
  if (shortest === null) return null;
  return { edges: shortest, isShortest: search.followed <= MAX_FOLLOWED };
};

/** A walk that meets a transaction twice consists of shorter cycles, which tell more. */
const isSimple = (edges: readonly Edge[]): boolean =>
  new Set(edges.map(({ from }) => from)).size === edges.length;

/** Breadth-first searches from one vertex back to itself, inside its component. */
class Search {
  followed = 0;
  readonly #dependencies: Dependencies;
  readonly #layers: Layers;
  readonly #components: Int32Array;
  readonly #first: Move;
  /** The search that has last reached each vertex, from where, and by which edge. */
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

  /** The vertices that a cycle leaves by the first move of the pattern. */
  starts(): readonly number[] {
    const { width } = this.#layers;
    const offset = this.#first.from * width;
    return Array.from({ length: this.#dependencies.transactions }, (_, by) => offset + by).filter(
      (vertex) => this.#edgesOf(vertex).some((edge) => this.#isFirst(edge)),
    );
  }

  /** The dependencies of a shortest cycle through a vertex, if there are no more than `limit`. */
  from(start: number, limit: number): readonly Edge[] | null {
    this.#search++;
    let level: number[] = [];
    for (const edge of this.#edgesOf(start))
      if (this.#isFirst(edge)) this.#follow(start, edge, level);
    for (let length = 1; level.length > 0 && length <= limit; length++) {
      // Junctions are no steps of a cycle, so what is behind them belongs to the same level.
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

  /** The positions of the edges from a vertex to others of its component. */
  #edgesOf(vertex: number): readonly number[] {
    const { starts, targets } = this.#layers;
    const edges: number[] = [];
    for (let edge = starts[vertex]!; edge < starts[vertex + 1]!; edge++)
      if (this.#components[targets[edge]!] === this.#components[vertex]) edges.push(edge);
    return edges;
  }

  #isFirst(edge: number): boolean {
    const { targets, origins, width } = this.#layers;
    const { kind } = this.#dependencies.edges[origins[edge]!]!;
    return kind === this.#first.kind && Math.floor(targets[edge]! / width) === this.#first.to;
  }

  #isJunction(vertex: number): boolean {
    return vertex % this.#layers.width >= this.#dependencies.transactions;
  }

  #follow(vertex: number, edge: number, reached: number[]): void {
    this.followed++;
    const target = this.#layers.targets[edge]!;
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
