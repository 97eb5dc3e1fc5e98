/** Runs the reference explorer on hand-written test models. */
import type { Model, Observation, Scenario } from "../../models/language/protocol.ts";
import { explore, type ReferenceResult } from "./reference.ts";
import { keyOfWorld, systemOf, type World } from "./semantics.ts";

/** Runs the reference explorer on the model's configuration named `only`, with given overrides. */
export const referenceResult = (
  model: Model,
  bounds: Partial<Scenario> = {},
  goOn: boolean = false,
): ReferenceResult => referenceResultIn(model, { ...model.scenarios["only"]!, ...bounds }, goOn);

export const referenceResultIn = (
  model: Model,
  scenario: Scenario,
  goOn: boolean = false,
): ReferenceResult => {
  const system = systemOf(model, scenario, Object.values(model.properties));
  const result = explore(system, model.properties, scenario, { cap: 100_000, goOn });
  if (result === null) throw new Error("too large");
  return result;
};

/** Returns a state projection's distinct values over all reachable states, as sorted JSON. */
export const reachableObservations = (
  model: Model,
  bounds: Partial<Scenario>,
  observation: Observation,
): readonly string[] => {
  const system = systemOf(model, { ...model.scenarios["only"]!, ...bounds }, [{ observation }]);
  const found = new Map<string, World>();
  const visit = (world: World): void => {
    const key = keyOfWorld(world);
    if (found.has(key)) return;
    found.set(key, world);
    for (const { next } of system.actions(world)) visit(next);
  };
  for (const world of system.initial) visit(world);
  const seen = [...found.values()].map((world) => JSON.stringify(system.see(observation, world)));
  return [...new Set(seen)].toSorted();
};
