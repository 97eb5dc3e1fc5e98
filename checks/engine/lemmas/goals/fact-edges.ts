/** Rewrites a local graph so that its edges emit facts about the path. */
import { range } from "../../../base/collections.ts";
import { type AtomId, type LocalGraph, TRUE_ATOM } from "../local-system.ts";

export interface PathFact {
  /** Whether the path visits, ends at or takes any of the `members`, or avoids them all. */
  readonly kind: "visits" | "ends" | "takes" | "avoids";
  /** Vertices for `visits` and `ends`; otherwise steps, as `from * vertices + to`. */
  readonly members: ReadonlySet<number>;
  /** The fact's atom for the first node that has the graph. The other nodes' atoms follow it. */
  readonly first: AtomId;
}

/** For each vertex or step, the atoms of the facts of one kind that contain it. */
const atomsByMember = (
  facts: readonly PathFact[],
  wanted: PathFact["kind"],
): Map<number, AtomId[]> => {
  const atoms = new Map<number, AtomId[]>();
  for (const { kind, members, first } of facts)
    if (kind === wanted)
      for (const one of members) atoms.getOrInsertComputed(one, () => []).push(first);
  return atoms;
};

/**
 * An `ends` fact is emitted by an extra edge to a new sink. An `avoids` fact is emitted by an extra
 * edge from vertex 0 into a copy of the graph without the avoided steps. A path enters only one
 * copy, so a goal may have only one `avoids` fact for each node.
 */
export const graphWithFacts = (graph: LocalGraph, facts: readonly PathFact[]): LocalGraph => {
  const size = graph.firstEdge.length - 1;
  const visits = atomsByMember(facts, "visits");
  const ends = atomsByMember(facts, "ends");
  const takes = atomsByMember(facts, "takes");

  const emissions = [...graph.emissions];
  const known = new Map<string, number>();
  const extended = (emission: number, atoms: readonly AtomId[]): number =>
    atoms.length === 0
      ? emission
      : known.getOrInsertComputed(
          `${emission} ${atoms.join()}`,
          () => emissions.push([...emissions[emission]!, ...atoms]) - 1,
        );

  const held = range(size).map((vertex) => extended(0, visits.get(vertex) ?? []));
  const emissionOf = (from: number, to: number, edge: number): number => {
    const taken = takes.get(from * size + to);
    if (taken === undefined && held[from] === held[to]) return graph.emits[edge]!;
    const gained = emissions[held[to]!]!.filter((atom) => !emissions[held[from]!]!.includes(atom));
    return extended(graph.emits[edge]!, [...gained, ...(taken ?? [])]);
  };

  const copies = [null, ...facts.filter(({ kind }) => kind === "avoids")];
  const sink = copies.length * size;
  const column = () => new Int32Array(copies.length * (graph.target.length + ends.size + 1));
  const [target, needs, emits] = [column(), column(), column()];
  let edges = 0;
  const addEdge = (to: number, needed: AtomId, emission: number): void => {
    target[edges] = to;
    needs[edges] = needed;
    emits[edges++] = emission;
  };

  const firstEdge = new Int32Array(sink + 2);
  for (const [copy, avoided] of copies.entries())
    if (avoided !== null) addEdge(copy * size, TRUE_ATOM, extended(0, [avoided.first]));
  for (const [copy, avoided] of copies.entries())
    for (let from = 0; from < size; from++) {
      for (let edge = graph.firstEdge[from]!; edge < graph.firstEdge[from + 1]!; edge++) {
        const to = graph.target[edge]!;
        if (avoided?.members.has(from * size + to)) continue;
        addEdge(copy * size + to, graph.needs[edge]!, emissionOf(from, to, edge));
      }
      if (ends.has(from)) addEdge(sink, TRUE_ATOM, extended(0, ends.get(from)!));
      firstEdge[copy * size + from + 1] = edges;
    }
  firstEdge[sink + 1] = edges;

  const used = (all: Int32Array) => all.subarray(0, edges);
  return { firstEdge, target: used(target), needs: used(needs), emits: used(emits), emissions };
};
