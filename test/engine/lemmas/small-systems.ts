/** Small local systems, written out or random, and all their runs by brute force. */
import { range } from "../../../checks/base/collections.ts";
import { Random } from "../../../checks/base/random.ts";
import type {
  AtomSource,
  LocalGraph,
  LocalSystem,
} from "../../../checks/engine/lemmas/local-system.ts";

export type Edge = readonly [from: number, needs: number, to: number, ...emits: number[]];

/** Vertex 1 is the initial state. */
export const graphOf = (given: readonly Edge[]): LocalGraph => {
  const edges: Edge[] = [[0, 0, 1], ...given.toSorted((a, b) => a[0] - b[0])];
  const last = Math.max(...edges.flatMap(([from, , to]) => [from, to]));
  return {
    firstEdge: Int32Array.from(range(last + 2), (v) => edges.filter(([from]) => from < v).length),
    needs: Int32Array.from(edges, (edge) => edge[1]),
    target: Int32Array.from(edges, (edge) => edge[2]),
    emits: Int32Array.from(edges, (edge, at) => (edge.length > 3 ? at : 0)),
    emissions: edges.map((edge) => edge.slice(3)),
  };
};

export const ALWAYS: AtomSource = { kind: "gate", count: 0, among: [] };

/** Two nodes, which are interchangeable for an even seed, each with six atoms and two gates. */
export const randomSystem = (seed: number): LocalSystem => {
  const random = new Random(seed);
  const some = (count: number, limit: number) => range(count).map(() => 1 + random.below(limit));
  // The first node has the odd atoms.
  const swap = Int32Array.from(range(17), (atom) => atom && atom + (atom % 2 === 1 ? 1 : -1));
  const atoms = [ALWAYS, ...range(12).map((at): AtomSource => ({ kind: "emitted", node: at % 2 }))];
  while (atoms.length < swap.length) {
    const [count, among] = [random.below(4), some(2 + random.below(3), atoms.length - 1)];
    atoms.push(
      { kind: "gate", count, among },
      { kind: "gate", count, among: among.map((atom) => swap[atom]!) },
    );
  }
  const randomEdge = (): Edge => {
    const from = 1 + random.below(4);
    const to = random.below(8) === 0 ? 1 + random.below(5) : from + random.below(3);
    const emits = new Set(some(random.below(3), 6).map((atom) => 2 * atom - 1));
    return [from, random.below(3) === 0 ? 0 : 1 + random.below(16), to, ...emits];
  };
  const randomGraph = () => graphOf(range(8 + random.below(10)).map(randomEdge));
  const graph = randomGraph();
  return {
    atoms,
    nodes: [
      { graph, renaming: null },
      { graph: seed % 2 === 0 ? graph : randomGraph(), renaming: swap },
    ],
    symmetries: seed % 2 === 0 ? [swap] : [],
    goals: range(8).map((at) => ({ property: `p${at}`, atoms: some(1 + random.below(4), 16) })),
  };
};

/** The true atoms at the end of each run, as a bit mask. */
export const allOutcomes = ({ atoms, nodes }: LocalSystem): number[] => {
  const states = new Map<string, { vertices: number[]; mask: number }>();
  const visit = (vertices: number[], emitted: number) => {
    let mask = emitted;
    atoms.forEach((source, atom) => {
      if (source.kind !== "gate") return;
      if (source.among.filter((index) => mask & (1 << index)).length >= source.count)
        mask |= 1 << atom;
    });
    states.set(`${vertices.join()} ${mask}`, { vertices, mask });
  };
  visit(
    nodes.map(() => 0),
    1,
  );
  for (const { vertices, mask } of states.values())
    nodes.forEach(({ graph, renaming }, node) => {
      const bitOf = (atom: number) => 1 << (renaming?.[atom] ?? atom);
      const from = vertices[node]!;
      for (let edge = graph.firstEdge[from]!; edge < graph.firstEdge[from + 1]!; edge++) {
        if ((mask & bitOf(graph.needs[edge]!)) === 0) continue;
        const next = graph.emissions[graph.emits[edge]!]!.reduce(
          (all, atom) => all | bitOf(atom),
          mask,
        );
        visit(vertices.with(node, graph.target[edge]!), next);
      }
    });
  return [...new Set([...states.values()].map(({ mask }) => mask))];
};
