/** Selects the properties to check, and how each affects the verdict. */
import type { Property } from "../../../models/language/protocol.ts";
import type { Instance } from "../instance.ts";
import { judgeable } from "../judgeable.ts";
import { named } from "../named.ts";
import { KINDS, type Asked } from "../kinds.ts";

export interface Claim {
  readonly name: string;
  readonly property: Property;
  /** Whether the scenario declares this goal unreachable, so that reaching it is a violation. */
  readonly outOfReach: boolean;
  /**
   * Whether the property affects the verdict: by a violation, or as a goal that is never reached.
   */
  readonly decides: boolean;
}

/**
 * The properties to check: the selected ones, or all. With an injected bug, only the property that
 * it should violate decides the verdict; earlier violations of others are only reported.
 * @param replaced whether parameters were overridden, in which case `outOfReach` is ignored.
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

/** Where a property is evaluated: on every state, on steps, on quiescent states, and so on. */
export const askedOf = ({ property }: Claim): Asked => KINDS[property.kind].asked;

/** Whether a property is a witness: a goal that must be reached within the bounds. */
export const isWitness = ({ property, outOfReach }: Claim): boolean =>
  KINDS[property.kind].isWitness && !outOfReach;

/** Whether a state that decides this property is a violation, rather than a reached goal. */
export const isViolation = (claim: Claim): boolean => !isWitness(claim);

/**
 * Whether a property or the state constraint reads the history variable, which must then be stored.
 */
export const readsHistory = ({ scenario }: Instance, claims: readonly Claim[]): boolean =>
  [...claims.map(({ property }) => property), scenario.within].some(
    (asked) => asked?.observation["history"] !== undefined,
  );
