/**
 * Distinguishes witnesses (reachability goals) from other properties, and rejects the wrong kind.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import type { CheckOptions } from "../../results/report.ts";
import { named } from "../named.ts";
import { isWitnessKind } from "../kinds.ts";

/** Whether a property is a witness (reachability goal) that the scenario must reach. */
export const isWitnessIn = (model: Model, property: string, scenario: string): boolean =>
  isWitnessKind(model.properties[property]?.kind ?? "") &&
  model.scenarios[scenario]?.outOfReach?.includes(property) !== true;

/** @throws UsageError unless the name is that of a witness (a `sometimes` property). */
export const assertWitness = (model: Model, property: string): void => {
  const { kind } = named("property", model.properties, property, model);
  if (isWitnessKind(kind)) return;
  const witnesses = Object.entries(model.properties).flatMap(([name, other]) =>
    isWitnessKind(other.kind) ? [name] : [],
  );
  const known = witnesses.length === 0 ? "it has none" : `known: ${witnesses.join(", ")}`;
  throw new UsageError(`${property} of ${model.name} is ${kind}, not a witness (${known})`);
};

/** @throws UsageError for a witness (`sometimes`), unless the scenario declares it unreachable. */
export const assertNotWitness = (
  model: Model,
  property: string,
  { scenario, bug }: Pick<CheckOptions, "scenario" | "bug">,
): void => {
  named("property", model.properties, property, model);
  const name = scenario ?? model.bugs[bug ?? ""]?.in ?? Object.keys(model.scenarios)[0] ?? "";
  if (!isWitnessIn(model, property, name)) return;
  throw new UsageError(
    `${property} of ${model.name} is a witness: it is reached or not, and never violated`,
  );
};
