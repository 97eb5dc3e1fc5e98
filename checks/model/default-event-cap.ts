/** The cap on watch events in flight that applies if a scenario sets no `caps.events`. */
import type { Scenario } from "../../models/language/protocol.ts";
import { type Instance, withScenarioChange } from "./instance.ts";

export const hasDefaultEventCap = ({ model, scenario, scenarioName }: Instance): boolean =>
  scenario.caps?.events !== undefined && model.scenarios[scenarioName]!.caps?.events === undefined;

/** Returns the instance with any number of events in flight, unless its author has set a cap. */
export const withoutDefaultEventCap = (instance: Instance): Instance => {
  if (!hasDefaultEventCap(instance)) return instance;

  const { model, scenarioName } = instance;
  return withScenarioChange(instance, withUncappedEvents(model.scenarios[scenarioName]!));
};

export const withUncappedEvents = (scenario: Scenario): Scenario => ({
  ...scenario,
  caps: { ...scenario.caps, events: Infinity },
});
