/**
 * Confirms the answers of a search that has deleted the messages which the model declares
 * `obsolete`. An answer that may depend on the deletion, as through `inboxEmpty`, gets an assumption.
 */
import { InvalidModel, unlessThrows } from "../../base/errors.ts";
import { View } from "../../engine/evaluation/view.ts";
import { passReliesOnObsolete, runReliesOnObsolete } from "../../engine/reductions/assumptions.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { Tables } from "../../engine/states/tables.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { type Assumption, assume } from "../../results/assumptions.ts";
import type { Confirmation } from "./evidence/ledger.ts";
import { isPropertyObligation } from "./evidence/obligations.ts";

const NOT_IN_FLIGHT = assume("obsolete-not-in-flight");

/** @param reached the properties that the search has violated or met. */
export const confirmObsolete = (
  search: CheckingSearch,
  properties: readonly CheckedProperty[],
  reached: readonly CheckedProperty[],
): readonly Confirmation[] => {
  const technique = "obsolete";
  const assumes = passReliesOnObsolete(search.tables, properties) ? [NOT_IN_FLIGHT] : [];
  return [
    { technique, answer: "no-run", assumes },
    {
      technique,
      answer: "run",
      covers: (obligation) => !isPropertyObligation(obligation),
      assumes,
    },
    ...reached.map((property): Confirmation => ({
      technique,
      answer: "run",
      covers: ({ name }) => name === property.name,
      assumes: obsoleteAssumedByRun(property, search),
    })),
  ];
};

/** Returns what the counterexample or witness of a property assumes about obsolete messages. */
export const obsoleteAssumedByRun = (
  property: CheckedProperty,
  search: CheckingSearch,
): readonly Assumption[] =>
  runReliesOnObsolete(tablesObservedBy(property, search), property) ? [NOT_IN_FLIGHT] : [];

/**
 * Finds out whether the given property, or the scenario's `within`, depends on `inboxEmpty`. A
 * reduction that drops obsolete messages can empty an inbox early, so a violation of such a
 * property needs a caveat.
 *
 * The search's own flag, `observed.dependsOnInbox`, is set if any property depends on `inboxEmpty`.
 * This returns tables in which the flag covers only the given property and `within`.
 */
const tablesObservedBy = (
  { definition }: CheckedProperty,
  { tables, found }: CheckingSearch,
): Tables => {
  if (!tables.observed.dependsOnInbox || !tables.obsolete.hasDropped) return tables;

  const isolated = { ...tables, observed: { dependsOnInbox: false } };
  const { within } = tables.instance.scenario;
  const observeAll = (): Tables => {
    for (const { observation } of within === undefined ? [definition] : [definition, within])
      found.eachHolding(new View(isolated, observation, []), found.size, () => {});
    return isolated;
  };
  // The search stops evaluating a property once it is decided, so its observation may throw in a
  // later state. In that case, assume that the property depends on `inboxEmpty`.
  return unlessThrows(InvalidModel, observeAll) ?? tables;
};
