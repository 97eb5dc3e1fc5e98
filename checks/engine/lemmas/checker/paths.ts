/** Answers questions about the paths of one local graph, by plain forward searches. */
import type { AtomId, LocalGraph } from "../local-system.ts";

/** Asks for a path from vertex 0. All atoms are the graph's own. */
export interface PathQuestion {
  /** The path emits all of these. */
  readonly emitted: readonly AtomId[];
  /** No edge needs any of these. */
  readonly avoided: readonly AtomId[];
  /** No edge needs any of these until an earlier edge has emitted the first of `emitted`. */
  readonly postponed: readonly AtomId[];
}

const [POSTPONED, AVOIDED] = [1, 2];

/** Searches the pairs of a vertex and the subset of `emitted` that a path to it has emitted. */
export const hasLocalPath = (
  { firstEdge, target, needs, emits, emissions }: LocalGraph,
  atoms: number,
  { emitted, avoided, postponed }: PathQuestion,
): boolean => {
  const status = new Uint8Array(atoms);
  for (const atom of postponed) status[atom] = POSTPONED;
  for (const atom of avoided) status[atom] = AVOIDED;
  const gains = Int32Array.from(emissions, (all) =>
    emitted.reduce((bits, atom, at) => (all.includes(atom) ? bits | (1 << at) : bits), 0),
  );

  const subsets = 2 ** emitted.length;
  const isSeen = new Uint8Array(firstEdge.length * subsets);
  const queue = [0];
  for (const pair of queue) {
    const vertex = Math.floor(pair / subsets);
    const subset = pair % subsets;
    if (subset === subsets - 1) return true;
    const barred = subset & 1 ? AVOIDED : POSTPONED;
    for (let edge = firstEdge[vertex]!, end = firstEdge[vertex + 1]!; edge < end; edge++) {
      if (status[needs[edge]!]! >= barred) continue;
      const next = target[edge]! * subsets + (subset | gains[emits[edge]!]!);
      if (isSeen[next] === 0) queue.push(next);
      isSeen[next] = 1;
    }
  }
  return false;
};

/** The atoms that a path can emit if no edge needs any of `avoided`. */
export const atomsDespite = (
  { firstEdge, target, needs, emits, emissions }: LocalGraph,
  atoms: number,
  avoided: readonly AtomId[],
): ReadonlySet<AtomId> => {
  const status = new Uint8Array(atoms);
  for (const atom of avoided) status[atom] = AVOIDED;
  const isUsed = new Uint8Array(emissions.length);
  const isSeen = new Uint8Array(firstEdge.length);
  const queue = [0];
  for (const vertex of queue)
    for (let edge = firstEdge[vertex]!, end = firstEdge[vertex + 1]!; edge < end; edge++) {
      if (status[needs[edge]!] === AVOIDED) continue;
      if (isSeen[target[edge]!] === 0) queue.push(target[edge]!);
      isSeen[target[edge]!] = isUsed[emits[edge]!] = 1;
    }
  return new Set(emissions.filter((_, at) => isUsed[at] === 1).flat());
};

type GraphWithoutNeeds = Omit<LocalGraph, "needs">;

/** Merges the edges that differ only in what they need, which are most. */
export const withoutNeeds = (graph: LocalGraph): GraphWithoutNeeds => {
  const { emissions } = graph;
  const firstEdge = new Int32Array(graph.firstEdge.length);
  const [target, emits] = [graph.target.slice(), graph.emits.slice()];
  for (let vertex = 0, kept = 0; vertex + 1 < firstEdge.length; vertex++) {
    const seen = new Set<number>();
    for (let edge = graph.firstEdge[vertex]!; edge < graph.firstEdge[vertex + 1]!; edge++) {
      const key = target[edge]! * emissions.length + emits[edge]!;
      if (seen.has(key)) continue;
      seen.add(key);
      target[kept] = target[edge]!;
      emits[kept++] = emits[edge]!;
    }
    firstEdge[vertex + 1] = kept;
  }
  return { firstEdge, target, emits, emissions };
};

/** The atoms that a path can emit without ever emitting `atom`, and those with or after it. */
export const atomsAround = (
  { firstEdge, target, emits, emissions }: GraphWithoutNeeds,
  atom: AtomId,
) => {
  const gains = Uint8Array.from(emissions, (all) => Number(all.includes(atom)));
  const isUsed = new Uint8Array(2 * emissions.length);
  const isSeen = new Uint8Array(2 * firstEdge.length);
  const queue = [0];
  for (const pair of queue)
    for (let edge = firstEdge[pair >> 1]!, end = firstEdge[(pair >> 1) + 1]!; edge < end; edge++) {
      const hasEmitted = (pair & 1) | gains[emits[edge]!]!;
      const next = 2 * target[edge]! + hasEmitted;
      isUsed[2 * emits[edge]! + hasEmitted] = 1;
      if (isSeen[next] === 0) queue.push(next);
      isSeen[next] = 1;
    }

  const [without, since] = [new Set<AtomId>(), new Set<AtomId>()];
  for (let at = 0; at < isUsed.length; at++)
    if (isUsed[at] === 1)
      for (const one of emissions[at >> 1]!) (at & 1 ? since : without).add(one);
  return { without, since };
};
