/** The test of `semantics/traces/lost-messages.ts`, on state vectors. */
import { propertyScope, type CheckedProperty } from "../../model/properties/checked-property.ts";
import { successors } from "../states/path.ts";
import { isSame } from "../states/quiescence.ts";
import type { Tables } from "../states/tables.ts";
import { dependsOnInbox } from "./projections.ts";

/** Whether a violation by a run that stays in this state, or cycles through it, may be spurious. */
export const seesLostMessages = (
  tables: Tables,
  columns: readonly number[],
  property: CheckedProperty,
): boolean => {
  if (!tables.envelopes.isLossy) return false;
  const countsStuttering = propertyScope(property) === "deadlock";
  return [...successors(tables, columns)].some(
    ({ action: { kind, node, leaving }, columns: after }) =>
      kind === "deliver" &&
      leaving === undefined &&
      (countsStuttering || !isSame(columns, after)) &&
      dependsOnInbox(tables, node, columns[node]!, property.definition.observation),
  );
};
