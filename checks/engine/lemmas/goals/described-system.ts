/** A local system, with the states and events that its vertices and edges stand for. */
import type { Node } from "../../../model/instance.ts";
import type { LocalGraph, LocalSystem } from "../local-system.ts";

/** What a recorder learns of a step, besides the node's states. */
export interface DescribedEvent {
  readonly tag: string;
  readonly event: object;
  readonly choice?: string | undefined;
}

export interface DescribedNode {
  readonly node: Node;
  /** The frozen state at each vertex; null before the start and after a rule has failed. */
  readonly states: readonly (object | null)[];
  /** Visits each step of a rule, even one without effect. Equal events should be one object. */
  readonly forEachStep: (visit: (from: number, to: number, event: DescribedEvent) => void) => void;
}

/** Where a symmetry takes a node, and each vertex of its graph. */
export interface NodeImage {
  readonly node: number;
  readonly vertices: Int32Array;
}

/** Nodes are numbered as in `system.nodes`. */
export interface DescribedSystem {
  readonly system: LocalSystem;
  readonly nodes: readonly DescribedNode[];
  /** For each of the system's symmetries, the image of each node. */
  readonly images: readonly (readonly NodeImage[])[];
}

export const forEachLocalEdge = (
  { firstEdge, target }: LocalGraph,
  visit: (from: number, to: number, edge: number) => void,
): void => {
  for (let from = 0; from + 1 < firstEdge.length; from++)
    for (let edge = firstEdge[from]!; edge < firstEdge[from + 1]!; edge++)
      visit(from, target[edge]!, edge);
};

/** Says why a property has no goals. The message continues "the property ...". */
export class NoGoals extends Error {}
