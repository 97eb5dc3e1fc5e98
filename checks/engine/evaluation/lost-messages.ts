/** The `lossy` reduction leaves lost messages in flight, where `inboxEmpty` can still see them. */
import { propertyScope, type CheckedProperty } from "../../model/properties/checked-property.ts";
import { successors } from "../states/path.ts";
import { isSame } from "../states/quiescence.ts";
import type { Tables } from "../states/tables.ts";
import { dependsOnInbox } from "./projections.ts";

/**
 * Whether a property sees a message that must be lost for a run to stay in this state. A violation
 * at the end of such a run may be spurious.
 */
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
