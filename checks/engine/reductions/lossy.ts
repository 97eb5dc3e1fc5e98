/**
 * Detects where the `lossy` reduction differs from `drop: Infinity` for safety properties. It
 * leaves lost messages in flight, which is visible only to checks that count messages.
 */
import { NotReducible } from "../../model/reductions.ts";
import { isRetransmitting } from "../states/quiescence.ts";
import { propertyScope } from "../../model/properties/checked-property.ts";
import type { CheckingSearch } from "../search/checking-search.ts";

/**
 * @param reportsAbsence whether the report says that a property holds, or that a `sometimes` goal
 * is unreachable.
 * @throws NotReducible
 */
export const verifyLossy = (
  { tables, found, monitor }: CheckingSearch,
  reportsAbsence: boolean,
): void => {
  const { lossy, caps } = tables.instance.scenario;
  if (lossy !== true) return;
  if (caps !== undefined && found.outside.length > 0 && reportsAbsence)
    throw new NotReducible("lossy", "lost messages would count against the caps");
  for (const [property, { row }] of monitor.settled)
    if (propertyScope(property) === "final" && isRetransmitting(tables, found.columns(row)))
      throw new NotReducible("lossy", "a node that repeats a lost message is not quiescent");
};
