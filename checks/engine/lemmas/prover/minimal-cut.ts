/**
 * Explains why a node cannot emit some atoms (the *premises*) in a proposal. The *cut* is a minimal
 * set of atoms that are false in the proposal, and of which the node would have to receive one. The
 * search runs backwards from the edges that emit a premise. It visits pairs of a vertex and the
 * mask of premises that a path to this vertex must still emit. It *opens* the false atoms that it
 * meets, one at a time, by treating them as true. If that completes a path from the start, the atom
 * is closed again, and joins the cut.
 */
import { range } from "../../../base/collections.ts";
import type { AtomId, LocalGraph } from "../local-system.ts";
import type { BundledGraph } from "./reverse-graph.ts";
import type { LocalSubgraph } from "./subgraph.ts";

/**
 * Five premises have 32 subsets (masks), so a set of masks fits into a 32-bit word. A vertex or
 * bundle is packed with a mask as `32 * index + mask`.
 */
export const MAX_CUT_PREMISES = 5;

/** For each mask, the set of its submasks. */
const SUBMASKS = Int32Array.from(range(32), (mask) =>
  range(32).reduce((set, sub) => ((sub & mask) === sub ? set | (1 << sub) : set), 0),
);

const STEPS_PER_POLL = 32_768;

const UNTRIED = 0;
const OPEN = 1;
const EXCLUDED = 2;
const CUT = 3;

/** Atoms are numbered as in the shared graph, before the node's `renaming`. */
interface CutQuery {
  readonly graph: LocalGraph;
  readonly bundles: BundledGraph;
  readonly isTrue: Uint8Array;
  /** The part of the graph whose edges need only true atoms. No path in it emits all premises. */
  readonly reachable: LocalSubgraph;
  readonly premises: readonly AtomId[];
  /** Whether only those paths count that end by emitting the first premise. */
  readonly isOrdered: boolean;
  /**
   * Atoms that the premises imply to be false. They join the cut untried, which costs nothing,
   * since `SatSolver.strengthen` then removes them from the lemma.
   */
  readonly excluded: readonly AtomId[];
  readonly poll: () => void;
}

export const findMinimalCut = (query: CutQuery): AtomId[] => new CutSearch(query).run();

/** For each set of emissions, the mask of the premises in it. */
const masksOf = ({ emissions }: LocalGraph, premises: readonly AtomId[]): Uint8Array => {
  const masks = new Uint8Array(emissions.length);
  for (let set = 0; set < emissions.length; set++)
    for (const atom of emissions[set]!)
      for (let at = 0; at < premises.length; at++)
        if (premises[at] === atom) masks[set]! |= 1 << at;
  return masks;
};

/**
 * For each vertex of the whole graph, the bit set of the masks of premises that a path to the
 * vertex can emit if it needs only true atoms. Each set is closed under submasks.
 */
const searchForwards = ({ graph, reachable, premises }: CutQuery): Int32Array => {
  const { firstEdge, target, emits, vertices } = reachable;
  const masks = masksOf(reachable, premises);
  const reached = new Int32Array(graph.firstEdge.length).fill(1, 0, 1);
  const queue = [0];
  for (const pair of queue)
    for (let edge = firstEdge[pair >> 5]!; edge < firstEdge[(pair >> 5) + 1]!; edge++) {
      const mask = (pair & 31) | masks[emits[edge]!]!;
      const vertex = vertices[target[edge]!]!;
      if (reached[vertex]! & (1 << mask)) continue;
      reached[vertex]! |= SUBMASKS[mask]!;
      queue.push(32 * target[edge]! + mask);
    }
  return reached;
};

class CutSearch {
  readonly #query: CutQuery;
  readonly #status: Uint8Array;
  readonly #masks: Uint8Array;
  readonly #reached: Int32Array;
  readonly #visited: Int32Array;
  /**
   * The false atoms that have blocked the search. For each, `#waiting` has the pairs of a bundle
   * and a mask from which the search resumes if the atom is opened.
   */
  readonly #met: AtomId[] = [];
  readonly #waiting: (number[] | undefined)[];
  #steps = 0;

  constructor(query: CutQuery) {
    this.#query = query;
    this.#status = query.isTrue.slice();
    for (const atom of query.excluded) this.#status[atom] = EXCLUDED;
    this.#masks = masksOf(query.graph, query.premises);
    this.#reached = searchForwards(query);
    this.#visited = new Int32Array(this.#reached.length);
    this.#waiting = Array<undefined>(query.isTrue.length);
  }

  run(): AtomId[] {
    if (!this.#extend(this.#lastBundles())) throw new Error("a path emits the premises of a cut");
    const cut = [];
    // Opening the atoms met last keeps the direct causes in the cut, which makes it more general.
    for (let atom = this.#met.pop(); atom !== undefined; atom = this.#met.pop()) {
      if (this.#status[atom] === UNTRIED) {
        this.#status[atom] = OPEN;
        if (this.#extend(this.#waiting[atom]!)) continue;
      }
      this.#status[atom] = CUT;
      cut.push(atom);
    }
    return cut;
  }

  #lastBundles(): number[] {
    const { bundles, premises, isOrdered } = this.#query;
    const all = (1 << premises.length) - 1;
    const last = isOrdered ? 1 : all;
    const pairs = [];
    for (let bundle = 0; bundle < bundles.emits.length; bundle++) {
      const mask = this.#masks[bundles.emits[bundle]!]!;
      if (mask & last) pairs.push(32 * bundle + (all & ~mask));
    }
    return pairs;
  }

  /**
   * Continues the backward search from pairs of a bundle and a mask. If that completes a path from
   * the start, it forgets the new visits and returns false.
   */
  #extend(queue: number[]): boolean {
    const { firstBundle, needs, emits, firstSource, sources } = this.#query.bundles;
    const status = this.#status;
    const visited = this.#visited;
    const marked: number[] = [];
    for (let next = 0; next < queue.length; next++) {
      if (++this.#steps % STEPS_PER_POLL === 0) this.#query.poll();
      const bundle = queue[next]! >> 5;
      const owed = queue[next]! & 31;
      if (status[needs[bundle]!] !== OPEN) continue;
      for (let at = firstSource[bundle]!; at < firstSource[bundle + 1]!; at++) {
        const vertex = sources[at]!;
        if (visited[vertex]! & SUBMASKS[owed]!) continue;
        if (this.#reached[vertex]! & (1 << owed)) {
          for (const pair of marked) visited[pair >> 5]! ^= 1 << (pair & 31);
          return false;
        }
        visited[vertex]! |= 1 << owed;
        marked.push(32 * vertex + owed);
        for (let into = firstBundle[vertex]!; into < firstBundle[vertex + 1]!; into++)
          if (status[needs[into]!] !== CUT)
            queue.push(32 * into + (owed & ~this.#masks[emits[into]!]!));
      }
    }
    for (const pair of queue) this.#postpone(needs[pair >> 5]!, pair);
    return true;
  }

  #postpone(atom: AtomId, pair: number): void {
    if (this.#status[atom] === OPEN) return;
    if (this.#status[atom] === EXCLUDED) this.#status[atom] = CUT;
    if ((this.#waiting[atom] ??= []).push(pair) === 1) this.#met.push(atom);
  }
}
