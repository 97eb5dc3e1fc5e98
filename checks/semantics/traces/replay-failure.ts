/** Replays the recorded run to an error of a model, and tests whether the error still happens. */
import type { Model } from "../../../models/language/protocol.ts";
import { combinations } from "../../base/combinatorics.ts";
import { InvalidModel } from "../../base/errors.ts";
import { withGivenFaults } from "../../model/faults/given-faults.ts";
import { type Instance, instanceOf } from "../../model/instance.ts";
import { parametersFromJson } from "../../model/instance/parameters.ts";
import { propertiesOf, readsHistory } from "../../model/properties/checked-property.ts";
import type { Counterexample } from "../../results/report.ts";
import type { Action } from "../actions.ts";
import { Interpreter } from "../interpreter/interpreter.ts";
import { RoundRun } from "../rounds/run.ts";
import { candidateActions, errorInState, failureOfPath, tryAction } from "./action-failure.ts";
import { messageOf, traceOf } from "./counterexample.ts";
import { type Failure, isOfProperty, type SoughtError } from "./failure.ts";
import type { Recorded, RecordedStep, Trace } from "./recorded.ts";
import { traitorMessagesIn } from "./replay-rounds.ts";
import { endOf, type TraceEnd } from "./replay.ts";
import { roundTraceOf } from "./round-counterexample.ts";
import { failureAfter } from "./round-failure.ts";
import { actionOfStep } from "./trace-actions.ts";
import { atStep, followFromAny, matchingOutcomes, nodeNamed, traitorsIn } from "./trace-parts.ts";

/** A replayed run. Its `error` is null if the run no longer fails. */
export type ReplayedFailure = Failure | { readonly error: null; readonly trace: Counterexample };

/**
 * Replays a run in which the function `rule` has failed. An edit that only changes or moves the
 * error must not pass for a repair. So any error of the last step counts as the same failure, and
 * if a property has failed, so does an error of any property in any state of the run.
 * @throws CannotHappen naming the step that is not enabled; UsageError if the trace has names or
 * values unknown to the model.
 */
export const replayFailure = (model: Model, trace: Trace, rule: string): ReplayedFailure => {
  const { scenario, bug = null, counterexample } = trace;
  const parameters = parametersFromJson(model, trace.parameters);
  const choice = { scenario, parameters, ...(bug !== null && { bug }) };
  const instance = instanceOf(withGivenFaults(model, trace), choice, counterexample);
  const properties = propertiesOf(instance, undefined, false);

  const sought: SoughtError = {
    rule,
    properties,
    matches: (error) => isOfProperty(rule) || !isOfProperty(error.rule),
  };
  if (instance.inRounds) return replayTurns(instance, counterexample, sought);

  const interpreter = new Interpreter(instance, readsHistory(instance, properties));
  const { steps } = counterexample;
  const last = steps.at(-1);
  if (last !== undefined) {
    const end = endOf(interpreter, { ...counterexample, steps: steps.slice(0, -1) });
    for (const action of atStep(steps.length, () => actionsOfStep(interpreter, end, last))) {
      const error = tryAction(interpreter, end.world, action);
      if (error instanceof InvalidModel)
        return failureOfPath(interpreter, { error, path: end, world: end.world, action });
    }
  }

  const ofState: SoughtError = {
    ...sought,
    matches: (error) => error.rule === rule || (isOfProperty(rule) && isOfProperty(error.rule)),
  };
  const errorAt = ({ world, previous }: TraceEnd) =>
    errorInState(interpreter, world, previous, ofState);
  const end = endOf(
    interpreter,
    counterexample,
    (at) => isOfProperty(rule) && errorAt(at) !== null,
  );
  const error = errorAt(end);
  return { error, trace: { ...traceOf(interpreter, end), minimal: false } };
};

/**
 * Returns the actions that a recorded step may stand for. A restart is recorded by its result, so
 * one that has failed may be any restart of its node.
 */
const actionsOfStep = (
  interpreter: Interpreter,
  { world }: TraceEnd,
  step: RecordedStep,
): readonly Action[] => {
  if (step.action !== "restart") return [actionOfStep(interpreter, world, step)];
  const { index } = nodeNamed(interpreter.instance, step.node);
  return candidateActions(interpreter, world, []).filter(
    ({ kind, node }) => kind === "restart" && node === index,
  );
};

const replayTurns = (
  instance: Instance,
  { steps, initial, sent = [], traitors: traitorIds = [] }: Recorded,
  sought: SoughtError,
): ReplayedFailure => {
  const traitors = traitorsIn(instance, traitorIds);
  const said = steps.flatMap((step, index) =>
    atStep(index + 1, () => traitorMessagesIn(instance, traitors, step)),
  );
  const strategies = [...combinations(matchingOutcomes(instance, initial))].map((outcomes) => ({
    traitors,
    outcomes,
    said,
    isInOrder: true as const,
    waitsUntil: steps.at(-1)?.round ?? 0,
  }));

  const turns = steps.length;
  return followFromAny(
    strategies,
    sent,
    (strategy) => {
      const run = new RoundRun(instance, strategy);
      return run.initialMessages.map((envelope) => messageOf(run, envelope));
    },
    (strategy): ReplayedFailure =>
      failureAfter(instance, { strategy, turns }, sought) ?? {
        error: null,
        trace: atStep(turns, () => roundTraceOf(new RoundRun(instance, strategy), turns)),
      },
  );
};
