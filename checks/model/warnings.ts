/** Collects warnings about model code that is valid but probably unintended. */
import { locateRules } from "../base/host/host.ts";

/** The warnings of each model instance, keyed by its parameters object. */
const WARNINGS = new WeakMap<object, Set<string>>();

/**
 * Records a warning for the report; duplicates are merged.
 * @param at the model function concerned or one near it, or a source location.
 */
export const warn = (parameters: unknown, at: object | string | null, text: string): void => {
  const place = at === null || typeof at === "string" ? at : (locateRules([at])[0] ?? null);
  const noted = WARNINGS.get(parameters as object) ?? new Set();
  WARNINGS.set(parameters as object, noted.add(place === null ? text : `${place}: ${text}`));
};

/** The warnings recorded so far for the model instance with these parameters. */
export const modelWarningsOf = (parameters: object): readonly string[] => [
  ...(WARNINGS.get(parameters) ?? []),
];
