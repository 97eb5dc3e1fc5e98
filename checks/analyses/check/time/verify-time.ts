/** The phase of `check` that verifies that a verdict does not depend on how the search passes time. */
import { ThresholdScan } from "../../../engine/reductions/digitization/constraints.ts";
import { probesOf } from "../../../engine/reductions/digitization/probes.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { retimed } from "../../../model/instance.ts";
import { MAX_UNITS } from "../../../model/instance/time.ts";
import { isLiveness } from "../../../model/kinds.ts";
import { assuming, claimsAbsence } from "../caveats.ts";
import { afterFallback, withTimeSpent } from "../second-search.ts";
import type { CheckTask, PartialReport } from "../task.ts";
import { fallbackOf, verifyDenseTime } from "./dense-time.ts";
import { passBeyondLimits, stoppingTimers, verifyTimerLimits } from "./timer-limits.ts";

export const verifyTime = async (first: PartialReport, task: CheckTask, tables: Tables) => {
  if (task.instance.time === null) return first;
  const finer =
    first.verdict === "violated" ? await withSkippedDeadlines(first, task, tables) : null;
  if (finer !== null) return finer;
  const timers = stoppingTimers(tables);
  const pass = timers.length === 0 ? null : await passBeyondLimits(first, task, timers);
  if (pass !== null) return pass;
  if (!claimsAbsence(first) && first.verdict !== "vacuous") return first;
  // A due timer holds up all nodes, also where the state after it is outside the bounds.
  const bounded = first.cut! > 0 && tables.time.dueLimits().size > 0 ? assuming(first, CUT) : first;
  if (timers.length === 0) return verifyDenseTime(bounded, task, tables);
  const { result, isSettled } = await verifyTimerLimits(bounded, task, timers);
  return isSettled ? result : verifyDenseTime(result, task, tables);
};

const CUT = "runs end where a due timer would exceed caps or within";

/**
 * A deadline between two multiples of the resolution is met late, which adds runs. So does, for
 * liveness, a skipped instant at which the goal is true or a fair action is enabled. A violation of
 * such a model is therefore sought again, in a unit that skips none of them. Returns the result in
 * that unit; null if the resolution skips nothing that matters.
 */
const withSkippedDeadlines = async (
  { seconds = 0, properties: reports = [] }: PartialReport,
  { instance, properties, options, recheck }: CheckTask,
  tables: Tables,
): Promise<PartialReport | null> => {
  const { resolution, longest } = instance.time!;
  const isFixed = instance.scenario.discrete ?? instance.timing.isLast ?? options.from;
  if (resolution <= 1 || isFixed !== undefined) return null;
  const scan = new ThresholdScan(resolution);
  const starved = properties.filter(
    ({ name, definition }) =>
      isLiveness(definition.kind) &&
      reports.some((one) => one.name === name && one.status === "violated"),
  );
  for (const probe of probesOf(tables, starved)) {
    if (scan.unit === 1) break;
    if (probe.isDeadline !== true && starved.length === 0) continue;
    // A deadline stays due, so the ends of a unit tell; a goal may be true only in between.
    scan.add(probe, starved.length > 0 && scan.hasCallsLeft);
  }
  const { unit, reader } = scan;
  if (unit === resolution || longest > MAX_UNITS * unit) return null;
  const { checkpoints: _, ...rest } = withTimeSpent(options, seconds);
  const finer = await recheck(retimed(instance, { resolution: unit }), rest);
  return afterFallback(fallbackOf(unit, reader), seconds, finer);
};
