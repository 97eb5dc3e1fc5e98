/** Finds the proved properties that seem true by mistake, since even made-up states satisfy them. */
import { canFailAt } from "../../analyses/check/unexercised/other-scenarios.ts";
import { weakProperties } from "../../analyses/check/unexercised/properties.ts";
import { sampleSchedules } from "../../analyses/simulate/sample-schedules.ts";
import { InvalidModel, unlessThrows, UsageError } from "../../base/errors.ts";
import { propertiesOf } from "../../model/properties/checked-property.ts";
import type { Unexercised } from "../../results/report.ts";
import { and, type Formula, gt } from "../solver/formula.ts";
import type { Family } from "./family.ts";
import { smallestFaultySize } from "./sizes.ts";

const SAMPLE = { seed: 1, runs: 10, steps: 60 };

/** A property that cannot fail at the smallest size is tried with this many times as many nodes. */
const GROWTH = [1, 2, 4];

/** Returns the note `always-true` for each property that seems unable to fail at any size of a proof. */
export const unfailingPropertiesUnder = (
  family: Family,
  condition: Formula,
): readonly Unexercised[] => {
  const smallest = smallestFaultySize(condition);
  const instance = smallest && unlessThrows(UsageError, () => family.instanceAt(smallest));
  if (!instance) return [];

  const canFailInLarger = (name: string): boolean =>
    GROWTH.some((factor) => {
      const size = smallestFaultySize(and(condition, gt("n", factor * smallest.n)));
      if (size === null) return false;
      const canFail = () => canFailAt(family.instanceAt(size), name);
      return unlessThrows(UsageError, () => unlessThrows(InvalidModel, canFail));
    });
  const tables = sampleSchedules(instance, SAMPLE, () => false);
  return weakProperties(tables, propertiesOf(instance, family.properties, true), () => true).filter(
    ({ kind, name }) => kind === "always-true" && !canFailInLarger(name),
  );
};
