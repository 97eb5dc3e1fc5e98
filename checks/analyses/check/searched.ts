/** Builds the report of a finished search. */
import type { Instance } from "../../model/instance.ts";
import type { FoundViolation } from "./found-violation.ts";
import type { JudgedSearch } from "../../engine/search/judged-search.ts";
import type { Claim } from "../../model/properties/claims.ts";
import { coverageOf, rulesOf } from "./coverage.ts";
import type { Promised } from "./liveness.ts";
import { emptyPromises, promiseReport, propertyReport, unviolatedVerdict } from "./statuses.ts";
import { vacuityOf } from "./vacuity.ts";

/**
 * Reads the coverage and vacuity of a search. Call it before other phases reuse the memo tables.
 */
export const coveredBy = (instance: Instance, claims: readonly Claim[], search: JudgedSearch) => ({
  vacuity: vacuityOf(instance, claims, search),
  rules: rulesOf(search),
  coverage: coverageOf(search),
});

/** Builds a search's report as if no property were violated; `violationOf` adds a violation. */
export const reportOf = (
  claims: readonly Claim[],
  search: JudgedSearch,
  covered: ReturnType<typeof coveredBy>,
  promised: readonly Promised[],
) => {
  const vacuity = [...covered.vacuity, ...emptyPromises(promised)];
  const stopped =
    search.stopped ?? promised.find((one) => one.search.stopped)?.search.stopped ?? null;
  return {
    verdict: unviolatedVerdict(stopped, vacuity),
    properties: claims.map((claim) => {
      const promise = promised.find((one) => one.claim === claim);
      if (promise !== undefined) return promiseReport(promise);
      const settled = search.judge.settled.get(claim);
      const depth = settled === undefined ? null : search.found.depthOf(settled);
      return propertyReport(claim, depth, search.isComplete);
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
export const violationOf = ({ claim, counterexample, others, notLeast }: FoundViolation) => ({
  verdict: "violated" as const,
  property: claim.name,
  counterexample,
  notLeast,
  others,
});
