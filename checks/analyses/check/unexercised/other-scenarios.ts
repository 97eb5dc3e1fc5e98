/**
 * Tells a property that is true by mistake from one for which a scenario is merely too small, as
 * "commands are applied in one order" is with a single command. The second can fail in another scenario.
 */
import { InvalidModel, unlessThrows, UsageError } from "../../../base/errors.ts";
import { tablesOf } from "../../../engine/states/tables.ts";
import { type Instance, instanceOf } from "../../../model/instance.ts";
import { propertiesOf } from "../../../model/properties/checked-property.ts";
import { writtenModelOf } from "../../../model/store-clients.ts";
import { initialOutcomes } from "../../../model/initial.ts";
import { isFalsified } from "./always-true.ts";

/** Returns another scenario that checks a property, and in which a made-up state violates it. */
export const scenarioThatCanViolate = (
  { model, scenarioName }: Instance,
  property: string,
  mayProbe: () => boolean,
): string | undefined => {
  const written = writtenModelOf(model);
  const canViolate = (scenario: string): boolean => {
    const instance = instanceOf(written, { scenario });
    // Tables list every coalition of traitors, and there may be billions.
    const tables = tablesOf({ ...instance, traitors: 0, confinement: null }, false);
    for (const [node, outcomes] of initialOutcomes(instance).entries())
      for (const { state } of outcomes) tables.steps.internState(node, state);
    return propertiesOf(instance, [property], false).some((checked) =>
      isFalsified(tables, checked),
    );
  };

  return Object.entries(written.scenarios).find(
    ([name, { skip = [] }]) =>
      name !== scenarioName &&
      !skip.includes(property) &&
      mayProbe() &&
      unlessThrows(UsageError, () => unlessThrows(InvalidModel, () => canViolate(name))),
  )?.[0];
};
