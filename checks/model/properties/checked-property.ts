/** Selects the properties to check, and how each affects the verdict. */
import type { Property } from "../../../models/language/protocol.ts";
import type { Instance } from "../instance.ts";
import { checkableProperties } from "../checkable.ts";
import { named } from "../named.ts";
import { KINDS, type PropertyScope } from "../kinds.ts";

export interface CheckedProperty {
  readonly name: string;
  readonly definition: Property;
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
 * @param replaced whether parameters were overridden, in which case the scenario's list of
 * unreachable goals (`outOfReach`) is ignored.
 */
export const propertiesOf = (
  { model, scenario, bug }: Instance,
  chosen: readonly string[] | undefined,
  replaced: boolean,
): readonly CheckedProperty[] => {
  for (const name of chosen ?? []) named("property", model.properties, name, model);
  const beyond = new Set(replaced ? [] : scenario.outOfReach);
  return checkableProperties(model, chosen).map(([name, definition]) => ({
    name,
    definition,
    outOfReach: beyond.has(name),
    decides: chosen !== undefined || bug === null || bug.breaks === name,
  }));
};

/** Where a property is evaluated: on every state, on steps, on quiescent states, and so on. */
export const propertyScope = ({ definition }: CheckedProperty): PropertyScope =>
  KINDS[definition.kind].scope;

/** Whether a property is a witness: a goal that must be reached within the bounds. */
export const isWitness = ({ definition, outOfReach }: CheckedProperty): boolean =>
  KINDS[definition.kind].isWitness && !outOfReach;

/**
 * Whether the search looks for a violation of this property, rather than for a state that shows its
 * goal is reachable.
 */
export const isViolation = (property: CheckedProperty): boolean => !isWitness(property);

/**
 * Whether a property or the state constraint reads the history variable, which must then be stored.
 */
export const readsHistory = (
  { scenario }: Instance,
  properties: readonly CheckedProperty[],
): boolean =>
  [...properties.map(({ definition }) => definition), scenario.within].some(
    (condition) => condition?.observation["history"] !== undefined,
  );
