/**
 * Lifts the default cap on watch events where a model does not need it. A writer that never stops
 * can run ahead of a watcher forever, and only a cap ends that search. But a model with seven writes
 * is finite, and a cap of six would merely hide some of its runs.
 *
 * The capped search runs first, since the cap mostly prunes nothing. Only partial-order reduction,
 * which works with no cap, starts without it. If the uncapped search cannot finish, the capped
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

export const checkLiftingEventCap = async (
  plan: CheckPlan,
  context: CheckContext,
  run: RunCheck,
): Promise<InstanceResult> => {
  if (!hasDefaultEventCap(plan.instance) || plan.options.method === "lemmas")
    return run(plan, context);

  // A checkpoint belongs to the capped search.
  if (wantsPartialOrder(plan) && plan.observers.checkpoints === undefined) {
    const uncapped = await tryUncapped(plan, MIN_STATES, context, run);
    return uncapped === null || uncapped.stopped === "states" ? run(plan, context) : uncapped;
  }

  const capped = await run(plan, context);
  const isSettled = capped.verdict === "violated" && plan.options.goOn !== true;
  if (isSettled || capped.stopped !== null || !capped.cutBy?.includes("caps.events")) return capped;

  const maxStates = Math.max(MIN_STATES, GROWTH * capped.states);
  const uncapped = await tryUncapped(plan, maxStates, context, run);
  return uncapped === null || uncapped.verdict === "budget-exceeded"
    ? { ...capped, seconds: context.deadline.elapsedSeconds }
    : uncapped;
};

/** Returns null if events grow without bound, or exceed the cap in a search of over `maxStates`. */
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
