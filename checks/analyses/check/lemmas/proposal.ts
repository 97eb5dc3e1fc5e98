/** Translates the prover's proposed atoms into messages and waypoints for `RealRunFinder`. */
import { cached } from "../../../base/collections.ts";
import type { BuiltSystem } from "../../../engine/lemmas/graphs/built-system.ts";
import type { AtomId, LocalSystem } from "../../../engine/lemmas/local-system.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import type { EnvelopeTable } from "../../../semantics/network/envelopes.ts";
import type { ProposedRun } from "./run-finder.ts";
import { firstWaypointOf } from "./waypoints.ts";

interface Graphs {
  readonly traitors: ReadonlySet<number>;
  readonly built: BuiltSystem;
  /** The system of `built`, with the facts and goals of the properties. */
  readonly withGoals: LocalSystem;
  /** The table that numbers the messages of `built`. */
  readonly envelopes: EnvelopeTable;
}

/**
 * Besides the atoms' messages, the result admits all messages of traitors and all counted votes,
 * since the prover does not name these messages individually.
 */
export const proposedRunOf = (
  { instance, envelopes, steps }: Tables,
  graphs: Graphs,
  atoms: readonly AtomId[],
): ProposedRun => {
  const { traitors, built, withGoals } = graphs;
  const messagesOf = (some: readonly AtomId[]): readonly number[] =>
    built.messagesOf(some).map((message) => envelopes.internKey(graphs.envelopes.key(message)));
  const proposed = new Set(messagesOf(atoms));
  const hasMessage = (envelope: number): boolean =>
    proposed.has(envelope) ||
    traitors.has(envelopes.sender(envelope)) ||
    envelopes.type(envelope).votes !== null;

  const waypoints = instance.nodes.map(({ index }) => {
    if (traitors.has(index)) return null;
    const at = built.nodes.findIndex(({ node }) => node.index === index);
    const size = built.system.nodes[at]!.graph.firstEdge.length - 1;
    const localAt = cached((vertex: number) => {
      // `graphWithFacts` appends copies of the graph and then a sink. The remainder maps a copied
      // vertex to its original, and the sink to vertex 0, which has no state either.
      const state = built.nodes[at]!.stateAt(vertex % size);
      return state && steps.internState(index, state);
    });
    return firstWaypointOf(withGoals, at, atoms, { localAt, messagesOf });
  });
  return { traitors, hasMessage, waypoints };
};
