/** Warnings: parts of a model that are allowed, but probably do not do what their author meant. */
import { locateRules } from "../base/host/locate.ts";

/** Warnings by the parameters of an instance, which all its functions are given. */
const WARNINGS = new WeakMap<object, Set<string>>();

/**
 * Notes a warning for the report, once however often it is noted.
 * @param at the function of the model that the warning is about, or one near it; or its place.
 */
export const warn = (parameters: unknown, at: object | string | null, text: string): void => {
  const place = at === null || typeof at === "string" ? at : (locateRules([at])[0] ?? null);
  const noted = WARNINGS.get(parameters as object) ?? new Set();
  WARNINGS.set(parameters as object, noted.add(place === null ? text : `${place}: ${text}`));
};

/** The warnings so far about the instance with these parameters. */
export const warningsBeside = (parameters: object): readonly string[] => [
  ...(WARNINGS.get(parameters) ?? []),
];
