/** Looks for a repeatable cycle of steps that leaves more watch events in flight with each turn. */
import { host } from "../../../base/host/host.ts";
import { Pacer } from "../../../base/pacer.ts";
import { picked } from "../../../base/values.ts";
import { eventTagsOf } from "../../../model/faults/store.ts";
import { PumpFinder } from "../diagnosis/find-pump.ts";
import { GrowthProbe } from "../diagnosis/probe.ts";
import { MIN_TURNS } from "../diagnosis/quantities.ts";
import type { CheckPlan } from "../plan.ts";
import type { CheckContext } from "../task.ts";
import { outrunsWatchers } from "./slow-watchers.ts";

/** The maximum number of interpreter steps in the search for a cycle that adds events. */
const PROBED_STEPS = 2_000;

export const hasGrowingEvents = async ({ instance, options }: CheckPlan, context: CheckContext) => {
  if (outrunsWatchers(new GrowthProbe(instance, options, true))) return true;

  const tags = eventTagsOf(instance.model);
  const finder = new PumpFinder(new GrowthProbe(instance, options, true), {
    steps: PROBED_STEPS,
    turns: MIN_TURNS,
    matters: ({ kind, name }) => kind === "channel" && tags.includes(name),
    pacer: new Pacer(host, {
      timeout: context.deadline.remainingSeconds,
      ...picked(context, "signal"),
    }),
  });
  return (await finder.find())?.repetition.hasEnded === false;
};
