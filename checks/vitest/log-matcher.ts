/** The Vitest matcher `toBeExplainedBy`: checks that a run of a model produces the given logs. */
import type { Model } from "../../models/language/protocol.ts";
import { failureEndingLines } from "../assertions/failure-ending.ts";
import {
  isPass,
  type MatcherResult,
  matcherResult,
  type AssertionContext,
} from "../assertions/outcome.ts";
import { type LogsOptions, type LogsOrPaths, validateAny } from "../io/logs/validate-any.ts";
import { printError } from "../io/process/print-error.ts";
import { validateEnding } from "../reports/validate/validate-ending.ts";
import { validateBody } from "../reports/validate/validate-text.ts";
import type { LimitOptions } from "../results/check-options.ts";
import { conclusionOfReport } from "../results/conclusion.ts";

const VERDICT_TEXTS = {
  explained: "they are explained",
  "not-explained": "no run of the model explains them",
  violated: "their run violates an invariant",
  vacuous: "the check is vacuous, since no line made a rule fire",
  "budget-exceeded": "unknown, since a limit ended the check",
  "invalid-model": "the model is invalid",
};

export const checkLogsExplained = async (
  context: AssertionContext,
  logs: LogsOrPaths,
  model: Model,
  options: LogsOptions,
): Promise<MatcherResult> => {
  const report = await validateAny(model, logs, options);
  const { verdict, refused } = report;
  // A passing test prints no report, so the report's warnings are printed here.
  for (const warning of report.warnings) printError(warning);

  const expectation = `be explained by ${model.name}`;
  const conclusion = conclusionOfReport(report);
  const isSatisfied = refused === undefined ? isPass(verdict) : null;
  const found =
    refused === undefined ? VERDICT_TEXTS[verdict] : `unknown, since ${refused[0]!.text}`;
  const assertion = { subject: "the logs", expectation, isSatisfied, found };
  return matcherResult(context, assertion, () => [
    [validateBody(report).trimEnd()],
    failureEndingLines(conclusion, validateEnding(report, options as LimitOptions)),
  ]);
};
