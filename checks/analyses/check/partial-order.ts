/** The parts of `check` that concern partial-order reduction (`reduce`). */
import { whyNotReducible } from "../../engine/reductions/partial-order/applicability.ts";
import { ReducedSearch } from "../../engine/reductions/partial-order/reduced-search.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { NotReducible } from "../../model/reductions.ts";
import { PARTIAL_ORDER } from "../../results/constants.ts";
import type { CheckOptions, CheckReport } from "../../results/report.ts";
import { missedWitnesses } from "./statuses.ts";
import type { CheckTask, FinishedSearch } from "./task.ts";

export const wantsReduction = ({ scenario }: Instance, { reduce }: CheckOptions): boolean =>
  reduce ?? scenario.reduce === true;

/** @throws NotReducible if the reduction is requested but does not apply. */
export const assertReducible = (
  instance: Instance,
  properties: readonly CheckedProperty[],
  options: CheckOptions,
): void => {
  if (!wantsReduction(instance, options)) return;
  const reason =
    whyNotReducible(instance, properties) ??
    (options.from && "the search continues a trace") ??
    (options.onGraph && "the state graph is drawn in full");
  if (reason !== undefined) throw new NotReducible("reduce", reason);
};

/**
 * A reduced search can leave a budget unused that the full one spends, such as a loss of a dead
 * message. Keeps only the reasons for vacuity that the full search has too: unreachable witnesses.
 * @throws NotReducible if the verdict would depend on another reason.
 */
export const withConfirmedVacuity = (
  { properties, options }: CheckTask,
  explored: FinishedSearch,
): FinishedSearch => {
  const { search, coverage } = explored;
  const { tables, monitor } = search;
  if (tables.urgent === null || coverage.vacuity.length === 0) return explored;
  const vacuity = missedWitnesses(properties, (property) => monitor.settled.has(property));
  if (vacuity.length === 0 && !monitor.hasSeenEnough && options.seek === undefined)
    throw new NotReducible("reduce", `in the reduced search, ${coverage.vacuity[0]}`);
  return { ...explored, coverage: { ...coverage, vacuity } };
};

/** Says which partial-order reductions a search used, and why not the others. */
export const reductionsOf = (
  search: CheckingSearch,
): Pick<CheckReport, "reduced" | "fallbacks"> => {
  if (!(search instanceof ReducedSearch)) return {};
  const { messages, fallbacks } = search.applicability;
  const reduced = PARTIAL_ORDER.filter((reduction) => messages[reduction].size > 0);
  return { reduced, ...(fallbacks.length > 0 && { fallbacks }) };
};
