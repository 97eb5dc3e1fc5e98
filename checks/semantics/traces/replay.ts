/** Replays a recorded trace, step by step, against the current version of its model. */
import type { Model } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { allowedStarts } from "../../model/initial.ts";
import { instanceOf } from "../../model/instance.ts";
import { parametersFromJson } from "../../model/instance/parameters.ts";
import {
  propertyScope,
  propertiesOf,
  readsHistory,
  type CheckedProperty,
} from "../../model/properties/checked-property.ts";
import { settles } from "../../model/properties/evaluate.ts";
import type { Counterexample } from "../../results/report.ts";
import { Interpreter } from "../interpreter/interpreter.ts";
import type { GlobalState } from "../interpreter/world.ts";
import { actionReplayer, sentIn, traceOf, type PlainPath } from "./counterexample.ts";
import { endingOf, livenessTrace, TOO_MANY_FOLLOW } from "./lasso-check.ts";
import type { Recorded, RecordedStep, Trace } from "./recorded.ts";
import { followRounds } from "./replay-rounds.ts";
import { counterexampleOf, type Replayer } from "./replayer.ts";
import { strategyReplayer } from "./round-counterexample.ts";
import { actionOfStep } from "./trace-actions.ts";
import {
  atStep,
  matchingFirst,
  matchingOutcomes,
  traitorsIn,
  type ReplayedRun,
} from "./trace-parts.ts";

/** The search that would confirm an unreachable goal did not end. */
export class GaveUp extends UsageError {}

interface ReplayOutcome {
  readonly outcome: "violates" | "holds";
  readonly property: string;
  readonly length: number;
  /** Builds the full trace of the replay, with the states and messages of the current model. */
  readonly show: () => Counterexample;
}

/**
 * Replays a trace until its property is violated, or to its end.
 * @throws CannotHappen naming the step that is not enabled; UsageError if the trace has names or
 * values unknown to the model.
 */
export const replayTrace = (model: Model, trace: Trace): ReplayOutcome => {
  const { scenario, bug = null, property, properties, counterexample } = trace;
  const parameters = parametersFromJson(model, trace.parameters);
  const choice = { scenario, parameters, ...(bug !== null && { bug }) };
  const instance = instanceOf(model, choice, counterexample);
  const checked = properties?.map(({ name }) => name) ?? Object.keys(model.properties);
  const checkedProperties = propertiesOf(
    instance,
    [...checked, ...(property ? [property] : [])],
    false,
  );
  const claim = checkedProperties.find(({ name }) => name === property);
  if (claim === undefined) throw new UsageError("the trace names no property that it violates");
  const ended = <T>(
    replayer: Replayer<T>,
    { run, length, isViolated }: ReplayedRun<T>,
  ): ReplayOutcome => ({
    outcome: isViolated ? "violates" : "holds",
    property: claim.name,
    length,
    show: () =>
      isViolated
        ? counterexampleOf(replayer, run, {
            property: claim,
            properties: checkedProperties,
            minimal: false,
          })
        : replayer.traceOf(run),
  });
  if (instance.inRounds)
    return ended(strategyReplayer(instance), followRounds(instance, claim, counterexample));
  const interpreter = new Interpreter(instance, readsHistory(instance, checkedProperties));
  if (propertyScope(claim) === "run")
    return replayLiveness(
      interpreter,
      { property: claim, properties: checkedProperties },
      counterexample,
    );
  return ended(actionReplayer(interpreter), followActions(interpreter, claim, counterexample));
};

/**
 * Replays a liveness counterexample (a lasso, or a path to an unreachable goal). It can be checked
 * only after the last step.
 */
const replayLiveness = (
  interpreter: Interpreter,
  selection: {
    readonly property: CheckedProperty;
    readonly properties: readonly CheckedProperty[];
  },
  recorded: Recorded,
): ReplayOutcome => {
  const run = endOf(interpreter, recorded);
  const { length } = run.actions;
  const { name } = selection.property;
  const ending = endingOf(interpreter, selection.property, run, recorded.loop ?? length);
  if (ending === undefined) throw new GaveUp(`${name}: ${TOO_MANY_FOLLOW}`);
  if (ending === null)
    return { outcome: "holds", property: name, length, show: () => traceOf(interpreter, run) };
  const show = (): Counterexample => livenessTrace(interpreter, run, selection, ending);
  return { outcome: "violates", property: name, length, show };
};

const followActions = (
  interpreter: Interpreter,
  property: CheckedProperty,
  recorded: Recorded,
): ReplayedRun<PlainPath> => {
  // A changed model may violate the property earlier, and not allow the remaining steps.
  const isSettled = ({ world, previous }: Pick<TraceEnd, "world" | "previous">): boolean =>
    settles(
      interpreter.snapshot(world),
      property,
      previous === null ? undefined : interpreter.snapshot(previous),
    );
  const end = endOf(interpreter, recorded, isSettled);
  return { run: end, length: end.actions.length, isViolated: isSettled(end) };
};

/** The final global state of a replayed trace, and the path to it. */
export interface TraceEnd extends PlainPath {
  readonly world: GlobalState;
  /** The global state before the last step; null for an empty trace. */
  readonly previous: GlobalState | null;
}

/**
 * Executes the recorded steps. Several initial global states may match the recorded node states but
 * differ in their messages. Those with the recorded messages are tried first, and the first in
 * which all steps are enabled is used.
 * @param isOver called before each step; returning true skips the remaining steps.
 * @throws UsageError naming the step that is not enabled.
 */
export const endOf = (
  interpreter: Interpreter,
  { traitors: named = [], initial, sent = [], steps }: Recorded,
  isOver: (end: TraceEnd) => boolean = () => false,
): TraceEnd => {
  let refusal: Error | null = null;
  const { instance } = interpreter;
  const traitors = traitorsIn(instance, named);
  const starts = [...allowedStarts(instance, matchingOutcomes(instance, initial))];
  const sentAt = (one: (typeof starts)[number]) =>
    sentIn(interpreter, interpreter.start(one, traitors));
  for (const outcomes of matchingFirst(starts, sent, sentAt))
    try {
      let end: TraceEnd = {
        world: interpreter.start(outcomes, traitors),
        previous: null,
        outcomes,
        traitors,
        actions: [],
      };
      for (const [index, step] of steps.entries()) {
        if (isOver(end)) break;
        end = takeStep(interpreter, end, step, index + 1);
      }
      return end;
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      refusal ??= error;
    }
  throw refusal ?? new UsageError("initial: this combination of initial states is not allowed");
};

const takeStep = (
  interpreter: Interpreter,
  end: TraceEnd,
  step: RecordedStep,
  number: number,
): TraceEnd =>
  atStep(number, () => {
    const action = actionOfStep(interpreter, end.world, step);
    const { world } = interpreter.take(end.world, action);
    return { ...end, world, previous: end.world, actions: [...end.actions, action] };
  });
