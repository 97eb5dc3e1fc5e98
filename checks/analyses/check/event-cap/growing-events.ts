/** Looks for a repeatable cycle of steps that leaves more watch events in flight with each iteration. */
import { host } from "../../../base/host/host.ts";
import { Pacer } from "../../../base/pacer.ts";
import { picked } from "../../../base/values.ts";
import { eventTagsOf } from "../../../model/faults/store.ts";
import { PumpFinder } from "../diagnosis/find-pump.ts";
import { GrowthMeter } from "../diagnosis/growth-meter.ts";
import { MIN_ITERATIONS } from "../diagnosis/quantities.ts";
import type { CheckPlan } from "../plan.ts";
import type { CheckContext } from "../task.ts";
import { outrunsWatchers } from "./slow-watchers.ts";

/** The maximum number of interpreter steps in the search for a cycle that adds events. */
const MEASURED_STEPS = 2_000;

export const hasGrowingEvents = async ({ instance, options }: CheckPlan, context: CheckContext) => {
  if (outrunsWatchers(new GrowthMeter(instance, options, true))) return true;

  const tags = eventTagsOf(instance.model);
  const finder = new PumpFinder(new GrowthMeter(instance, options, true), {
    steps: MEASURED_STEPS,
    iterations: MIN_ITERATIONS,
    matters: ({ kind, name }) => kind === "channel" && tags.includes(name),
    pacer: new Pacer(host, {
      timeout: context.deadline.remainingSeconds,
      ...picked(context, "signal"),
    }),
  });
  return (await finder.find())?.repetition.hasEnded === false;
};
