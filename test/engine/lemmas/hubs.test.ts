import { expect, it } from "vitest";
import { range } from "../../../checks/base/collections.ts";
import { Random } from "../../../checks/base/random.ts";
import { withHubs } from "../../../checks/engine/lemmas/graphs/hubs.ts";
import type { LocalGraph } from "../../../checks/engine/lemmas/local-system.ts";

const SIZE = 40;

/** Each vertex has some of three common lists of edges, and a few edges of its own. */
const randomGraph = (random: Random): LocalGraph => {
  const draw = (count: number) =>
    range(count).map(() => [1 + random.below(SIZE - 1), random.below(4), random.below(3)] as const);
  const common = range(3).map(() => draw(30));
  const rows = range(SIZE).map(() => [
    ...common.filter(() => random.below(2) === 0).flat(),
    ...draw(random.below(3)),
  ]);
  const column = (at: 0 | 1 | 2) => Int32Array.from(rows.flat(), (edge) => edge[at]);
  return {
    firstEdge: Int32Array.from(range(SIZE + 1), (vertex) => rows.slice(0, vertex).flat().length),
    target: column(0),
    needs: column(1),
    emits: column(2),
    emissions: [[], [4], [5]],
  };
};

/** Lists a vertex's edges, with each silent edge to a hub replaced by the hub's edges. */
const edgesOf = (graph: LocalGraph, vertex: number): string[] => {
  const { firstEdge, target, needs, emits } = graph;
  return range(firstEdge[vertex + 1]!)
    .slice(firstEdge[vertex])
    .flatMap((edge) =>
      target[edge]! >= SIZE && needs[edge] === 0 && emits[edge] === 0
        ? edgesOf(graph, target[edge]!)
        : `${target[edge]} ${needs[edge]} ${emits[edge]}`,
    );
};

it("hubs shrink a graph, and keep exactly the steps of each vertex", () => {
  for (const seed of range(20)) {
    const graph = randomGraph(new Random(seed));
    const system = { atoms: [], nodes: [{ graph, renaming: null }], symmetries: [], goals: [] };
    const compressed = withHubs(system, () => {}).nodes[0]!.graph;
    expect(compressed.target.length).toBeLessThan(graph.target.length);
    for (const vertex of range(SIZE))
      expect(new Set(edgesOf(compressed, vertex))).toEqual(new Set(edgesOf(graph, vertex)));
  }
});
