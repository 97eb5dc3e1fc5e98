/**
 * Lifts the default cap on watch events where a model does not need it. A writer that never stops
 * can run ahead of a watcher forever, and only a cap ends that search. But a model with seven writes
 * is finite, and a cap of six would merely hide some of its runs.
 *
 * The capped search runs first, since the cap mostly prunes nothing. Only partial-order reduction,
 * which cannot work with a cap, starts without it. If the uncapped search cannot finish, the capped
 * result is reported, and names its cap.
 */
import { hasDefaultEventCap, withoutDefaultEventCap } from "../../../model/default-event-cap.ts";
import { observersOfRepetition } from "../options.ts";
import type { CheckPlan } from "../plan.ts";
import type { InstanceResult } from "../result.ts";
import { wantsPartialOrder } from "../search.ts";
import type { CheckContext } from "../task.ts";
import { EventsPileUp } from "./pile-up.ts";

type RunCheck = (plan: CheckPlan, context: CheckContext) => Promise<InstanceResult>;

/** An uncapped search may store this many states, or `GROWTH` times as many as the capped search. */
const MIN_STATES = 2 ** 18;
const GROWTH = 4;
/** The state limit of an uncapped search that runs first. It leaves time for the capped search. */
const TRIAL_STATES = 2 ** 10;

export const checkLiftingEventCap = async (
  plan: CheckPlan,
  context: CheckContext,
  run: RunCheck,
): Promise<InstanceResult> => {
  if (!hasDefaultEventCap(plan.instance) || plan.options.method === "lemmas")
    return run(plan, context);

  // Only the capped search writes and resumes checkpoints, so with checkpoints it always runs first.
  const startsUncapped = wantsPartialOrder(plan) && plan.observers.checkpoints === undefined;
  if (startsUncapped) {
    const trial = await tryUncapped(plan, TRIAL_STATES, context, run);
    if (trial !== null && (trial.verdict === "violated" || !isTooLarge(trial))) return trial;
  }

  const capped = await run(plan, context);
  const isViolated = capped.verdict === "violated";
  const mayGoOn = capped.stopped === null || (startsUncapped && isTooLarge(capped));
  const isSettled = isViolated && plan.options.goOn !== true;
  if (isSettled || !mayGoOn || !capped.cutBy?.includes("caps.events")) return capped;

  const maxStates = Math.max(MIN_STATES, GROWTH * capped.states);
  let uncapped = await tryUncapped(plan, maxStates, context, run);
  // With `goOn`, the abandoned search may have found a violation. Retry, and stop at the first.
  if (uncapped === null && plan.options.goOn === true && !isViolated) {
    const options = { ...plan.options, goOn: false };
    uncapped = await tryUncapped({ ...plan, options }, maxStates, context, run);
  }

  if (uncapped?.stopped === null || (uncapped?.verdict === "violated" && !isViolated))
    return uncapped;
  return { ...capped, seconds: context.deadline.elapsedSeconds };
};

const isTooLarge = ({ stopped }: InstanceResult): boolean =>
  stopped === "states" || stopped === "depth" || stopped === "memory";

/**
 * Runs the check without the default cap. Returns null if the events in flight grow without bound,
 * or if the search exceeds both that cap and `maxStates` states.
 */
const tryUncapped = async (
  capped: CheckPlan,
  maxStates: number,
  context: CheckContext,
  run: RunCheck,
): Promise<InstanceResult | null> => {
  const plan = {
    ...capped,
    instance: withoutDefaultEventCap(capped.instance),
    options: { ...capped.options, maxUncappedStates: maxStates },
    observers: observersOfRepetition(capped.observers),
  };
  const { hasGrowingEvents } = await import("./growing-events.ts");
  if (await hasGrowingEvents(plan, context)) return null;

  try {
    return { ...(await run(plan, context)), uncappedEvents: true };
  } catch (error) {
    if (error instanceof EventsPileUp) return null;
    throw error;
  }
};
