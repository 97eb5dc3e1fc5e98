/** Combines what the phases of one search have found into a result. */
import { reductionsIn } from "../../engine/reductions/partial-order/applicability.ts";
import { ReducedSearch } from "../../engine/reductions/partial-order/reduced-search.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { memoryLimitOf } from "../../engine/search/limits.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Decision } from "./decide.ts";
import { sampledPurity } from "./caveats.ts";
import { obsoleteAssumedByRun } from "./confirm-obsolete.ts";
import type { Ledger } from "./evidence/ledger.ts";
import { NO_EVIDENCE } from "./evidence/ledger.ts";
import { isPropertyObligation } from "./evidence/obligations.ts";
import { unnormalisedVersions } from "./growing-versions.ts";
import type { Traces } from "./minimise.ts";
import { type InstanceResult, resultOfLedger } from "./result.ts";
import type { CheckTask } from "./task.ts";

export const resultOfSearch = (
  task: CheckTask,
  search: CheckingSearch,
  decision: Decision,
  { violation, samples, rules = decision.fields.rules }: Traces,
): InstanceResult => {
  const { fields, liveness } = decision;
  const fallbacks = [
    ...liveness.flatMap((outcome) => outcome.fallbacks),
    ...unnormalisedVersions(task, search),
  ];
  const holds = violation === null && search.stopped === null;
  const ledger =
    violation === null ? decision.ledger : recordViolation(violation.property, search, decision);

  return resultOfLedger(ledger, task, {
    ...fields,
    rules,
    samples,
    memoryLimit: memoryLimitOf(task.limits, fields.stopped),
    ...(fallbacks.length > 0 && { fallbacks }),
    ...(holds && sampledPurity(search.tables)),
    ...partialOrderFieldsOf(search),
    ...(search.tables.versions !== null && { normalisedVersions: true }),
    ...(violation !== null && { ...violation, property: violation.property.name }),
  });
};

/**
 * Lists the partial-order reductions that a search has used, and why it has not used the others.
 */
const partialOrderFieldsOf = (
  search: CheckingSearch,
): Pick<InstanceResult, "reduced" | "fallbacks"> => {
  if (!(search instanceof ReducedSearch)) return {};

  const { fallbacks } = search.applicability;
  return {
    reduced: reductionsIn(search.applicability),
    ...(fallbacks.length > 0 && { fallbacks }),
  };
};

/**
 * Records the counterexample to show, since its property may still be open. For example, a search
 * with reductions stops at a violation of property A. Minimising that counterexample then finds a
 * shorter run that violates B.
 */
const recordViolation = (
  property: CheckedProperty,
  search: CheckingSearch,
  { ledger, unverified }: Decision,
): Ledger =>
  ledger.record(["search"], (obligation) => {
    if (!isPropertyObligation(obligation) || obligation.name !== property.name) return NO_EVIDENCE;
    const ofVotes = unverified.filter(({ kind }) => kind === "votes-as-guards");
    return { answer: "run", assumes: [...ofVotes, ...obsoleteAssumedByRun(property, search)] };
  });
