/** Lets a method that sees only states decide some properties of runs, if all runs end. */
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";

/** These kinds hold if their goal holds in the last state of every run. */
const HOLD_AT_END = new Set([
  "noDeadlock",
  "eventually",
  "eventuallyAlways",
  "infinitelyOften",
  "leadsTo",
]);

/**
 * Returns the property of last states that implies this property, or else the property itself. The
 * two are equivalent, except that the goal of an `eventually` or a `leadsTo` may hold only earlier.
 */
export const atEndOfRun = (property: CheckedProperty): CheckedProperty => {
  const { definition } = property;
  return HOLD_AT_END.has(definition.kind)
    ? { ...property, definition: { ...definition, kind: "atQuiescence" } }
    : property;
};
