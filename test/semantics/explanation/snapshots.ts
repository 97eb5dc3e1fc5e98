/** Test fixtures: state snapshots of the counter model, and properties over them. */
import { instanceOf } from "../../../checks/model/instance.ts";
import type { CheckedProperty } from "../../../checks/model/properties/checked-property.ts";
import type { Snapshot } from "../../../checks/model/properties/evaluate.ts";
import type { Property } from "../../../models/language/protocol.ts";
import { counter } from "../../support/toys.ts";

export const checkedProperty = (definition: Property, name = "claimed"): CheckedProperty => ({
  name,
  definition,
  outOfReach: false,
  decides: true,
});

/**
 * Builds a global state of the toy counter model.
 * @param isFinal whether the state is quiescent.
 */
export const snapshot = (counts: readonly number[], isFinal = false): Snapshot => ({
  instance: instanceOf(counter({ nodes: counts.length }), {}),
  states: counts.map((count) => ({ count })),
  history: undefined,
  isUp: () => true,
  isLoyal: () => true,
  isInboxEmpty: () => true,
  isTimely: false,
  isQuiescent: () => isFinal,
  isDeadlocked: () => isFinal,
});
