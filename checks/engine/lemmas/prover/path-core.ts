/** Finds a set of atoms that no single path emits, even if some path emits each pair of them. */
import type { AtomId, LocalGraph } from "../local-system.ts";

/**
 * The most incomparable sets of atoms that are kept for a vertex. The problem is NP-hard, so the
 * search gives up beyond this. That may leave a property unknown, but never proves it.
 */
const MAX_ANTICHAIN = 500;

/**
 * Returns a minimal subset of `atoms` that no path emits, preferring those early in the list.
 * Returns null if a path emits them all, or if the search gives up.
 */
export const findPathCore = (
  graph: LocalGraph,
  atoms: readonly AtomId[],
  poll: () => void,
): AtomId[] | null => {
  const bits = new Map(atoms.map((atom, at) => [atom, 1n << BigInt(at)]));
  const maskOf = (some: readonly AtomId[]) =>
    some.reduce((mask, atom) => mask | (bits.get(atom) ?? 0n), 0n);
  let core = maskOf(atoms);
  const paths = maximalMasks(graph, graph.emissions.map(maskOf), core, poll);
  if (paths === null) return null;
  for (const bit of [...bits.values()].toReversed()) if (!covers(paths, core ^ bit)) core ^= bit;
  return atoms.filter((atom) => (core & bits.get(atom)!) !== 0n);
};

const covers = (masks: readonly bigint[], mask: bigint) =>
  masks.some((other) => (other & mask) === mask);

/**
 * Returns the maximal sets of atoms that paths emit, as bit masks. Returns null if a path emits
 * `all`, or if there are too many sets.
 */
const maximalMasks = (
  { firstEdge, target, emits }: LocalGraph,
  masks: readonly bigint[],
  all: bigint,
  poll: () => void,
): bigint[] | null => {
  // A path loses nothing by taking all self-loops, which saves trying their subsets.
  const ofSelfLoops = Array.from(firstEdge.subarray(1), (end, vertex) => {
    let mask = 0n;
    for (let edge = firstEdge[vertex]!; edge < end; edge++)
      if (target[edge] === vertex) mask |= masks[emits[edge]!]!;
    return mask;
  });
  const antichains = ofSelfLoops.map((_, vertex) => (vertex === 0 ? [0n] : []));
  const queue = [{ vertex: 0, mask: 0n }];
  for (const [visits, { vertex, mask }] of queue.entries()) {
    if (visits % 256 === 255) poll();
    if (mask === all || antichains[vertex]!.length > MAX_ANTICHAIN) return null;
    if (!antichains[vertex]!.includes(mask)) continue;
    for (let edge = firstEdge[vertex]!; edge < firstEdge[vertex + 1]!; edge++) {
      const to = target[edge]!;
      if (to === vertex) continue;
      const next = mask | masks[emits[edge]!]! | ofSelfLoops[to]!;
      if (covers(antichains[to]!, next)) continue;
      antichains[to] = [next, ...antichains[to]!.filter((other) => (other & next) !== other)];
      queue.push({ vertex: to, mask: next });
    }
  }
  return [...new Set(antichains.flat())];
};
