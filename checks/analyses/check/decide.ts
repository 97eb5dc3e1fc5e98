/** The phase of `check` that verifies the reductions, and gives each property its status. */
import { ReducedSearch } from "../../engine/reductions/partial-order/reduced-search.ts";
import type { CheckReport } from "../../results/report.ts";
import { type LivenessOutcome, livenessReport, vacuousLiveness } from "./liveness.ts";
import type { FinishedSearch } from "./search.ts";
import { verifyReductions } from "./soundness.ts";
import { propertyReport, unviolatedVerdict } from "./statuses.ts";
import type { CheckQuestion } from "./task.ts";
import { blindProperties, warnOfTrivialGoals } from "./warnings.ts";

export interface Decision {
  readonly liveness: readonly LivenessOutcome[];
  /** Assumptions about state-space reductions that could not be verified. */
  readonly unverified: readonly string[];
  /** Fields of the check's report. Their verdict applies only if no counterexample is found. */
  readonly fields: FinishedSearch["fields"] &
    Pick<CheckReport, "verdict" | "properties" | "seconds" | "stopped">;
}

/** @throws NotReducible if a reduction may have changed the status of a property. */
export const decideStatuses = async (
  question: CheckQuestion,
  { search, fields: statistics }: FinishedSearch,
  liveness: readonly LivenessOutcome[],
): Promise<Decision> => {
  const { instance, properties } = question;
  const unverified = await verifyReductions(question, search, liveness);
  warnOfTrivialGoals(liveness);
  const vacuity = [
    ...statistics.vacuity,
    ...vacuousLiveness(liveness),
    ...(search.isComplete ? blindProperties(instance, properties) : []),
  ];
  const stopped =
    search.stopped ?? liveness.find((one) => one.search.stopped)?.search.stopped ?? null;
  const fields = {
    verdict: unviolatedVerdict(stopped, vacuity),
    properties: properties.map((property) => {
      const outcome = liveness.find((one) => one.property === property);
      if (outcome !== undefined) return livenessReport(outcome);
      const settled = search.monitor.settled.get(property);
      const depth = settled === undefined ? null : search.found.depthOf(settled);
      const entry = propertyReport(property, depth, search.isComplete);
      // A level of a search with partial-order reduction spans any number of actions.
      return search instanceof ReducedSearch ? { ...entry, depth: null } : entry;
    }),
    ...statistics,
    seconds: search.seconds,
    stopped,
    vacuity,
  };
  return { liveness, unverified, fields };
};
