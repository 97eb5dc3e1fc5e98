/** Tests the notes of a simulation against the model's bugs and other scenarios, as `check` does. */
import type { Model } from "../../../../models/language/protocol.ts";
import { refusedField } from "../../../results/model-caveats.ts";
import type { SimulateOptions, SimulateReport } from "../../../results/simulate-report.ts";
import { check } from "../check.ts";
import { withoutFalsifiedNotes } from "./falsifying-checks.ts";

/**
 * Removes from a simulation's report the notes that a bug or another scenario refutes. That takes
 * `check`, which `simulate` cannot import, since it is one of its methods.
 */
export const revisedSimulation = async (
  model: Model,
  report: SimulateReport,
  options: SimulateOptions,
): Promise<SimulateReport> => {
  const revised = await withoutFalsifiedNotes(model, report, options, check);
  if (revised === report) return report;

  const { refused: _, ...rest } = revised;
  return { ...rest, ...refusedField(model, rest) };
};
