/** Finds the proved properties that check nothing, since every node that they read is a traitor. */
import { type BlindProperty, blindProperties } from "../../analyses/check/empty-roles.ts";
import { propertiesOf } from "../../model/properties/checked-property.ts";
import type { FaultSize } from "../../results/prove-report.ts";
import type { Formula } from "../solver/formula.ts";
import type { Family } from "./family.ts";
import { smallestFaultySize, smallestSizes } from "./sizes.ts";

/** The sizes of roles are linear in n and t, so a property that ever sees a node does so early. */
const SAMPLED_SIZES = 32;

/** Lists those of the `proved` properties that see no node at any size that meets the condition. */
export const blindPropertiesUnder = (
  family: Family,
  proved: readonly string[],
  condition: Formula,
): readonly BlindProperty[] => {
  const smallest = family.instance.confinement && smallestFaultySize(condition);
  if (!smallest) return [];

  const blindAt = (size: FaultSize, names: readonly string[]): readonly BlindProperty[] => {
    const instance = family.instanceAt(size);
    return blindProperties(instance, propertiesOf(instance, names, true));
  };
  return proved.flatMap((name) => {
    const isBlindAt = (size: FaultSize): boolean => blindAt(size, [name]).length > 0;
    return isBlindAt(smallest) && smallestSizes(SAMPLED_SIZES, condition).every(isBlindAt)
      ? blindAt(smallest, [name])
      : [];
  });
};
