/**
 * Finds rules that fire in no scenario of their model, and with none of its bugs. Such a model is
 * vacuous: that its properties hold says nothing about the rule. No single check can see that.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { locateRules } from "../../base/host/locate.ts";
import type { CheckResult, SilentRule } from "../../results/check-all-report.ts";

export const silentRulesText = (rules: string): string => `vacuous: no scenario fires ${rules}`;

/**
 * Returns the rules that fire in no check; none if a search is incomplete, since a state that it
 * has not explored may fire them.
 */
export const silentRules = (results: readonly CheckResult[]): readonly SilentRule[] => {
  const sound = results.filter(({ bug }) => bug === null);
  if (results.some(({ verdict }) => verdict === "budget-exceeded" || verdict === "invalid-model"))
    return [];
  // Unexpected violations have to be fixed first: they ended the searches early.
  if (sound.every(({ verdict, ok }) => verdict === "violated" && !ok)) return [];
  const rules = sound.flatMap((result) => result.rules);
  const fired = new Set(
    results.flatMap((result) => result.rules.flatMap((one) => (one.fired ? [one.rule] : []))),
  );
  const known = new Map<string, string | null>();
  for (const { rule, source } of rules) known.set(rule, known.get(rule) ?? source ?? null);
  return [...known].flatMap(([rule, source]) => (fired.has(rule) ? [] : [{ rule, source }]));
};

/** Adds the source place of each rule. */
export const withSources = (
  { rules, joint }: Model,
  silent: readonly SilentRule[],
): readonly SilentRule[] => {
  const places = locateRules(
    silent.map(({ rule }) => {
      const [role = "", tag = ""] = rule.split(".");
      return rules[role]?.[tag] ?? joint?.[tag]?.rule ?? {};
    }),
  );
  return silent.map(({ rule }, at) => ({ rule, source: places[at] ?? null }));
};

/**
 * Records the source places of silent rules in results, and removes those of others. `merge` relies
 * on them, since it has no model to ask.
 */
export const withPlaces = (
  results: readonly CheckResult[],
  silent: readonly SilentRule[],
): readonly CheckResult[] => {
  const sources = new Map(silent.map(({ rule, source }) => [rule, source]));
  return results.map((result) => ({
    ...result,
    rules: result.rules.map(({ rule, fired, times, depth, declined }) => {
      const source = result.bug === null ? (sources.get(rule) ?? null) : null;
      const entry = { rule, fired, times, depth, declined };
      return source === null ? entry : { ...entry, source };
    }),
  }));
};

/**
 * Marks the results that hold as vacuous. If none holds, marks all scenarios as not as expected.
 */
export const markVacuous = (
  results: readonly CheckResult[],
  silent: readonly SilentRule[],
): readonly CheckResult[] => {
  if (silent.length === 0) return results;
  const sound = results.filter(({ bug }) => bug === null);
  const holding = sound.filter(({ verdict }) => verdict === "holds-within-bounds");
  const blamed = new Set(holding.length > 0 ? holding : sound);
  const difference = silentRulesText(silent.map(({ rule }) => rule).join(", "));
  return results.map((result) => {
    if (!blamed.has(result)) return result;
    const verdict = result.verdict === "holds-within-bounds" ? "vacuous" : result.verdict;
    return { ...result, verdict, ok: false, differences: [...result.differences, difference] };
  });
};
