/**
 * Finds, in the reference interpreter, the call that fails at the end of a path of an asynchronous
 * model, and builds its trace.
 */
import { equal } from "../../../models/language/protocol.ts";
import { attempt, catchError, InvalidModel, unlessThrows } from "../../base/errors.ts";
import { type Action, isFault } from "../actions.ts";
import { EnabledActions } from "../interpreter/enabled.ts";
import type { Interpreter } from "../interpreter/interpreter.ts";
import { type GlobalState, Impossible } from "../interpreter/world.ts";
import { failingStepOf, messageOf, type PlainPath, traceOf } from "./counterexample.ts";
import {
  type Failure,
  isOfProperty,
  propertyErrorIn,
  type SoughtError,
  soughtErrorOf,
} from "./failure.ts";

export interface FailingPath {
  readonly error: InvalidModel;
  /** The steps that succeed. */
  readonly path: PlainPath;
  /** The state after `path`. */
  readonly world: GlobalState;
  /** The step that fails; null if a function fails on the state itself, as a predicate does. */
  readonly action: Action | null;
}

/**
 * Follows a path, skipping the actions that are not enabled, and looks for an error along the path,
 * in its last state, or one step beyond. Returns null if the error sought is not there.
 * @param lies the only messages of traitors to try beyond the path; by default, all forgeries.
 */
export const findFailingPath = (
  interpreter: Interpreter,
  given: PlainPath,
  sought: SoughtError,
  lies?: readonly number[],
): FailingPath | null => {
  const actions: Action[] = [];
  const path = { ...given, actions };
  let world = interpreter.start(given.outcomes, given.traitors);
  let previous: GlobalState | null = null;

  for (const action of given.actions) {
    const next = tryAction(interpreter, world, action);
    if (next === null) continue;
    if (next instanceof InvalidModel)
      return sought.matches(next) ? { error: next, path, world, action } : null;
    actions.push(action);
    previous = world;
    world = next;
  }

  const inLastState = (): FailingPath | null => {
    const error = errorInState(interpreter, world, previous, sought);
    return error && { error, path, world, action: null };
  };
  let listed: readonly Action[] | undefined;
  const next = () => (listed ??= candidateActions(interpreter, world, lies));
  const inState = () => inLastState() ?? inNextState(interpreter, path, world, next(), sought);
  // Properties of final states run rules too, so look for a failing step before blaming them.
  return isOfProperty(sought.rule)
    ? inState()
    : (inNextStep(interpreter, path, world, next(), sought) ?? inState());
};

/** Returns the state after an action, or the error in it; null if the action is not enabled. */
export const tryAction = (
  interpreter: Interpreter,
  world: GlobalState,
  action: Action,
): GlobalState | InvalidModel | null =>
  unlessThrows(Impossible, () => attempt(() => interpreter.take(world, action).world));

/** Returns the error sought if a property, or the deadline of a timer, raises it in a state. */
export const errorInState = (
  interpreter: Interpreter,
  world: GlobalState,
  previous: GlobalState | null,
  sought: SoughtError,
): InvalidModel | null => {
  const before = previous === null ? undefined : interpreter.snapshot(previous);
  return (
    propertyErrorIn(sought, interpreter.snapshot(world), before) ??
    soughtErrorOf(sought, () => [...interpreter.enabled.time.passing(world)])
  );
};

const inNextStep = (
  interpreter: Interpreter,
  path: PlainPath,
  world: GlobalState,
  actions: readonly Action[],
  sought: SoughtError,
): FailingPath | null => {
  for (const action of actions) {
    const error = tryAction(interpreter, world, action);
    if (error instanceof InvalidModel && sought.matches(error))
      return { error, path, world, action };
  }
  return null;
};

const inNextState = (
  interpreter: Interpreter,
  path: PlainPath,
  world: GlobalState,
  actions: readonly Action[],
  sought: SoughtError,
): FailingPath | null => {
  for (const action of actions) {
    const next = tryAction(interpreter, world, action);
    if (next === null || next instanceof InvalidModel) continue;
    const error = errorInState(interpreter, next, world, sought);
    if (error === null) continue;
    const longer = { ...path, actions: [...path.actions, action] };
    return { error, path: longer, world: next, action: null };
  }
  return null;
};

/**
 * Lists the actions that are enabled or fail, and perhaps others that the interpreter refuses.
 * Listing runs rules, so here a rule that fails counts as enabled. Joint steps and file calls run
 * their rules regardless, so if they fail, the actions are listed without them.
 * @param lies the only messages of traitors to consider; by default, all forgeries.
 */
export const candidateActions = (
  { instance, envelopes, rules }: Interpreter,
  world: GlobalState,
  lies?: readonly number[],
): readonly Action[] => {
  const enabled = new EnabledActions(
    instance,
    envelopes,
    (...event) => unlessThrows(InvalidModel, () => rules.choices(...event)) ?? [undefined],
    lies,
  );
  const ofNodes = instance.nodes.flatMap(
    (node) =>
      unlessThrows(InvalidModel, () => enabled.at(world, node)) ??
      unlessThrows(InvalidModel, () => enabled.at(world, { ...node, interruptedBy: [] })) ??
      [],
  );

  const global = catchError(InvalidModel, () => enabled.global(world));
  if (!(global instanceof InvalidModel)) return [...ofNodes, ...global];
  const joint = instance.joint.map(({ node }, subject): Action => ({
    kind: "joint",
    node,
    subject,
  }));
  return [...ofNodes, ...joint];
};

/** Builds the trace of a failing path. It is not marked as minimal. */
export const failureOfPath = (
  interpreter: Interpreter,
  { error, path, world, action }: FailingPath,
): Failure => {
  const trace = { ...traceOf(interpreter, path), minimal: false };
  if (action === null) return { error, trace };

  // The failing step has received its message, which is therefore no longer in flight.
  const received = action.kind === "deliver" ? messageOf(interpreter, action.subject) : null;
  const at = trace.pending.findIndex((message) => equal(message, received));
  return {
    error,
    trace: {
      ...trace,
      length: trace.length + 1,
      lies: trace.lies + Number(action.said === "lie"),
      faults: trace.faults + Number(isFault(action)),
      steps: [...trace.steps, failingStepOf(interpreter, world, action)],
      pending: at < 0 ? trace.pending : trace.pending.toSpliced(at, 1),
    },
  };
};
