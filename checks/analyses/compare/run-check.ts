/** Helpers for checking the model variants that `compare` and `split-brain` derive. */
import type { Model } from "../../../models/language/protocol.ts";
import type { CheckOptions, CheckReport, Counterexample } from "../../results/report.ts";
import { witnessOf, type WitnessReport } from "../../results/witness-report.ts";

export type RunCheck = (model: Model, options: CheckOptions) => Promise<CheckReport>;

/**
 * Searches for a shortest run that satisfies a `sometimes` property added to a model.
 * @throws Error if the derived model is invalid.
 */
export const findWitness = async (
  runCheck: RunCheck,
  model: Model,
  property: string,
): Promise<Pick<WitnessReport, "status" | "witness" | "states">> => {
  const report = assertValid(await runCheck(model, { seek: property }));
  const { status, witness, states } = witnessOf(report, property);
  return { status, witness: witness && withoutSource(witness), states };
};

/** Returns the report unchanged. @throws Error if it says that the model is invalid. */
export const assertValid = (report: CheckReport): CheckReport => {
  if (report.problem !== null) throw new Error(`${report.model}: ${report.problem.message}`);
  return report;
};

/**
 * Strips the property's source location from a trace, since generated properties are in no model.
 */
export const withoutSource = (run: Counterexample): Counterexample =>
  run.why === null ? run : { ...run, why: { ...run.why, source: null } };
