/**
 * The option `fastest`: adds symmetry, partial-order reduction or abstraction to a check wherever
 * they may shorten it. If such a speed-up does not work for the model, the check runs without it.
 * None of them adds an assumption to the verdict.
 */
import { unlessThrows, UsageError } from "../../base/errors.ts";
import { type Instance, instanceWithout } from "../../model/instance.ts";
import { expectSymmetric, generatorsOf } from "../../model/instance/permutations.ts";
import { validateScenario } from "../../model/validation/validate.ts";
import type { CheckReport } from "../../results/report.ts";
import { hasTooFewLoyal } from "../../semantics/adversary/coalitions.ts";
import { fasterThanDefault } from "./method.ts";
import type { CheckSettings } from "./options.ts";
import type { CheckPlan } from "./plan.ts";
import type { InstanceResult } from "./result.ts";
import { expectsViolation } from "./search.ts";

/** Adds to a plan every speed-up that may apply. Options that the user has set take precedence. */
export const planFastest = (plan: CheckPlan): CheckPlan => {
  // Only a search has global states and interleavings to reduce.
  if (plan.options.method === "lemmas" || plan.options.request !== undefined) return plan;

  const options = { ...fasterOptionsFor(plan), ...plan.options };
  const symmetric = withSymmetry(plan.instance);
  if (symmetric === null) return { ...plan, options };
  return { ...plan, options: { ...options, hasAddedSymmetry: true }, instance: symmetric };
};

/** Lists the speed-ups that a result was obtained with, for the report's field `fastest`. */
export const speedUpsUsed = (
  instance: Instance,
  { method, reduced, fallbacks = [] }: InstanceResult,
): NonNullable<CheckReport["fastest"]> => {
  const wasSearched = method === "search" && !hasTooFewLoyal(instance);
  const hasDroppedSymmetry = fallbacks.some(
    ({ reduction, property }) => reduction === "symmetric" && property === null,
  );
  const isSymmetric = instance.scenario.symmetric === true && wasSearched && !hasDroppedSymmetry;

  return [
    ...(isSymmetric ? (["symmetric"] as const) : []),
    ...(reduced === undefined ? [] : (["reduce"] as const)),
    ...(method === "abstraction" || method === "lemmas" || method === "simulation" ? [method] : []),
  ];
};

/**
 * Returns the options that may speed up a check without adding an assumption. That rules out the
 * method `composition`, which assumes that the rules follow the model's declared recursion.
 */
const fasterOptionsFor = ({ instance, observers }: CheckPlan): CheckSettings => {
  if (instance.inRounds)
    return fasterThanDefault(instance) === "abstraction" ? { method: "abstraction" } : {};
  return expectsViolation(instance) || observers.checkpoints !== undefined ? {} : { reduce: true };
};

/** Sets `symmetric: true` in an instance's scenario. Returns null if it is set, or cannot apply. */
const withSymmetry = (instance: Instance): Instance | null => {
  const { model, scenarioName } = instance;
  const written = model.scenarios[scenarioName]!;
  if (written.symmetric === true || generatorsOf(instance).length === 0) return null;

  const scenarios = {
    ...model.scenarios,
    [scenarioName]: { ...written, symmetric: true as const },
  };
  return unlessThrows(UsageError, () => {
    validateScenario({ ...model, scenarios }, scenarioName);
    expectSymmetric(instance);
    return instanceWithout({ ...instance, model: { ...model, scenarios } }, instance.without);
  });
};
