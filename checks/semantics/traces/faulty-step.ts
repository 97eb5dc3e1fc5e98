/**
 * Finds the *faulty step* of a counterexample: the first one whose correction removes the violation.
 * A bug may act earlier without harm, as when it forgets a promise that a later one replaces. If no
 * single correction suffices, the faulty step is the first that differs from the correct rules.
 */
import { equal } from "../../../models/language/protocol.ts";
import { unlessThrows, UsageError } from "../../base/errors.ts";
import { isPastDeadline } from "../../base/replay-deadline.ts";
import { isRecord, orNull } from "../../base/values.ts";
import type { Instance } from "../../model/instance.ts";
import { propertiesOf } from "../../model/properties/checked-property.ts";
import type { FaultyStep } from "../../results/faulty-step-report.ts";
import type { Counterexample, Json, Sent, Step } from "../../results/report.ts";
import { Interpreter } from "../interpreter/interpreter.ts";
import { correctorOf, type Counterparts, type StepResult } from "./corrected-run.ts";
import { traceOf } from "./counterexample.ts";
import { endOf, type TraceEnd } from "./replay.ts";
import { withRecordedRun } from "./replay-rounds.ts";
import { recordTrace } from "./round-counterexample.ts";

/**
 * Returns null if the correct rules can take the whole run, as when a bug only declines an event.
 * @param faulty the instance of the trace.
 * @param correct the instance of the trace's scenario with the correct rules.
 */
export const faultyStepOf = (
  faulty: Instance,
  correct: Instance,
  trace: Counterexample,
): FaultyStep | null => {
  const first = firstDifferenceOf(correct, trace);
  const idsOf = ({ nodes }: Instance) => nodes.map(({ id }) => id);
  if (first === null || trace.why === null || !equal(idsOf(faulty), idsOf(correct))) return first;

  // Rules with other parameters may be unable to continue from each other's states.
  const { property: name } = trace.why;
  const decisive = orNull(() => {
    const property = propertiesOf(faulty, [name], false).find(
      (candidate) => candidate.name === name,
    )!;
    return decisiveStepOf({ faulty, correct, property }, trace, first);
  });
  return decisive ?? first;
};

/** Returns null if no single correction removes the violation, or none is found before the deadline. */
const decisiveStepOf = (
  counterparts: Counterparts,
  trace: Counterexample,
  first: FaultyStep,
): FaultyStep | null => {
  const correctionOf = correctorOf(counterparts, trace);
  if (!correctionOf(first.step - 1).stillViolates()) return first;

  for (let at = first.step; at < trace.steps.length && !isPastDeadline(); at++) {
    const { effect, stillViolates } = correctionOf(at);
    const difference = differenceAt(trace, at, effect);
    if (difference !== null && !stillViolates()) return difference;
  }
  return null;
};

/** Replays a run with the correct rules. Up to the step that is returned, both runs are equal. */
const firstDifferenceOf = (correct: Instance, trace: Counterexample): FaultyStep | null => {
  const replayed = (correct.inRounds ? correctTurnsOf : correctStepsOf)(correct, trace);
  if (replayed === null) return null;

  for (const at of trace.steps.keys()) {
    const difference = differenceAt(trace, at, replayed[at]);
    if (difference !== null) return difference;
  }
  return null;
};

/** @param expected undefined if the correct rules do not allow the step. */
const differenceAt = (
  { steps }: Counterexample,
  at: number,
  expected: StepResult | undefined,
): FaultyStep | null => {
  const actual = steps[at]!;
  const place = { step: at + 1, node: actual.node, rule: actual.rule, source: actual.source };
  if (expected === undefined)
    return { ...place, isDeclined: true, fields: [], missing: [], surplus: [] };

  const fields = fieldDifferencesOf(actual, expected);
  const missing = without(expected.sends, actual.sends);
  const surplus = without(actual.sends, expected.sends);
  if (fields.length + missing.length + surplus.length === 0) return null;
  return { ...place, isDeclined: false, fields, missing, surplus };
};

/** Replays as many of a trace's steps as are possible; null if the trace cannot even begin. */
const correctStepsOf = (instance: Instance, trace: Counterexample): readonly Step[] | null => {
  const interpreter = new Interpreter(instance, false);
  let longest: TraceEnd | null = null;
  const note = (end: TraceEnd): boolean => {
    if (longest === null || end.actions.length > longest.actions.length) longest = end;
    return false;
  };
  unlessThrows(UsageError, () => note(endOf(interpreter, trace, note)));
  return longest === null ? null : traceOf(interpreter, longest).steps;
};

const correctTurnsOf = (instance: Instance, trace: Counterexample): readonly Step[] | null =>
  unlessThrows(UsageError, () =>
    withRecordedRun(instance, trace, (run) => {
      const recorded = recordTrace(run);
      // After the first difference, a traitor may lack a signature that it has used in the trace.
      orNull(() => run.run(trace.steps.length));
      return recorded().steps;
    }),
  );

const fieldDifferencesOf = (actual: StepResult, expected: StepResult): FaultyStep["fields"] => {
  const statesOf = ({ node, state, partners }: StepResult) =>
    node === null ? partners : [{ node, state }, ...partners];
  const fieldsOf = (state: Json | undefined) =>
    (isRecord(state) ? state : {}) as Record<string, Json>;

  return statesOf(expected).flatMap(({ node, state }) => {
    const other = statesOf(actual).find((candidate) => candidate.node === node);
    const [correct, wrong] = [fieldsOf(state), fieldsOf(other?.state ?? state)];
    return Object.entries(correct)
      .filter(([name, value]) => !equal(value, wrong[name]))
      .map(([name, value]) => ({ node, name, correct: value, actual: wrong[name] ?? null }));
  });
};

/** Removes one copy of a message for each in `others`. */
const without = (sends: readonly Sent[], others: readonly Sent[]): readonly Sent[] =>
  others.reduce((left, other) => {
    const at = left.findIndex((sent) => equal(sent, other));
    return at < 0 ? left : left.toSpliced(at, 1);
  }, sends);
