/** Naming conventions for the configuration, node phases and node ids of random models. */

/** The name of a random model's only scenario (its configuration of bounds and faults). */
export const SCENARIO = "only";

/** The events by which a node learns that a connection has broken, and that it is back. */
export const NOTICES: readonly string[] = ["Disconnected", "Reconnected"];

export const phaseName = (phase: number): string => `p${phase}`;

export const phaseOf = ({ phase }: { readonly phase: string }): number => Number(phase.slice(1));

/** Lists the node ids of a model with these roles. */
export const nodesOf = (
  roles: readonly { readonly name: string; readonly population: number }[],
): readonly string[] =>
  roles.flatMap(({ name, population }) =>
    Array.from({ length: population }, (_, at) => (population === 1 ? name : `${name}${at + 1}`)),
  );
