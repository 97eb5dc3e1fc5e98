/** `validate` of the library: checks logs that a program holds as text, lines or sources. */
import type { Model } from "../../../models/language/protocol.ts";
import type { Logs } from "../../results/log.ts";
import type { ValidateOptions, ValidateReport } from "../../results/validate-report.ts";
import { validateOptions } from "./input/options.ts";
import { sourcesOf } from "./input/sources.ts";
import { validateSources } from "./validate.ts";

/**
 * Searches for a run of the model that explains the logs of its nodes.
 * @throws UsageError for an invalid option, or a malformed line with its place
 */
export const validate = async (
  model: Model,
  logs: Logs,
  options: ValidateOptions = {},
): Promise<ValidateReport> => {
  validateOptions(options);
  const warnings: string[] = [];
  const sources = sourcesOf(logs, (warning) => warnings.push(warning));
  return { ...(await validateSources(model, sources, options)), warnings };
};
