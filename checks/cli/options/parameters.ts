/** Parses the parameters given by `--param`, `--nodes` and `--traitors`; undefined if none is. */
import type { Model } from "../../../models/language/protocol.ts";
import { assignmentsOf, type ParameterFlags } from "../../reports/render/command-lines.ts";
import type { CheckOptions } from "../../results/report.ts";

export const parametersOf = async (
  model: Model,
  flags: ParameterFlags,
): Promise<CheckOptions["parameters"] | undefined> => {
  const assignments = assignmentsOf(flags);
  if (assignments.length === 0) return undefined;
  return (await import("./assignments.ts")).chosenParameters(model, assignments);
};
