/**
 * Verifies the `lossy` reduction for safety properties. With `drop: Infinity`, each subset of lost
 * messages gives another state. `lossy` instead leaves a lost message in flight and never delivers
 * it.
 *
 * This is sound because a node cannot distinguish a lost message from an undelivered message. Only
 * checks that read the network can: `caps` and quiescence, which are handled here, and
 * `inboxEmpty`, which the caller handles.
 */
import { NotReducible } from "../../model/reductions.ts";
import { isRetransmitting } from "../states/quiescence.ts";
import { propertyScope } from "../../model/properties/checked-property.ts";
import type { CheckingSearch } from "../search/checking-search.ts";

/**
 * The `lossy` reduction models a lost message as one that stays in flight forever. This verifies
 * after a search that those messages have changed no safety verdict, for example by counting
 * against `caps`.
 * @param reportsAbsence whether the report claims something about all runs, such as that a
 * property holds or that the check is vacuous.
 * @throws NotReducible if the check must be repeated with lost messages really removed.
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
