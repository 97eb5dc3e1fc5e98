/** Builds the report of a finished search. */
import type { Instance } from "../../model/instance.ts";
import type { FoundViolation } from "./found-violation.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { coverageOf, rulesOf } from "./coverage.ts";
import type { LivenessOutcome } from "./liveness.ts";
import { vacuousLiveness, livenessReport, propertyReport, unviolatedVerdict } from "./statuses.ts";
import { vacuityOf } from "./vacuity.ts";

/**
 * Reads the coverage and vacuity of a search. Call it before other phases reuse the memo tables.
 */
export const coveredBy = (
  instance: Instance,
  properties: readonly CheckedProperty[],
  search: CheckingSearch,
) => ({
  vacuity: vacuityOf(instance, properties, search),
  rules: rulesOf(search),
  coverage: coverageOf(search),
});

/** Builds a search's report as if no property were violated; `violationOf` adds a violation. */
export const reportOf = (
  properties: readonly CheckedProperty[],
  search: CheckingSearch,
  covered: ReturnType<typeof coveredBy>,
  liveness: readonly LivenessOutcome[],
) => {
  const vacuity = [...covered.vacuity, ...vacuousLiveness(liveness)];
  const stopped =
    search.stopped ?? liveness.find((one) => one.search.stopped)?.search.stopped ?? null;
  return {
    verdict: unviolatedVerdict(stopped, vacuity),
    properties: properties.map((property) => {
      const outcome = liveness.find((one) => one.property === property);
      if (outcome !== undefined) return livenessReport(outcome);
      const settled = search.monitor.settled.get(property);
      const depth = settled === undefined ? null : search.found.depthOf(settled);
      return propertyReport(property, depth, search.isComplete);
    }),
    states: search.states,
    initial: search.found.starts.length,
    generated: search.generated,
    cut: search.found.outside.length,
    depth: search.found.depth,
    seconds: search.seconds,
    stopped,
    ...covered,
    vacuity,
  };
};

/** The report fields to overwrite when a property is violated. */
export const violationOf = ({ property, counterexample, others, notLeast }: FoundViolation) => ({
  verdict: "violated" as const,
  property: property.name,
  counterexample,
  notLeast,
  others,
});
