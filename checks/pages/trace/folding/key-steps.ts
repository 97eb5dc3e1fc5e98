/** Finds the steps and the messages that explain the outcome of a trace. */
import { isCompound, isRecord } from "../../../base/values.ts";
import { sameJson } from "../../../model/schema/to-json.ts";
import type { TraceView } from "../../../reports/trace/page-data.ts";
import { isFaultAction } from "../../../results/faults.ts";
import { isExcerptStep, isWorldStep } from "../../../results/narrowing.ts";
import type { Json, Step } from "../../../results/trace.ts";
import type { Flight } from "../../../semantics/explanation/in-flight.ts";
import { statesAlong } from "../../../semantics/explanation/step-effects.ts";

export const isFault = ({ action, storeFault, unsent }: Step): boolean =>
  isFaultAction(action) || storeFault !== undefined || unsent !== null;

export const hasLie = ({ lie, reads }: Step): boolean => lie || reads.some((read) => read.lie);

/** Whether a trace was recorded from real code, in the simulator or in logs. */
export const isRecorded = ({ trace }: TraceView): boolean =>
  trace.steps.some((step) => isWorldStep(step) || isExcerptStep(step));

/** A history that changes more often, such as a list of all calls, singles out no step. */
const MAX_RECORDED = 5;

/** Returns the steps that the property remembers, such as each election or each chosen value. */
export const recordedStepsOf = ({ trace }: TraceView): ReadonlySet<number> => {
  const { recorded = [] } = trace.why ?? {};
  return new Set(recorded.length > MAX_RECORDED ? [] : recorded);
};

/**
 * Returns the faulty step and those whose votes it counts, the faults, the lies, the steps that last
 * changed a field which the property reads, and the last step.
 */
export const keyStepsOf = (view: TraceView): ReadonlySet<number> => {
  const { steps, why } = view.trace;
  const faulty = view.faultyStep ? [view.faultyStep.step] : [];
  const voters = faulty.flatMap((number) => view.steps[number - 1]?.quorum?.voters ?? []);
  return new Set([
    ...faulty,
    ...steps.flatMap((step, index) => (isFault(step) || hasLie(step) ? [index + 1] : [])),
    ...[...voters, ...(why?.fields ?? [])].flatMap(({ since }) => since ?? []),
    steps.length,
  ]);
};

/**
 * Returns the steps that the faulty step builds on: the one that has sent its message, those that have
 * stored the values which it overwrites, and those that have stored the records and lists which the
 * nodes hold at that moment, such as a certificate or a log. Sets and maps are left out, since they
 * mostly collect votes.
 */
export const groundworkOf = (view: TraceView): ReadonlySet<number> => {
  const { trace, faultyStep, flights } = view;
  if (faultyStep === undefined) return new Set();

  const states = statesAlong(trace);
  const writerOf = (node: string, field: string, value: Json): number =>
    1 +
    states
      .slice(0, faultyStep.step)
      .findLastIndex((earlier) => !sameJson(Object(earlier[node])[field] ?? null, value));
  const isOverwritten = (node: string, field: string, value: Json): boolean =>
    !isCompound(value) && Object(states[faultyStep.step]![node])[field] !== value;
  const writers = Object.entries(states[faultyStep.step - 1]!).flatMap(([node, state]) =>
    Object.entries(isRecord(state) ? state : {})
      .filter(
        ([field, value]) =>
          isRecord(value) ||
          trace.arrays?.[node]?.[field] === "list" ||
          isOverwritten(node, field, value),
      )
      .map(([field, value]) => writerOf(node, field, value)),
  );
  const senders = flights.flatMap(({ ended, sent }) => (ended === faultyStep.step && sent) || []);
  return new Set([...writers, ...senders].filter((step) => step > 0));
};

/**
 * Returns the messages of a model that arrive late. While such a message is in flight, time passes,
 * its sender or receiver has a timeout or a fault, or a later message overtakes it. The replies that
 * make up a quorum do not overtake one another.
 */
export const delayedFlightsOf = (view: TraceView): ReadonlySet<Flight> => {
  const { steps } = view.trace;
  if (isRecorded(view) || steps[0]?.round !== null) return new Set();

  const delivered = view.flights.filter(({ fate }) => fate === "delivered");
  const arrivals = Map.groupBy(delivered, ({ ended }) => ended);
  const isDelayed = ({ from, to, tag, sent, ended }: Flight): boolean => {
    if (sent === null || ended === null) return false;
    const overtakes = (other: Flight): boolean =>
      other.to === to && (other.sent ?? 0) > sent && (other.tag !== tag || other.from === from);
    const disturbs = (step: Step): boolean =>
      (step.node === from || step.node === to) && (step.action === "timer" || isFault(step));
    return steps
      .slice(sent, ended - 1)
      .some(
        (step, index) =>
          step.duration !== undefined ||
          disturbs(step) ||
          arrivals.get(sent + index + 1)?.some(overtakes),
      );
  };
  return new Set(delivered.filter(isDelayed));
};
