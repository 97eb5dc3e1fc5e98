/** The phase of `check` that verifies the reductions, and gives each property its status. */
import type { CheckReport } from "../../results/report.ts";
import type { LivenessOutcome } from "./liveness.ts";
import { verifyReductions } from "./soundness.ts";
import { livenessReport, propertyReport, unviolatedVerdict, vacuousLiveness } from "./statuses.ts";
import type { CheckTask, FinishedSearch } from "./task.ts";
import { blindProperties, warnOfTrivialGoals } from "./warnings.ts";

export interface Decision {
  readonly liveness: readonly LivenessOutcome[];
  /** Assumptions about state-space reductions that could not be verified. */
  readonly unverified: readonly string[];
  /** Fields of the check's report. Their verdict applies only if no counterexample is found. */
  readonly fields: FinishedSearch["counts"] &
    FinishedSearch["coverage"] &
    Pick<CheckReport, "verdict" | "properties" | "seconds" | "stopped">;
}

/** @throws NotReducible if a reduction may have changed the status of a property. */
export const decideStatuses = async (
  { instance, properties, options }: CheckTask,
  { search, counts, coverage }: FinishedSearch,
  liveness: readonly LivenessOutcome[],
): Promise<Decision> => {
  const unverified = await verifyReductions(search, properties, liveness, options);
  warnOfTrivialGoals(liveness);
  const vacuity = [
    ...coverage.vacuity,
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
      return search.tables.urgent === null ? entry : { ...entry, depth: null };
    }),
    ...counts,
    seconds: search.seconds,
    stopped,
    ...coverage,
    vacuity,
  };
  return { liveness, unverified, fields };
};
