/** The properties that a check judges, and what settles each. */
import type { Property } from "../../../models/language/protocol.ts";
import type { Instance } from "../instance.ts";
import { judgeable } from "../judgeable.ts";
import { named } from "../named.ts";
import { KINDS, type Asked } from "../kinds.ts";

export interface Claim {
  readonly name: string;
  readonly property: Property;
  /** A witness that the scenario says is beyond its bounds: reaching it is a violation. */
  readonly outOfReach: boolean;
  /** Whether a violation ends the search. A witness that decides is missed if never met. */
  readonly decides: boolean;
}

/**
 * The claims of a check: the chosen properties, or all. With a bug, only the property that it
 * breaks decides; the others are merely reported if they break earlier.
 * @param replaced whether the parameters differ from the scenario's: then nothing is out of reach.
 */
export const claimsOf = (
  { model, scenario, bug }: Instance,
  chosen: readonly string[] | undefined,
  replaced: boolean,
): readonly Claim[] => {
  for (const name of chosen ?? []) named("property", model.properties, name, model);
  const beyond = new Set(replaced ? [] : scenario.outOfReach);
  return judgeable(model, chosen).map(([name, property]) => ({
    name,
    property,
    outOfReach: beyond.has(name),
    decides: chosen !== undefined || bug === null || bug.breaks === name,
  }));
};

/** The kind of moment at which a claim is judged: any state, a step, a final state, ... */
export const askedOf = ({ property }: Claim): Asked => KINDS[property.kind].asked;

/** Whether a claim has to be met within the bounds. All other claims are violated once settled. */
export const isWitness = ({ property, outOfReach }: Claim): boolean =>
  KINDS[property.kind].isWitness && !outOfReach;

/** Whether settling a claim violates it; otherwise it meets it. */
export const isViolation = (claim: Claim): boolean => !isWitness(claim);

/** Whether a claim or the scenario's bound reads the history, which then is part of the state. */
export const readsHistory = ({ scenario }: Instance, claims: readonly Claim[]): boolean =>
  [...claims.map(({ property }) => property), scenario.within].some(
    (asked) => asked?.observation["history"] !== undefined,
  );
