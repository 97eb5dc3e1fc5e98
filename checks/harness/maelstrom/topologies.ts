/** The neighbours that the broadcast workload suggests to each node. Links are symmetric. */
import type { TopologyName } from "./names.ts";

type Topology = (nodes: readonly string[]) => Record<string, string[]>;

/** @param around the indices of a node's neighbours; those out of range are ignored. */
const topologyOf =
  (around: (index: number, count: number) => readonly number[]): Topology =>
  (nodes) =>
    Object.fromEntries(
      nodes.map((node, index) => [
        node,
        around(index, nodes.length).flatMap((other) => nodes[other] ?? []),
      ]),
    );

const range = (from: number, length: number): number[] =>
  Array.from({ length }, (_, index) => from + index);

/** Laid out like a heap: the parent, then the children. */
const tree = (width: number): Topology =>
  topologyOf((index) => [Math.floor((index - 1) / width), ...range(index * width + 1, width)]);

export const TOPOLOGIES: Readonly<Record<TopologyName, Topology>> = {
  grid: topologyOf((index, count) => {
    const side = Math.ceil(Math.sqrt(count));
    const inRow = [index + 1, index - 1].filter(
      (other) => Math.floor(other / side) === Math.floor(index / side),
    );
    return [index + side, index - side, ...inRow];
  }),
  line: tree(1),
  total: topologyOf((index, count) => range(0, count).toSpliced(index, 1)),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
};
