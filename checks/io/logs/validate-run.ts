/** `validateRun` of the harness. It loads the engine only when it is called. */
import type { Model } from "../../../models/language/protocol.ts";
import { withValidation } from "../../harness/run/check-run.ts";
import type { WorkloadRun } from "../../harness/run/library.ts";
import type { LogsOptions, LogsOrPaths } from "./validate-any.ts";

/**
 * Returns the run with a verdict that also requires the model to explain the logs of its servers.
 * Stop them first: otherwise one log may have a receive whose send another does not have yet.
 */
export const validateRun = async (
  run: WorkloadRun,
  model: Model,
  logs: LogsOrPaths,
  options: LogsOptions = {},
): Promise<WorkloadRun> => {
  const { validateAny } = await import("./validate-any.ts");
  const report = await withValidation(run.report, () => validateAny(model, logs, options));
  return { ...run, report };
};
