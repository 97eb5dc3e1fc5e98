/**
 * The option `fastest`: adds to a check every sound means that may shorten it. Each one steps aside
 * as usual where it is unsound or does not pay, and none adds an assumption.
 */
import { unlessThrows, UsageError } from "../../base/errors.ts";
import { isSymmetryAssumed } from "../../engine/reductions/assumptions.ts";
import { type Instance, instanceWithout } from "../../model/instance.ts";
import { expectSymmetric, generatorsOf } from "../../model/instance/permutations.ts";
import { validateScenario } from "../../model/validation/validate.ts";
import { fasterThanDefault } from "./plan.ts";
import { expectsViolation } from "./search.ts";
import { afterFallback, withTimeSpent } from "./second-search.ts";
import type { CheckQuestion, PartialReport } from "./task.ts";

/** @param run checks a question, and restarts without any reduction that proves unsound. */
export const checkFastest = async (
  question: CheckQuestion,
  run: (question: CheckQuestion) => Promise<PartialReport>,
): Promise<PartialReport> => {
  const options = { ...meansFor(question), ...question.options };
  const symmetric = withSymmetry(question.instance);
  let result = await run({ ...question, options, instance: symmetric ?? question.instance });
  if (symmetric !== null && result.assumptions?.some(isSymmetryAssumed) === true) {
    const { seconds = 0 } = result;
    const instance = instanceWithout(symmetric, [...symmetric.without, "symmetric"]);
    const plain = await run({ ...question, instance, options: withTimeSpent(options, seconds) });
    const reason = "it could be verified only in part";
    result = afterFallback({ reduction: "symmetric", property: null, reason }, seconds, plain);
  }
  const isSymmetric =
    (symmetric ?? question.instance).scenario.symmetric === true &&
    result.method === "search" &&
    !result.fallbacks?.some((one) => one.reduction === "symmetric" && one.property === null);
  const fastest = [
    ...(isSymmetric ? (["symmetric"] as const) : []),
    ...(result.reduced === undefined ? [] : (["reduce"] as const)),
    ...(result.method === "abstraction" ? (["abstraction"] as const) : []),
  ];
  return { ...result, fastest };
};

/** Composition is not among them: it assumes that the rules follow the declared recursion. */
const meansFor = ({ instance, options }: CheckQuestion) => {
  if (instance.inRounds)
    return fasterThanDefault(instance) === "abstraction" ? { method: "abstraction" as const } : {};
  return expectsViolation(instance) || options.checkpoints !== undefined ? {} : { reduce: true };
};

/** The instance with `symmetric: true`; null if it has that already, or would be refused. */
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
