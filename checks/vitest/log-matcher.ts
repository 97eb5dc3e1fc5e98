/** The matcher `toBeExplainedBy`. */
import type { Model } from "../../models/language/protocol.ts";
import { type LogsOptions, type LogsOrPaths, validateAny } from "../io/logs/validate-any.ts";
import { printError } from "../io/process/print-error.ts";
import { problemLine } from "../reports/check/stop-text.ts";
import { sanitize } from "../reports/render/terminal.ts";
import { validateText } from "../reports/validate/validate-text.ts";
import type { LimitOptions } from "../results/report.ts";
import type { Matching, Result } from "./outcome.ts";

/** For each verdict, whether the logs are explained. Null fails with or without `.not`. */
const OUTCOMES = {
  explained: [true, "they are explained"],
  "not-explained": [false, "no run of the model explains them"],
  violated: [false, "their run violates an invariant"],
  vacuous: [null, "the check is vacuous, since no line made a rule fire"],
  "budget-exceeded": [null, "unknown, since a limit ended the check"],
  "invalid-model": [null, "the model is invalid"],
} as const;

export const logsExplained = async (
  { isNot }: Matching,
  logs: LogsOrPaths,
  model: Model,
  options: LogsOptions,
): Promise<Result> => {
  const report = await validateAny(model, logs, options);
  const [isExplained, found] = OUTCOMES[report.verdict];
  // A passing matcher prints nothing else.
  for (const warning of report.warnings) printError(warning);
  const headline = `expected the logs ${isNot ? "not " : ""}to be explained by ${model.name}: ${found}`;
  const details = report.problem
    ? sanitize(problemLine(report.problem))
    : validateText(report, options as LimitOptions);
  return {
    pass: isExplained ?? isNot,
    message: () => `${sanitize(headline)}\n\n${details.trimEnd()}`,
  };
};
