/**
 * Finds dead rules, which fire in no scenario or bug of their model. They make the model vacuous,
 * since its passing checks never exercise them. No single check can detect this.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { locateRules } from "../../base/host/host.ts";
import { refusalsOf } from "../../results/caveats.ts";
import type { CheckResult, SilentRule } from "../../results/check-all-report.ts";
import { caveatOfPossiblyDeadRules } from "../../results/model-findings.ts";
import { firedRulesOf, isShortenedSearch, mayMissFirings } from "./late-rules.ts";

export const deadRulesText = (rules: string): string => `vacuous: no scenario fires ${rules}`;

/** Takes the results of all checks of a model. Returns its dead rules, and the results that they leave. */
export const judgeDeadRules = (results: readonly CheckResult[]) => {
  const deadRules = findDeadRules(results);
  return { deadRules, results: markVacuous(markPossiblyDead(results), deadRules) };
};

/**
 * Returns the rules that fire in none of a model's checks. Returns an empty list if a check may
 * have missed a firing. That happens if a search was incomplete, or if the option `fastest` turned
 * on the reduction `deadMessages`, which skips deliveries that change nothing, or let another
 * method end a search, and in a sample.
 */
const findDeadRules = (results: readonly CheckResult[]): readonly SilentRule[] =>
  results.some(mayMissFirings) ? [] : findUnfiredRules(results);

/** Returns the rules that look dead, but may fire in a run that `fastest` or a sample has skipped. */
export const possiblyDeadRules = (results: readonly CheckResult[]): readonly SilentRule[] =>
  results.some(mayMissFirings) ? findUnfiredRules(results) : [];

/** Leaves the passes of a model's scenarios open if it is undecided whether a rule is dead. */
const markPossiblyDead = (results: readonly CheckResult[]): readonly CheckResult[] => {
  const rules = possiblyDeadRules(results).map(({ rule }) => rule);
  if (rules.length === 0) return results;
  const refusals = refusalsOf([caveatOfPossiblyDeadRules(rules, results.some(isShortenedSearch))]);
  return results.map((result) =>
    result.ok && result.bug === null ? { ...result, ...refusals, ok: false } : result,
  );
};

/** Returns the rules that fire in none of these checks of one model, unless some check has failed. */
export const findUnfiredRules = (results: readonly CheckResult[]): readonly SilentRule[] => {
  const scenarioResults = results.filter(({ bug }) => bug === null);
  if (results.some(({ verdict }) => verdict === "budget-exceeded" || verdict === "invalid-model"))
    return [];
  // Unexpected violations stop searches early, so rule coverage is meaningless until they are
  // fixed.
  if (scenarioResults.every(({ verdict, ok }) => verdict === "violated" && !ok)) return [];

  const rules = scenarioResults.flatMap((result) => result.rules);
  const fired = firedRulesOf(results);
  const sources = new Map<string, string | null>();
  for (const { rule, source } of rules) sources.set(rule, sources.get(rule) ?? source ?? null);
  return [...sources].flatMap(([rule, source]) => (fired.has(rule) ? [] : [{ rule, source }]));
};

/** Returns the rules that fire in none of a model's checks, each with its file and line. */
export const locateDeadRules = ({ rules, joint }: Model, results: readonly CheckResult[]) => {
  const deadRules = findDeadRules(results);
  const places = locateRules(
    deadRules.map(({ rule }) => {
      const [role = "", tag = ""] = rule.split(".");
      return rules[role]?.[tag] ?? joint?.[tag]?.rule ?? {};
    }),
  );
  return deadRules.map(({ rule }, at) => ({ rule, source: places[at] ?? null }));
};

/**
 * Returns the results with a source location on each rule that never fires, and on no other rule.
 * The command `merge` needs these locations to report such rules, because it does not load the
 * model.
 */
export const withRuleSources = (
  results: readonly CheckResult[],
  deadRules: readonly SilentRule[],
): readonly CheckResult[] => {
  const sources = new Map(deadRules.map(({ rule, source }) => [rule, source]));
  const firing = new Set(
    results.flatMap(({ rules }) => rules.flatMap(({ rule, fired }) => (fired ? [rule] : []))),
  );

  // Lemmas and a simulation beside a search count no firings, so their results omit each rule that
  // another check fires.
  const rulesOf = ({ method, schedules, rules }: CheckResult) =>
    (method === "lemmas" || method === "simulation") && schedules === undefined
      ? rules.filter(({ rule }) => !firing.has(rule))
      : rules;

  return results.map((result) => ({
    ...result,
    rules: rulesOf(result).map(({ rule, fired, times, depth, declined, outcomes, firesLater }) => {
      const source = result.bug === null ? (sources.get(rule) ?? null) : null;
      // The flag `firesLater` marks a rule that never fired only because this check stopped at a
      // violation. When checks are split into shards, each shard sets the flag from its own checks.
      // Remove the flag if the rule did fire in another shard.
      const later = firesLater && !firing.has(rule) && { firesLater };
      const entry = {
        rule,
        fired,
        times,
        depth,
        declined,
        ...(outcomes && { outcomes }),
        ...later,
      };
      return source === null ? entry : { ...entry, source };
    }),
  }));
};

/**
 * Makes a model's results fail if it has dead rules, which fire in none of its checks. Each
 * scenario that held gets the verdict `vacuous`. If none held, all scenarios keep their verdicts
 * but get `ok: false`. The checks of deliberate bugs are unchanged.
 */
const markVacuous = (
  results: readonly CheckResult[],
  deadRules: readonly SilentRule[],
): readonly CheckResult[] => {
  if (deadRules.length === 0) return results;

  const scenarioResults = results.filter(({ bug }) => bug === null);
  const holding = scenarioResults.filter(({ verdict }) => verdict === "holds-within-bounds");
  const blamed = new Set(holding.length > 0 ? holding : scenarioResults);
  const difference = deadRulesText(deadRules.map(({ rule }) => rule).join(", "));
  return results.map((result) => {
    if (!blamed.has(result)) return result;
    const verdict = result.verdict === "holds-within-bounds" ? "vacuous" : result.verdict;
    return { ...result, verdict, ok: false, differences: [...result.differences, difference] };
  });
};
