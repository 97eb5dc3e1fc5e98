/** A candidate of the prover on symbolic graphs, and the ways in which each node can do its share. */
import { cached } from "../../../../base/collections.ts";
import type { AtomId, LocalSystem } from "../../../../engine/lemmas/local-system.ts";
import type { CoalitionSystem } from "../../../../engine/lemmas/symbolic/coalition-system.ts";
import type { InterpretedModel } from "../../../../engine/lemmas/symbolic/symbolic-model.ts";
import { BEFORE_START } from "../../../../engine/lemmas/symbolic/symbolic-node.ts";
import type { Proposal } from "../proposal.ts";
import { firstWaypointOf, type Waypoint } from "../waypoints.ts";

export interface Steering {
  readonly model: InterpretedModel;
  readonly built: CoalitionSystem;
  /** The system of `built`, with the facts and goals of the properties. */
  readonly withGoals: LocalSystem;
  readonly traitors: ReadonlySet<number>;
  readonly candidate: Proposal;
}

/** A candidate need not have every gate that its atoms make true. This adds the others. */
export const atomsOfCandidate = ({ withGoals, candidate }: Steering): readonly AtomId[] => {
  const atoms = new Set(candidate.atoms);
  for (const [atom, source] of withGoals.atoms.entries())
    if (
      source.kind === "gate" &&
      source.among.filter((input) => atoms.has(input)).length >= source.count
    )
      atoms.add(atom);
  return [...atoms];
};

/**
 * Returns the first waypoint of each loyal node; null if it has too many. A waypoint names a state of
 * the node's graph, and the wires of the atoms that are emitted on the way there.
 */
export const waypointsOfCandidate = (steering: Steering): readonly (Waypoint | null)[] => {
  const { built, withGoals } = steering;
  const atoms = atomsOfCandidate(steering);
  return built.states.map((states, at) =>
    firstWaypointOf(withGoals, at, atoms, {
      // The goals append copies of the graph and then a sink, which the remainder maps to vertex 0.
      localAt: cached((vertex: number) => {
        const state = states[vertex % states.length]!;
        return state === BEFORE_START ? null : state;
      }),
      messagesOf: (emitted) => emitted.flatMap((atom) => built.wires.get(atom) ?? []),
    }),
  );
};
