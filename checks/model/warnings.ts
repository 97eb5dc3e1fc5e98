/** Collects warnings about model code that is valid but probably unintended. */
import { locateRules } from "../base/host/host.ts";
import { type ModelWarning, modelWarningText } from "../results/warnings.ts";

/** The warnings of each model instance, keyed by its parameters object. */
const WARNINGS = new WeakMap<object, Map<string, ModelWarning>>();

/**
 * Records a warning for the report; duplicates are merged.
 * @param parameters the parameters object of the model instance, which identifies the instance.
 * @param origin where the warning points: a source location, or a function of the model.
 */
export const warn = (
  parameters: unknown,
  origin: object | string | null,
  warning: ModelWarning,
): void => {
  const place =
    origin === null || typeof origin === "string" ? origin : (locateRules([origin])[0] ?? null);
  const warnings = WARNINGS.getOrInsertComputed(parameters as object, () => new Map());
  const located = { ...warning, place };
  const text = modelWarningText(located);
  if (warning.kind !== "restored" || !warnings.has(text)) warnings.set(text, located);
};

/** The warnings recorded so far for the model instance with these parameters. */
export const modelWarningsOf = (parameters: object): readonly ModelWarning[] => [
  ...(WARNINGS.get(parameters)?.values() ?? []),
];
