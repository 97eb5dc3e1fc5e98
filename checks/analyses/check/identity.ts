/** Identifies the subject of a check (model, scenario, bug, parameters) in options and reports. */
import type { Model } from "../../../models/language/protocol.ts";
import { digestOf } from "../../base/host/host.ts";
import { isRecord } from "../../base/values.ts";
import { validateParts } from "../../model/validation/parts.ts";
import type { CheckOptions } from "../../results/report.ts";

type Selection = Pick<CheckOptions, "scenario" | "bug" | "parameters">;

/** Picks `scenario`, `bug` and `parameters` from the options, omitting undefined ones. */
export const selectionOf = ({ scenario, bug, parameters }: Selection) => ({
  ...(scenario !== undefined && { scenario }),
  ...(bug !== undefined && { bug }),
  ...(parameters !== undefined && { parameters }),
});

/**
 * Report fields that identify the check. The scenario defaults to the bug's, or the model's first.
 * @throws UsageError if a part of the model has the wrong type.
 */
export const identityOf = (model: Model, { scenario, bug }: Selection) => {
  validateParts(model);
  return {
    version: 1 as const,
    model: model.name,
    digest: modelDigest(model),
    scenario: scenario ?? model.bugs[bug ?? ""]?.in ?? Object.keys(model.scenarios)[0] ?? "",
    bug: bug ?? null,
  };
};

/**
 * Hashes a model's schemas, data and function sources, to detect that the model has changed.
 * Helpers that those functions call are not covered, nor is the `view`, which only pages read.
 */
export const modelDigest = (model: Model): string => digestOf(textOf(model));

const textOf = (model: Model): string => {
  try {
    return JSON.stringify(model, (_, value: unknown) => {
      if (value instanceof Set || value instanceof Map) return [...value];
      // A refinement holds a second model, so look for models at any depth.
      if (isRecord(value) && "vocabulary" in value) return { ...value, view: undefined };
      if (typeof value !== "function") return value;
      return "ast" in value ? value.ast : String(value);
    });
  } catch {
    // Schemas from some other libraries cannot be serialised; validation rejects such models later.
    return "";
  }
};
