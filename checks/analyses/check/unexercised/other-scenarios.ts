/**
 * Tells a property that is true by mistake from one for which a scenario is merely too small, as
 * "commands are applied in one order" is with a single command. The second can fail in another scenario.
 */
import { equal } from "../../../../models/language/protocol.ts";
import { distinctBy } from "../../../base/collections.ts";
import { InvalidModel, unlessThrows, UsageError } from "../../../base/errors.ts";
import { type Tables, tablesOf } from "../../../engine/states/tables.ts";
import { type Instance, instanceOf } from "../../../model/instance.ts";
import { propertiesOf } from "../../../model/properties/checked-property.ts";
import { print } from "../../../model/schema/print.ts";
import { writtenModelOf } from "../../../model/store-clients.ts";
import { initialOutcomes } from "../../../model/initial.ts";
import { sampleSchedules } from "../../simulate/sample-schedules.ts";
import { isFalsified } from "./always-true.ts";

const SAMPLE = { seed: 1, runs: 5, steps: 40 };

/**
 * Returns a scenario that checks a property, and in which a made-up state violates it.
 * @param reached the tables that supply likely values; without them, all values are small.
 */
export const scenarioThatCanViolate = (
  { model, scenarioName, parameters: given }: Instance,
  property: string,
  mayProbe: () => boolean,
  reached?: Tables,
): string | undefined => {
  const written = writtenModelOf(model);
  const { scenarios, bugs } = written;
  const ofBugs = Object.values(bugs).flatMap((bug) => (bug.breaks === property ? bug.in : []));
  const others = [...ofBugs, ...Object.keys(scenarios)].filter(
    (name) => scenarios[name]?.skip?.includes(property) !== true,
  );

  const canViolate = (scenario: string): boolean => {
    const instance = instanceOf(written, { scenario });
    // The checked scenario counts only if the user has changed its parameters.
    if (scenario === scenarioName && equal(instance.parameters, given)) return false;
    // Reached states make better guesses, but only the scenario of a bug is sure to be small.
    return (
      isFalsifiedIn(tablesOfInitialStates(instance), property, reached) ||
      (ofBugs.includes(scenario) &&
        isFalsifiedIn(
          sampleSchedules(instance, SAMPLE, () => !mayProbe()),
          property,
          reached,
        ))
    );
  };
  // Made-up states and steps depend on no other part of a scenario.
  const settingOf = (name: string): string => {
    const { parameters, faults, timely } = scenarios[name] ?? {};
    return JSON.stringify([print(parameters), Object.keys(faults ?? {}), timely]);
  };
  return distinctBy(others, (name) => (name === scenarioName ? name : settingOf(name))).find(
    (name) =>
      mayProbe() &&
      unlessThrows(UsageError, () => unlessThrows(InvalidModel, () => canViolate(name))),
  );
};

/** Whether a property is false in some state that is made up from an instance's initial states. */
export const canFailAt = (instance: Instance, property: string): boolean => {
  const tables = tablesOfInitialStates(instance);
  return isFalsifiedIn(tables, property) || isFalsifiedIn(tables, property, tables);
};

const isFalsifiedIn = (tables: Tables, property: string, reached?: Tables): boolean =>
  propertiesOf(tables.instance, [property], false).some((checked) =>
    isFalsified(tables, checked, reached),
  );

/** Omits the traitors, since tables list every coalition, and there may be billions. */
const tablesOfInitialStates = (instance: Instance): Tables => {
  const tables = tablesOf({ ...instance, traitors: 0, confinement: null }, false);
  for (const [node, outcomes] of initialOutcomes(instance).entries())
    for (const { state } of outcomes) tables.steps.internState(node, state);
  return tables;
};
