/**
 * Replays a run that the solver has found through the model's own rules, so that a mistake in the
 * encoding cannot produce a false counterexample. The replay also yields the trace that users see.
 */
import { catchError } from "../../base/errors.ts";
import type { Instance } from "../../model/instance.ts";
import { isLiveness } from "../../model/kinds.ts";
import {
  type CheckedProperty,
  propertiesOf,
  readsHistory,
} from "../../model/properties/checked-property.ts";
import { isTriggered, settles } from "../../model/properties/evaluate.ts";
import type { Counterexample } from "../../results/report.ts";
import { type Action, isOptionalAction } from "../../semantics/actions.ts";
import type { StrategyMessage } from "../../semantics/adversary/strategy.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import { type GlobalState, Impossible } from "../../semantics/interpreter/world.ts";
import { MAX_ROUNDS, readsIn, RoundRun } from "../../semantics/rounds/run.ts";
import { actionReplayer } from "../../semantics/traces/counterexample.ts";
import { endingOf, livenessTrace } from "../../semantics/traces/lasso-check.ts";
import { counterexampleOf } from "../../semantics/traces/replayer.ts";
import { strategyReplayer } from "../../semantics/traces/round-counterexample.ts";
import { Undecided } from "../solver/solver.ts";
import type { ConcreteMessage, Move } from "./automaton.ts";
import type { CohortRun } from "./encoding/cohorts.ts";
import type { Goal } from "./encoding/goals.ts";
import { type NodeSchedule, type PlannedStep, scheduleRun } from "./schedule.ts";
import type { Family } from "./family.ts";

/**
 * A run found by the solver. It has been replayed successfully through the model's rules, unless
 * `notReplayed` is set.
 */
export interface ConfirmedRun {
  /**
   * Why the solver's run was not replayed through the model's rules, such as too many nodes. If
   * this is set, `length` and `lies` are meaningless and there is no trace.
   */
  readonly notReplayed?: string;
  readonly length: number;
  readonly lies: number;
  /** Builds the counterexample that users see. Returns null if the run is too large for a trace. */
  readonly trace: () => Counterexample | null;
}

const MAX_TRACE_LENGTH = 1000;
/**
 * Runs with more nodes are not replayed. A replay delivers about n² messages, each to a state with
 * n votes, so 200 nodes already take many seconds.
 */
const MAX_REPLAYED_NODES = 200;
/**
 * The largest product of steps and n² for which a trace is built. No time limit can interrupt that
 * work, so this bound keeps it to a few seconds.
 */
const MAX_TRACE_WORK = 500_000;
/**
 * Added to a trace's number of steps when estimating the time to build it. Listing the messages in
 * flight in the first and last state takes about as long as this many steps.
 */
const TRACE_OVERHEAD = 10;

/**
 * Whether a run of `length` steps is small enough to be turned into a trace. Each step of a trace
 * inspects all messages in flight, of which there are about n².
 */
export const isTraceable = ({ nodes }: Instance, length: number): boolean =>
  length <= MAX_TRACE_LENGTH && (length + TRACE_OVERHEAD) * nodes.length ** 2 <= MAX_TRACE_WORK;

/**
 * Replays a solver's run through the model's rules. Returns null if the rules do not allow the run,
 * or if it does not reach the goal (the violation or witness state that was asked for).
 * @param pause is awaited between steps, and throws `Undecided` on a timeout or an interrupt.
 * @throws InvalidModel, Undecided
 */
export const confirmRun = async (
  family: Family,
  goal: Goal,
  run: CohortRun,
  pause: () => Promise<void>,
): Promise<ConfirmedRun | null> => {
  const nodes = run.cohorts.reduce((sum, { size }) => sum + size, 0);
  return replayWithinLimits(goal, Math.max(run.size.n, nodes), async () => {
    const schedule = await scheduleRun(family, run, pause);
    if (schedule === null) return null;

    const [property] = propertiesOf(schedule.instance, [goal.name], true);
    const replay = schedule.instance.inRounds ? replayRounds : replayActions;
    return replay(schedule, property!, goal, pause);
  });
};

/** Calls `replay`, unless the run has too many nodes; then, or after a timeout, the result says so. */
export const replayWithinLimits = async (
  goal: Pick<Goal, "kind">,
  nodes: number,
  replay: () => Promise<ConfirmedRun | null>,
): Promise<ConfirmedRun | null> => {
  if (nodes > MAX_REPLAYED_NODES)
    return withoutReplay(`it has more than ${MAX_REPLAYED_NODES} nodes`);

  try {
    return await replay();
  } catch (error) {
    // If a timeout or Ctrl-C stops the replay, it is still worth reporting at which n and t the
    // solver found a violation. An unconfirmed run to a `sometimes` goal is not reported, since it
    // would count towards a pass.
    if (error instanceof Undecided && goal.kind !== "sometimes")
      return withoutReplay(error.message);
    throw error;
  }
};

const withoutReplay = (why: string): ConfirmedRun => ({
  notReplayed: `the solver's run was not replayed: ${why}`,
  length: 0,
  lies: 0,
  trace: () => null,
});

const tagOf = ({ receiver, type }: ConcreteMessage): number =>
  receiver.node.tagNumber.get(type.tag)!;

/**
 * Replays a run of a synchronous model, which the initial states and the traitors' messages
 * determine. Returns null if no state violates the property (or, for a witness, satisfies it).
 */
const replayRounds = async (
  { instance, outcomes, traitors, steps }: NodeSchedule,
  property: CheckedProperty,
  _: Goal,
  pause: () => Promise<void>,
): Promise<ConfirmedRun | null> => {
  const said = steps.flatMap(({ member, round, delivery }): StrategyMessage[] => {
    if (delivery === null || !traitors.includes(delivery.from)) return [];
    const { from, message } = delivery;
    return [{ round, from, to: member.index, tag: tagOf(message), payload: message.payload }];
  });

  const strategy = { traitors, outcomes, said };
  const run = new RoundRun(instance, strategy).run(0);
  while (!settles(run.snapshot, property)) {
    if (run.hasEnded || run.round > MAX_ROUNDS) return null;
    await pause();
    run.run(run.turns.length + 1);
  }

  const length = readsIn(run.turns);
  const turns = run.turns.length;
  const options = { property, properties: [property], minimal: false };
  return {
    length,
    lies: run.lies,
    trace: () =>
      isTraceable(instance, length)
        ? counterexampleOf(strategyReplayer(instance), { strategy, turns }, options)
        : null,
  };
};

/**
 * Replays a run of an asynchronous model in the interpreter. Returns null if an action is not
 * enabled, or if the run does not violate the property (or, for a witness, satisfy it).
 */
const replayActions = async (
  schedule: NodeSchedule,
  property: CheckedProperty,
  { needsQuiescence, kind }: Goal,
  pause: () => Promise<void>,
): Promise<ConfirmedRun | null> => {
  const { instance, outcomes, traitors } = schedule;
  const interpreter = new Interpreter(instance, readsHistory(instance, [property]));
  const actions: Action[] = [];
  let world = interpreter.start(outcomes, traitors);
  const isInTarget = (): boolean => settles(interpreter.snapshot(world), property);
  const planned = actionsOf(schedule, interpreter, () => world, needsQuiescence);

  // Unless the run must end in quiescence, it stops at the first state that decides the property.
  const isOver = (hasMoved: boolean): boolean => !needsQuiescence && hasMoved && isInTarget();
  for (let hasMoved = true; !isOver(hasMoved);) {
    await pause();
    if (kind === "eventually" && hasMoved && !isInTarget()) return null;
    const next = catchError(Impossible, () => planned.next());
    if (next instanceof Impossible) return null;
    if (next.done === true) break;
    const taken = catchError(Impossible, () => interpreter.take(world, next.value.action));
    if (taken instanceof Impossible) return null;

    world = taken.world;
    hasMoved = next.value.isMove;
    actions.push(next.value.action);
  }

  const end = interpreter.snapshot(world);
  // Whether the liveness property is triggered in the run's last state. An `eventually` counts as
  // triggered from the initial state on, since the loop above has checked that it was never met.
  const isDue = () => isTriggered(end, property, kind === "eventually");
  if (!isInTarget() || (isLiveness(kind) && !(end.isQuiescent() && isDue()))) return null;

  const path = { outcomes, traitors, actions };
  const options = { property, properties: [property], minimal: false };
  const trace = (): Counterexample | null => {
    if (!isTraceable(instance, actions.length)) return null;
    if (!isLiveness(kind)) return counterexampleOf(actionReplayer(interpreter), path, options);
    const ending = endingOf(interpreter, property, path, actions.length);
    return ending ? livenessTrace(interpreter, path, options, ending) : null;
  };
  return {
    length: actions.length,
    lies: actions.filter(({ said }) => said === "lie").length,
    trace,
  };
};

/**
 * Converts the solver's schedule to actions of the interpreter. The planned steps come first, then
 * the crashes and, if `needsQuiescence`, the deliveries of all remaining messages. `isMove` says
 * whether the node changes its state in the threshold automaton; only then must properties be
 * evaluated again.
 */
function* actionsOf(
  { instance, traitors, members, steps }: NodeSchedule,
  interpreter: Interpreter,
  currentState: () => GlobalState,
  needsQuiescence: boolean,
): Generator<{ readonly action: Action; readonly isMove: boolean }> {
  const { envelopes } = interpreter;
  const actionOf = ({ member, move, delivery }: PlannedStep): Action => {
    const node = member.index;
    if (delivery === null) {
      const { input } = move!.trigger as Extract<Move["trigger"], { kind: "input" }>;
      return { kind: input.kind, node, subject: member.location.role.node.inputs.indexOf(input) };
    }
    const subject = envelopes.intern(
      delivery.from,
      node,
      tagOf(delivery.message),
      delivery.message.payload,
    );
    return {
      kind: "deliver",
      node,
      subject,
      ...(traitors.includes(delivery.from) && { said: "lie" }),
    };
  };

  const actions = steps.map(actionOf);
  const delivered = new Set(
    actions.flatMap(({ kind, subject }) => (kind === "deliver" ? [subject] : [])),
  );

  for (const [index, { move, crashesMidStep }] of steps.entries()) {
    const action = actions[index]!;
    if (!crashesMidStep) {
      yield { action, isMove: move !== null };
      continue;
    }
    // Of the messages of a crashing step, only those that the schedule delivers leave the node.
    const { sends } = interpreter.take(currentState(), action);
    const leaving = sends.reduce(
      (bits, sent, bit) => bits | (Number(delivered.has(sent)) << bit),
      0,
    );
    yield { action: { ...action, leaving }, isMove: true };
  }

  for (const { index, cohort, crashedFrom } of members)
    if (cohort.crashes && crashedFrom === null)
      yield { action: { kind: "crash", node: index, subject: 0 }, isMove: true };
  for (const node of needsQuiescence ? instance.nodes : [])
    for (const action of interpreter.enabled.at(currentState(), node))
      if (action.kind === "deliver" && !isOptionalAction(action, envelopes))
        yield { action, isMove: false };
}
