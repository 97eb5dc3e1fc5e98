/** Finds the limits that may prevent an overflow: a counter or a list that outgrows its schema. */
import { attempt, SchemaOverflow } from "../../../base/errors.ts";
import type { Counterexample } from "../../../results/report.ts";
import { eventOf } from "../../../semantics/traces/counterexample.ts";
import { endOf } from "../../../semantics/traces/replay.ts";
import { limitOf, type PumpBound } from "./bound-pump.ts";
import { isLimitable } from "./find-pump.ts";
import { GrowthMeter } from "./growth-meter.ts";
import type { Trials } from "./trials.ts";
import { UNCHANGED } from "./variant.ts";

/**
 * Returns a limit for the most frequent timers, requests and joint steps in the run to an error.
 * Returns none unless the error is an overflow, since a limit would only hide another error.
 */
export const limitsAgainstOverflow = (
  trials: Trials,
  trace: Counterexample,
): readonly PumpBound[] => {
  const instance = trials.instanceWith(UNCHANGED);
  if (instance === null || instance.inRounds || trace.steps.at(-1)?.fails !== true) return [];

  const { interpreter } = new GrowthMeter(instance, trials.options, false);
  const { world, actions } = endOf(interpreter, { ...trace, steps: trace.steps.slice(0, -1) });
  const error = attempt(() => {
    for (const action of interpreter.enabled.all(world)) interpreter.take(world, action);
  });
  if (!(error instanceof SchemaOverflow) || error.rule !== trials.report.problem?.rule) return [];

  const events = actions
    .filter(isLimitable)
    .flatMap((action) => eventOf(interpreter, action) ?? []);
  const groups = [...Map.groupBy(events, ({ tag }) => tag)];
  const most = Math.max(...groups.map(([, { length }]) => length));
  return groups.filter(([, { length }]) => length === most).map(([tag]) => limitOf(tag, most));
};
