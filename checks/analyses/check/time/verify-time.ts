/**
 * Verifies that the verdict of a timed model does not depend on two simplifications of the search:
 * time passes in multiples of a unit (the scenario's `resolution`), and time stops when a timer is
 * due but has used up its limit. Either can cause a false violation, or hide a real one.
 */
import { ThresholdScan } from "../../../engine/reductions/digitization/constraints.ts";
import { probesOf } from "../../../engine/reductions/digitization/probes.ts";
import type { Search } from "../../../engine/search/search.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { withTimeOverrides } from "../../../model/instance.ts";
import { MAX_UNITS } from "../../../model/instance/time.ts";
import { isLiveness } from "../../../model/kinds.ts";
import { assume } from "../../../results/assumptions.ts";
import { assuming, claimsAbsence, confirming } from "../caveats.ts";
import { withEarlierFallback } from "../fallback.ts";
import { observersOfRepetition } from "../options.ts";
import type { InstanceResult } from "../result.ts";
import type { CheckTask } from "../task.ts";
import { withoutExercisedBy } from "../unexercised/unexercised.ts";
import { resolutionFallback, verifyDenseTime } from "./dense-time.ts";
import { findPassBeyondLimits, stoppingTimers, verifyTimerLimits } from "./timer-limits.ts";

/**
 * The search of a timed model advances time in fixed steps, and limits how often timers fire. This
 * verifies that neither simplification has changed the search's result, `first`. Returns `first`
 * with an assumption for whatever stays unverified, or the result of a more exact search.
 * @param tables the memos of the search that has produced `first`.
 * @param search that search; absent if simulation has found a violation.
 */
export const verifyTime = async (
  first: InstanceResult,
  task: CheckTask,
  tables: Tables,
  search?: Search,
): Promise<InstanceResult> => {
  if (task.instance.time === null) return first;

  const furtherResults: InstanceResult[] = [];
  const checkVariant: CheckTask["checkVariant"] = async (variant) => {
    const result = await task.checkVariant(variant);
    furtherResults.push(result);
    return result;
  };

  const verified = await verifySimplifications(first, { ...task, checkVariant }, tables, search);
  return withoutExercisedBy(verified, furtherResults);
};

const verifySimplifications = async (
  first: InstanceResult,
  task: CheckTask,
  tables: Tables,
  search?: Search,
): Promise<InstanceResult> => {
  // The search itself may have caused the violation, by advancing time in too large steps or by
  // limiting how often a timer fires. Test the step size first.
  const finer = first.verdict === "violated" ? await recheckInFinerUnit(first, task, tables) : null;
  if (finer !== null) return finer;

  const timers = stoppingTimers(tables);
  const pass = timers.length === 0 ? null : await findPassBeyondLimits(first, task, timers);
  if (pass !== null) return pass;

  if (!claimsAbsence(first) && first.verdict !== "vacuous")
    return confirming(first, "timeUnit", "timerLimits");

  // Time cannot pass while a timer is due. If firing that timer would exceed the scenario's `caps`
  // or `within`, the search never sees what happens later, and the verdict must say so.
  const mayEndAtBounds = first.cut > 0 && tables.time.dueLimits().size > 0;
  const bounded = mayEndAtBounds ? assuming(first, assume("bounds-end-runs")) : first;
  if (timers.length === 0)
    return verifyDenseTime(confirming(bounded, "timerLimits"), task, tables, search);

  const { result, isConclusive } = await verifyTimerLimits(bounded, task, timers);
  return isConclusive
    ? confirming(result, "timeUnit")
    : verifyDenseTime(result, task, tables, search);
};

/**
 * Repeats a check with smaller time steps if the step size may have caused its violation; otherwise
 * returns null. For example, with steps of 10, a timer that is due at 15 fires only at 20. A
 * liveness property can also fail falsely, if a step jumps over the instant at which its goal is
 * true or a fair action is enabled.
 */
const recheckInFinerUnit = async (
  first: InstanceResult,
  { instance, properties, options, observers, checkVariant }: CheckTask,
  tables: Tables,
): Promise<InstanceResult | null> => {
  const { resolution, longest } = instance.time!;
  const isUnitFixed =
    (instance.scenario.discrete ?? instance.timing.isLast ?? options.from) !== undefined;
  if (resolution <= 1 || isUnitFixed) return null;

  const violatedLiveness = properties.filter(
    ({ name, definition }) =>
      isLiveness(definition.kind) &&
      first.properties.some((report) => report.name === name && report.status === "violated"),
  );
  const scan = new ThresholdScan(resolution);
  for (const probe of probesOf(tables, violatedLiveness)) {
    if (scan.unit === 1) break;
    if (probe.isDeadline !== true && violatedLiveness.length === 0) continue;
    // `probe` calls one function of the model that reads a countdown. Test whether its result
    // changes in the middle of a time step, where the search would miss the change. For a deadline,
    // comparing both ends of the step is enough, since it stays expired. A liveness goal may be
    // true only in the middle, so after a liveness violation every instant is tested.
    scan.add(probe, violatedLiveness.length > 0 && scan.hasCallsLeft());
  }

  const { unit, reader } = scan;
  if (unit === resolution || longest > MAX_UNITS * unit) return null;

  const finer = await checkVariant({
    instance: withTimeOverrides(instance, { resolution: unit }),
    options,
    observers: observersOfRepetition(observers),
  });
  return withEarlierFallback(finer, resolutionFallback(unit, reader));
};
