/** Asks about models that the checker makes of those of the catalogue. */
import type { Model } from "../../../models/language/protocol.ts";
import type { CheckOptions, CheckReport, Counterexample } from "../../results/report.ts";
import { witnessOf, type WitnessReport } from "../../results/witness-report.ts";

export type Ask = (model: Model, options: CheckOptions) => Promise<CheckReport>;

/**
 * Seeks a shortest run to a property that was added to a model.
 * @throws Error if the model does not work with what was changed in it.
 */
export const sought = async (
  ask: Ask,
  model: Model,
  property: string,
): Promise<Pick<WitnessReport, "status" | "witness" | "states">> => {
  const report = valid(await ask(model, { seek: property }));
  const { status, witness, states } = witnessOf(report, property);
  return { status, witness: witness && withoutPlace(witness), states };
};

/** @throws Error if the model is invalid. */
export const valid = (report: CheckReport): CheckReport => {
  if (report.problem !== null) throw new Error(`${report.model}: ${report.problem.message}`);
  return report;
};

/** Without the place of a property that is not in the model. */
export const withoutPlace = (run: Counterexample): Counterexample =>
  run.why === null ? run : { ...run, why: { ...run.why, source: null } };
