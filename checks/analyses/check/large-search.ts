/**
 * Lets a large plain check help itself. Once its search has stored about two million states and is
 * still widening, a short trial shows whether the reductions of `fastest` apply and pay. If they do,
 * the check starts again with them; otherwise the search goes on where it was. Smaller checks keep
 * their counts and their shortest traces. Only counts decide, so the switch is the same on every
 * machine.
 */
import { InvalidModel } from "../../base/errors.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { planFastest, speedUpsUsed } from "./fastest.ts";
import { type InternalCheckOptions, needsGlobalStates } from "./options.ts";
import { pinnedResultOf } from "./pinned-result.ts";
import type { CheckPlan } from "./plan.ts";
import type { InstanceResult } from "./result.ts";
import { type CheckContext, limitedTo } from "./task.ts";

/** Below a million states, the reductions save at most a third of the time, and may cost more. */
const LARGE_STATES = 2_000_000;
/** Enough for partial-order reduction to end its own trials (`partial-order/payoff.ts`). */
const TRIAL_STATES = 2 ** 16;

class ReductionsPay extends Error {
  override readonly name = "ReductionsPay";
}

/** Whether the user has left the method to the checker, and relies on no count of the search. */
export const mayReduceIfLarge = (
  options: InternalCheckOptions,
  { instance }: CheckPlan,
): boolean => {
  const { method, reduce, request, maxDepth, onSearched, implicitMethods } = options;
  return (
    (method ?? reduce ?? request ?? maxDepth ?? onSearched ?? implicitMethods) === undefined &&
    !needsGlobalStates(options) &&
    pinnedResultOf(instance.model, instance.scenarioName, options) !== "counts"
  );
};

/**
 * Runs a check, and returns its result with the plan that has led to it.
 * @param context serves the trial, and so has no listeners.
 */
export const checkReducingIfLarge = async (
  plain: CheckPlan,
  context: CheckContext,
  run: (plan: CheckPlan) => Promise<InstanceResult>,
): Promise<{ readonly plan: CheckPlan; readonly result: InstanceResult }> => {
  const reduced = () => planFastest({ ...plain, options: { ...plain.options, fastest: true } });
  const largeStates = plain.options.tuning?.largeStates ?? LARGE_STATES;
  let reducedAfter: number | undefined;

  const onDoubling = async (search: CheckingSearch): Promise<void> => {
    if (reducedAfter !== undefined || search.states < largeStates || !isWidening(search)) return;
    if (search.monitor.hasSeenEnough) return;
    reducedAfter = search.states;
    if (await passesTrial(reduced(), context)) throw new ReductionsPay();
  };

  try {
    const result = await run({ ...plain, observers: { ...plain.observers, onDoubling } });
    return { plan: plain, result };
  } catch (error) {
    if (!(error instanceof ReductionsPay)) throw error;
  }
  const plan = reduced();
  const result = await run(plan);
  return {
    plan,
    result: { ...result, reducedAfter: reducedAfter!, seconds: context.deadline.elapsedSeconds },
  };
};

/** A search whose levels are shrinking has most of its work behind it, and is left to finish. */
const isWidening = ({ found: { levels, levelEnd } }: CheckingSearch): boolean => {
  const [before = 0, start = 0] = levels.slice(-2);
  return levelEnd - start >= start - before;
};

/** Each reduction gives itself up if it is unsound or too costly, so one that is left pays. */
const passesTrial = async (plan: CheckPlan, context: CheckContext): Promise<boolean> => {
  try {
    const result = await context.checkVariant({
      instance: plan.instance,
      options: { ...plan.options, verdictOnly: true, anyLies: true },
      observers: {},
      limits: limitedTo(context, TRIAL_STATES),
    });
    const isInterrupted = result.stopped !== null && result.stopped !== "states";
    return !isInterrupted && speedUpsUsed(plan.instance, result).length > 0;
  } catch (error) {
    // The plain search reports an error of the model if it reaches it.
    if (error instanceof InvalidModel) return false;
    throw error;
  }
};
