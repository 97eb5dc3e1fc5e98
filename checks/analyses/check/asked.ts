/** The question of a check, as options and as report fields: model, scenario, bug, parameters. */
import type { Model } from "../../../models/language/protocol.ts";
import { digestOf } from "../../base/host/host.ts";
import { validateParts } from "../../model/parts.ts";
import type { CheckOptions } from "../../results/report.ts";

type Asked = Pick<CheckOptions, "scenario" | "bug" | "parameters">;

/** Only the options that were set. */
export const choiceOf = ({ scenario, bug, parameters }: Asked) => ({
  ...(scenario !== undefined && { scenario }),
  ...(bug !== undefined && { bug }),
  ...(parameters !== undefined && { parameters }),
});

/**
 * Report fields that name the question. The default scenario is the bug's, or the model's first.
 * @throws UsageError for a model with a part of the wrong type.
 */
export const namesOf = (model: Model, { scenario, bug }: Asked) => {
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
 * A digest of the schemas, data and compiled functions of a model, which tells versions of its text
 * apart. Helpers that its functions call are not included.
 */
export const modelDigest = (model: Model): string => digestOf(textOf(model));

const textOf = (model: Model): string => {
  try {
    return JSON.stringify(model, (_, value: unknown) => {
      if (value instanceof Set || value instanceof Map) return [...value];
      if (typeof value !== "function") return value;
      return "ast" in value ? value.ast : String(value);
    });
  } catch {
    // Schemas of some other libraries cannot be serialised. Such models are refused later.
    return "";
  }
};
