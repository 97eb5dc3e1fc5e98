/** A local system, with the states and events that its vertices and edges stand for. */
import { cached, range } from "../../../base/collections.ts";
import type { DescribedNode, GraphsOfNodes } from "../graphs/built-system.ts";
import type { LocalGraph, LocalSystem } from "../local-system.ts";

/** Nodes are numbered as in `system.nodes`. Tables are filled when they are first needed. */
export interface DescribedSystem {
  readonly system: LocalSystem;
  readonly nodes: readonly DescribedNode[];
  /** The state at each vertex of a node; null for vertex 0, and after a rule has failed. */
  readonly statesOf: (node: number) => readonly (object | null)[];
  /** For each symmetry, the image of a node and of each of its vertices. */
  readonly images: readonly ((node: number) => { node: number; vertices: readonly number[] })[];
}

export const describeBuiltSystem = (
  { system, nodes, symmetries }: GraphsOfNodes,
  poll: () => void,
): DescribedSystem => {
  const tabulate = <T>(at: number, valueAt: (vertex: number) => T): readonly T[] =>
    range(system.nodes[at]!.graph.firstEdge.length - 1).map((vertex) => {
      if (vertex % 1024 === 0) poll();
      return valueAt(vertex);
    });
  const images = symmetries.map(({ permutation, vertexImage }) =>
    cached((at: number) => {
      const { index } = nodes[at]!.node;
      return {
        node: nodes.findIndex(({ node }) => node.index === permutation[index]),
        vertices: tabulate(at, (vertex) => vertexImage(index, vertex)),
      };
    }),
  );
  return {
    system,
    nodes,
    images,
    statesOf: cached((at: number) => tabulate(at, nodes[at]!.stateAt)),
  };
};

export const forEachLocalEdge = (
  { firstEdge, target }: LocalGraph,
  visit: (from: number, to: number, edge: number) => void,
): void => {
  for (let from = 0; from + 1 < firstEdge.length; from++)
    for (let edge = firstEdge[from]!; edge < firstEdge[from + 1]!; edge++)
      visit(from, target[edge]!, edge);
};

/** Thrown if a property cannot be turned into goals. The message continues "the property ...". */
export class NoGoals extends Error {}
