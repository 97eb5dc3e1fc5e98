/** Selects the parts of a model whose digest decides whether a checkpoint survives an edit. */
import type { Instance } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";

/**
 * Returns the parts of a model that one search depends on. Other scenarios, other bugs and expected
 * results are left out, so that editing them does not invalidate a checkpoint.
 */
export const searchedPartsOf = (
  instance: Instance,
  properties: readonly CheckedProperty[],
): object => {
  const { scenarios: _scenarios, bugs: _bugs, ...model } = instance.model;
  const { expect: _expect, nightly: _nightly, accepts: _accepts, ...scenario } = instance.scenario;
  const { storeVersion: _store, roundsVersion: _rounds, ...bug } = instance.bug ?? {};
  return {
    model,
    // Copy the parameters to drop their prototype, a proxy that reports each read of an unknown
    // name as a typo in the model.
    parameters: { ...instance.parameters },
    scenario: { ...scenario, parameters: null },
    bug: instance.bug && { ...bug, length: null },
    properties: properties.map(({ name, decides, outOfReach }) => [name, decides, outOfReach]),
  };
};
