/** Looks for lemmas that a solution violates, the cheapest kinds first. */
import { type AtomId, type AtomSource, type LocalGraph, TRUE_ATOM } from "../local-system.ts";
import { missingInputs } from "./gate-lemmas.ts";
import { findLoopLemmas } from "./loop-lemmas.ts";
import { type LemmaContext, NodeShare, type PreparedNode } from "./node-share.ts";
import type { LocalLemma } from "./sat/literals.ts";

const cutLemmas = (share: NodeShare, premises: readonly AtomId[] | null): LocalLemma[] =>
  premises ? [{ premises, conclusions: share.findCut(premises), reason: { kind: "cut" } }] : [];

/** Returns lemmas that rule the solution out. If there are none, it may be a real run. */
export const findViolatedLemmas = (
  sources: readonly AtomSource[],
  nodes: readonly PreparedNode[],
  solution: readonly AtomId[],
  context: LemmaContext,
): LocalLemma[] => {
  const isTrue = new Uint8Array(sources.length);
  for (const atom of solution) isTrue[atom] = 1;
  const lemmas: LocalLemma[] = [];
  for (const gate of solution) {
    const conclusions = gate === TRUE_ATOM ? null : missingInputs(sources[gate]!, isTrue);
    if (conclusions) lemmas.push({ premises: [gate], conclusions, reason: { kind: "gate", gate } });
  }

  const shares: NodeShare[] = [];
  // One cut for each graph is enough: nodes that share it would often find symmetric lemmas.
  const refuting = new Set<LocalGraph>();
  for (const node of nodes) {
    if (refuting.has(node.graph) || !node.atoms.some((atom) => isTrue[atom] === 1)) continue;
    const share = new NodeShare(node, context, isTrue);
    const core = share.findSmallCore();
    if (core !== null) refuting.add(node.graph);
    shares.push(share);
    lemmas.push(...cutLemmas(share, core));
  }
  if (lemmas.length > 0) return lemmas;

  const loops = findLoopLemmas(sources, solution, shares);
  if (loops.length > 0) return loops;
  return shares.flatMap((share) => cutLemmas(share, share.findLargeCore()));
};
