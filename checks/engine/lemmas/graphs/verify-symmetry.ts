/**
 * Verifies that interchangeable nodes may share one graph. Each graph must be its own image under
 * the swaps that fix its node, and the rules of every other node must yield its image.
 */
import { asymmetry } from "../../../model/reductions.ts";
import { NONE } from "../../../semantics/network/events.ts";
import { countDraftEdges, type DraftGraph, EDGE_WIDTH, type LocalExploration } from "./exploration.ts";
import type { LocalEffect, RuleCalls } from "./rule-calls.ts";
import { canSpend } from "./spending.ts";
import type { NodeSwap } from "./swaps.ts";

/** As in a search, only a sample is verified if that would take more rule calls than this. */
const MAX_EXACT = 2 ** 21;
const SAMPLING_INTERVAL = 2 ** 4;

/** Returns whether all edges were verified. @throws NotReducible for an asymmetry. */
export const verifySharedGraphs = (
  { calls, graphs, classes }: LocalExploration,
  isExhaustive: boolean,
): boolean => {
  const refuse = ({ node }: DraftGraph, { permutation }: NodeSwap): never => {
    throw asymmetry(calls.tables.instance, `a rule of ${node.role}`, permutation);
  };
  for (const [node, graph] of graphs)
    for (const swap of classes.generators)
      if (swap.permutation[node] === node && !isOwnImage(calls, graph, swap)) refuse(graph, swap);

  const copies = classes.members.flatMap(({ first, swap }) =>
    swap === null ? [] : [{ graph: graphs.get(first.index)!, swap }],
  );
  const work = copies.reduce((sum, { graph }) => sum + countDraftEdges(graph), 0);
  const stride = isExhaustive || work <= MAX_EXACT ? 1 : SAMPLING_INTERVAL;
  for (const { graph, swap } of copies)
    if (!followsImage(calls, graph, swap, stride)) refuse(graph, swap);
  return stride === 1;
};

/** Notes the offset of each trigger's first edge. Entries of triggers without edges go stale. */
const indexEdges = (edges: readonly number[], offsets: Int32Array): void => {
  for (let at = edges.length - EDGE_WIDTH; at >= 0; at -= EDGE_WIDTH) offsets[edges[at]!] = at;
};

const isOwnImage = (calls: RuleCalls, graph: DraftGraph, swap: NodeSwap): boolean => {
  const { node, vertices, vertexOf, triggers, triggerOf } = graph;
  const vertexImages = vertices.map(({ local }) =>
    local === NONE ? 0 : (vertexOf.get(swap.localOf(node.index, local)) ?? NONE),
  );
  const triggerImages = triggers.map(({ event }) =>
    event === NONE ? 0 : triggerOf.get(swap.eventOf(node, event))!,
  );
  if (vertexImages.includes(NONE)) return false;

  const offsets = new Int32Array(triggers.length);
  return vertices.every(({ edges }, vertex) => {
    const images = vertices[vertexImages[vertex]!]!.edges;
    calls.charge(edges.length >> 2);
    indexEdges(images, offsets);
    for (let at = 0; at < edges.length; at += EDGE_WIDTH) {
      const trigger = triggerImages[edges[at]!]!;
      const target = vertexImages[edges[at + 1]!]!;
      const output = swap.outputOf(edges[at + 2]!);
      let to = offsets[trigger]!;
      while (images[to] === trigger && (images[to + 1] !== target || images[to + 2] !== output))
        to += EDGE_WIDTH;
      if (images[to] !== trigger) return false;
    }
    return true;
  });
};

/** Whether the rules of the node's image yield the graph's image, at every `stride`-th vertex. */
const followsImage = (
  calls: RuleCalls,
  { node, vertices, triggers }: DraftGraph,
  swap: NodeSwap,
  stride: number,
): boolean => {
  const twin = calls.tables.instance.nodes[swap.permutation[node.index]!]!;
  if (twin.inputs.length !== node.inputs.length) return false;
  const events = triggers.map(({ event }) => (event === NONE ? NONE : swap.eventOf(node, event)));
  const locals = vertices.map(({ local }) =>
    local === NONE ? NONE : swap.localOf(node.index, local),
  );
  const offsets = new Int32Array(triggers.length);

  const matches = (edges: readonly number[], trigger: number, effects: readonly LocalEffect[]) => {
    let unmatched = effects;
    for (let at = offsets[trigger]!; edges[at] === trigger; at += EDGE_WIDTH) {
      const after = locals[edges[at + 1]!]!;
      const output = swap.outputOf(edges[at + 2]!);
      const found = unmatched.findIndex((one) => one.after === after && one.output === output);
      if (found < 0) return false;
      unmatched = unmatched.length === 1 ? [] : unmatched.toSpliced(found, 1);
    }
    return unmatched.length === 0;
  };

  if (!matches(vertices[0]!.edges, 0, calls.start(twin))) return false;
  for (let vertex = 1 + (twin.index % stride); vertex < vertices.length; vertex += stride) {
    const { edges, spent } = vertices[vertex]!;
    calls.charge(triggers.length);
    indexEdges(edges, offsets);
    for (let at = 1; at < triggers.length; at++) {
      if (!canSpend(spent, triggers[at]!.counter)) continue;
      if (!matches(edges, at, calls.fire(twin, locals[vertex]!, events[at]!))) return false;
    }
  }
  return true;
};
