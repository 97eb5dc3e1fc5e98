/**
 * The fields that the reports of all analyses of models share: which model and scenario were
 * analysed, and which function of the model is invalid or never returns.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { describeSchema, isOptionalField, isSchema } from "../../../models/language/schema-tree.ts";
import { InvalidModel } from "../../base/errors.ts";
import { digestOf, locateRules } from "../../base/host/host.ts";
import { isRecord, orNull, withoutUndefined } from "../../base/values.ts";
import { Stuck, unlessStuck } from "../../model/stuck.ts";
import { chosenScenario } from "../../model/validation/named.ts";
import { validateParts } from "../../model/validation/parts.ts";
import type { CheckOptions } from "../../results/check-options.ts";

type Selection = Pick<CheckOptions, "scenario" | "bug" | "parameters">;

/** Picks `scenario`, `bug` and `parameters` from the options, omitting undefined ones. */
export const selectionOf = ({ scenario, bug, parameters }: Selection) =>
  withoutUndefined({ scenario, bug, parameters });

/**
 * Report fields that identify the check. The scenario defaults to the bug's, or the model's first.
 * @throws UsageError if a part of the model has the wrong type.
 */
export const reportIdentityOf = (model: Model, { scenario, bug }: Selection) => {
  validateParts(model);
  return {
    version: 1 as const,
    model: model.name,
    digest: modelDigest(model),
    scenario: chosenScenario(model, { scenario, bug }),
    bug: bug ?? null,
  };
};

/**
 * Hashes a model's schemas, data and function sources, to detect that the model has changed.
 * Helpers that those functions call are not covered, nor is the `view`, which only pages read.
 */
export const modelDigest = (model: Model): string => digestOf(textOf(model));

/**
 * Serialises a model for its digest. Returns an empty string if that fails, as it can for a schema
 * from another library; validation rejects such a model later.
 */
const textOf = (model: Model): string => orNull(() => JSON.stringify(model, digestReplacer)) ?? "";

const digestReplacer = (_: string, value: unknown): unknown => {
  if (value instanceof Set || value instanceof Map) return [...value];
  // Leave a model's `view` out of the digest, since it affects only how pages draw the model. This
  // applies at any depth, because a refinement property contains a second model.
  if (isRecord(value) && "vocabulary" in value) return { ...value, view: undefined };
  if (isSchema(value) || isOptionalField(value)) return describeSchema(value);
  return typeof value === "function" ? String(value) : value;
};

/**
 * Runs an analysis of a model, and turns a defect of the model into a report.
 * @param report builds that report if the model is invalid, or one of its functions never returns.
 */
export const catchModelDefects = async <Report>(
  model: Model,
  { bug, timeout }: { readonly bug?: string | undefined; readonly timeout?: number | undefined },
  analyse: () => Promise<Report>,
  report: (defect: ReturnType<typeof defectOf>, error: InvalidModel) => Report | Promise<Report>,
): Promise<Report> => {
  try {
    return await unlessStuck(timeout, analyse);
  } catch (error) {
    if (!(error instanceof InvalidModel)) throw error;
    return report(defectOf(model, bug, error), error);
  }
};

/** The default reason why a problem has no trace. `withFailingRun` replaces it. */
const NOT_SOUGHT = "only check and simulate look for it";

/** Converts an error in a model to a verdict and a `problem`, with the rule's source location. */
const defectOf = ({ rules, bugs }: Model, bug: string | undefined, error: InvalidModel) => {
  const { message, advice, rule, event, field } = error;
  const [role = "", tag = ""] = rule.split(".");
  const ruleFunction = bugs[bug ?? ""]?.rules?.[role]?.[tag] ?? rules[role]?.[tag];
  const source = ruleFunction === undefined ? null : (locateRules([ruleFunction])[0] ?? null);
  const problem = { message, ...advice, rule, event, field, source, untraced: NOT_SOUGHT };
  if (!(error instanceof Stuck)) return { verdict: "invalid-model", problem } as const;

  const located = { ...problem, source: error.source ?? source };
  return { verdict: "budget-exceeded", stopped: error.stopped, problem: located } as const;
};
