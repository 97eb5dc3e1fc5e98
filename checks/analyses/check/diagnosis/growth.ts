/**
 * Finds all that makes a search infinite. After each pump, it bounds that pump and looks again, so
 * that each cause in the report needs a bound of its own.
 */
import { distinctBy } from "../../../base/collections.ts";
import { isStore } from "../../../model/faults/store.ts";
import type { CheckReport } from "../../../results/report.ts";
import type { ErrorAhead, GrowingPart, Growth } from "../../../results/diagnosis-report.ts";
import { traceOf } from "../../../semantics/traces/counterexample.ts";
import {
  boundFailure,
  boundPump,
  type PumpBound,
  USUAL_ITERATIONS,
  variantAllowing,
} from "./bound-pump.ts";
import { findEndOfGrowth } from "./extrapolate.ts";
import { type FailingRun, type Pump, PumpFinder } from "./find-pump.ts";
import { GrowthMeter } from "./growth-meter.ts";
import { MIN_ITERATIONS } from "./quantities.ts";
import { type Increase, repeatsForever } from "./repeat-cycle.ts";
import type { Trials } from "./trials.ts";

/**
 * A repeatable cycle that makes the state grow (a *pump*), or else a run to an error of the model,
 * with the bound that would stop that cycle or run.
 */
export interface GrowthCause {
  readonly growth?: Growth;
  readonly errorAhead?: ErrorAhead;
  readonly bound: PumpBound | null;
}

const MAX_CAUSES = 6;
const MAX_ITERATIONS = 1_000;

/**
 * The steps of the interpreter that the search for one pump may take. A step costs as much as a
 * hundred states of a large search, so the number grows more slowly than the states.
 */
const stepsAfter = (states: number): number => Math.min(60_000, 300 + 20 * Math.sqrt(states));

/**
 * Yields the causes one by one, so that a caller keeps the first if the model fails later.
 * @param known bounds to apply from the start, so that the growth which they stop is not reported.
 */
export async function* growthCauses(
  trials: Trials,
  known: readonly PumpBound[],
): AsyncGenerator<GrowthCause> {
  const { report, options, pacer } = trials;
  const limits = {
    steps: stepsAfter(report.states),
    iterations: Math.min(MAX_ITERATIONS, MIN_ITERATIONS * Math.ceil(report.states / 10_000)),
    matters: ({ kind }: Increase) => kind !== "channel" || mayFillChannels(report),
    pacer,
  };

  const bounds = [...known];
  while (bounds.length < MAX_CAUSES) {
    const instance = trials.instanceWith(variantAllowing(bounds, USUAL_ITERATIONS));
    if (instance === null || instance.inRounds) return;
    const meter = new GrowthMeter(instance, options, report.normalisedVersions === true);
    const finder = new PumpFinder(meter, limits);
    const pump = await finder.find();
    const { failure } = finder;
    const cause = pump
      ? causeOfPump(meter, pump, report)
      : failure && causeOfFailure(meter, failure);
    if (cause === null) return;

    yield cause;
    if (cause.bound === null) return;
    bounds.push(cause.bound);
  }
}

const causeOfPump = (meter: GrowthMeter, pump: Pump, report: CheckReport): GrowthCause => {
  const grown = mainIncreases(pump.repetition.increases);
  const bound = boundPump(meter, pump, grown);
  return { growth: growthOf(meter, pump, grown, bound, report), bound };
};

const causeOfFailure = (meter: GrowthMeter, failure: FailingRun): GrowthCause => {
  const { rule, field, message } = failure.error;
  const errorAhead = { rule, field, message, steps: failure.run.actions.length };
  return { errorAhead, bound: boundFailure(meter, failure) };
};

const dropsDeadMessages = ({ reduced }: CheckReport): boolean =>
  reduced?.includes("deadMessages") === true;

/**
 * Whether messages may pile up in the search. The reduction `deadMessages` drops messages that the
 * interpreter keeps, so with that reduction, the search itself must have reported a pile.
 */
const mayFillChannels = (report: CheckReport): boolean =>
  !dropsDeadMessages(report) || (report.coverage?.pile ?? null) !== null;

/** Omits what grows only as a consequence: the members of a list, or the messages' fields. */
const mainIncreases = (increases: readonly Increase[]): readonly Increase[] => {
  const outermost = increases.filter(
    ({ name }) => !increases.some((other) => name.startsWith(`${other.name}[]`)),
  );
  const outsidePayloads = outermost.filter(({ kind }) => kind !== "payload");
  return distinctBy(outsidePayloads.length > 0 ? outsidePayloads : outermost, ({ name }) => name);
};

const growthOf = (
  meter: GrowthMeter,
  { prefix, cycle, repetition }: Pump,
  grown: readonly Increase[],
  bound: PumpBound | null,
  report: CheckReport,
): Growth => {
  const endsAfter = findEndOfGrowth(meter, cycle, repetition);
  const isCertain = !dropsDeadMessages(report) && repeatsForever(meter, cycle, repetition);
  const run = traceOf(meter.interpreter, { ...prefix, actions: [...prefix.actions, ...cycle] });

  const partOf = ({ kind, name, owner, from, amount, isVersion }: Increase): GrowingPart => {
    const part = { kind, name, from, to: amount };
    const isOfStore =
      owner !== null &&
      isStore(meter.instance.model, owner) &&
      [`${owner}.versions[]`, `${owner}.revision`].includes(name);
    if (isOfStore) return { ...part, kind: "version" };
    return isVersion === true ? { ...part, holdsVersion: true } : part;
  };
  return {
    evidence: endsAfter !== null ? "large" : isCertain ? "unbounded" : "likely",
    parts: grown.map(partOf),
    turns: repetition.iterations,
    endsAfter,
    run: { ...run, minimal: false },
    cycleStart: prefix.actions.length,
    boundedBy: bound?.field ?? null,
  };
};
