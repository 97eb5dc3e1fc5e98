/**
 * Lists the calls of the model's functions that a search has made on running countdowns: rules,
 * guards, observations and recorders. `constraints.ts` repeats each call (a *probe*) with other
 * values of the countdowns, to find out what the function does between two units of time.
 */
import { equal, type Outcome } from "../../../../models/language/protocol.ts";
import { attempt, InvalidModel } from "../../../base/errors.ts";
import { callModel, type AnyRule, outcomesOfRule } from "../../../model/apply.ts";
import type { Node } from "../../../model/instance.ts";
import type { Input } from "../../../model/instance/inputs.ts";
import { type JointStep, sharesGuard } from "../../../model/instance/joint-steps.ts";
import { MAX_SCALE } from "../../../model/instance/time.ts";
import { applyJointRule, mayInitiate } from "../../../model/joint-rule.ts";
import { evaluatePredicate } from "../../../model/observed.ts";
import { propertyScope, type CheckedProperty } from "../../../model/properties/checked-property.ts";
import { recorderOf, bindRecorder, recordJointStep } from "../../../model/recorders.ts";
import {
  mapCountdowns,
  runningCountdownsIn,
  withFractions,
} from "../../../model/schema/countdowns.ts";
import type { Shape } from "../../../model/schema/shape.ts";
import { messageEvent } from "../../../semantics/network/events.ts";
import { discardsDeclined } from "../../../semantics/network/inbox.ts";
import { observationKeyOf } from "../../../semantics/time/clock.ts";
import type { Tables } from "../../states/tables.ts";

/**
 * The result of calling a model's function. `states` has the next local states, and `rest` any
 * other output, such as sent messages. Null means that nothing happens, as when a rule is disabled.
 */
type Effect = { readonly states: readonly object[]; readonly rest: unknown } | null;

/**
 * A call of a model's function on local states, which can be repeated with other countdown values.
 */
export interface TimedCall {
  /** The function that is called, such as `server.Read`. */
  readonly name: string;
  /** The node of each of `states`. */
  readonly nodes: readonly Node[];
  /** The schema of each of `states`, widened so that countdowns may have fractions. */
  readonly shapes: readonly Shape[];
  readonly states: readonly object[];
  /**
   * Selects the roundings with which a call at fractional times is compared. The search uses whole
   * time units, so the function must normally behave with a countdown at 1.5 as it does at both 1
   * and 2. If this is true, it need only behave as with all countdowns rounded up.
   */
  readonly roundsUp?: boolean;
  /**
   * True if the call tests whether time may pass, which it may not while a timer or a delivery is
   * due.
   */
  readonly isDeadline?: true;
  /**
   * Calls the model's function on the given local states.
   * @throws InvalidModel if the function fails.
   */
  readonly call: (states: readonly object[]) => Effect;
}

/** Maps the time left on a running countdown to another time. */
export type Retime = (left: number) => number;

/** Returns the time left on each running countdown in the states of a call. */
export const timesOf = ({ shapes, states }: TimedCall): readonly number[] =>
  states.flatMap((state, at) => runningCountdownsIn(shapes[at]!, state));

const retimedStates = (shapes: readonly Shape[], states: readonly object[], retime: Retime) =>
  states.map((state, at) =>
    // The outcomes of a choice are all states of one node, and so share its shape.
    mapCountdowns(shapes[at] ?? shapes[0]!, state, (left) => (left > 0 ? retime(left) : left)),
  );

/**
 * Returns a call with other values for the running countdowns, such as 1.5 instead of 2.
 * @param times the new values, in the order in which `timesOf` lists the old ones.
 */
export const probeAt = (probe: TimedCall, times: readonly number[]): TimedCall => {
  let at = 0;
  return { ...probe, states: retimedStates(probe.shapes, probe.states, () => times[at++]!) };
};

/** Makes the call that `probeAt` returns. The result is `FAILS` if the function throws. */
export const effectAt = (probe: TimedCall, times: readonly number[]): Effect => {
  const effect = attempt(() => probe.call(probeAt(probe, times).states));
  return effect instanceof InvalidModel ? FAILS : effect;
};

/**
 * Compares two results of a model's function, after mapping each running countdown in the first
 * (`effect`) through `retime`. If `retime` rounds up, a state with 1.5 units left equals one with
 * 2.
 */
export const equalsAfterRetiming = (
  probe: TimedCall,
  effect: Effect,
  retime: Retime,
  other: Effect,
): boolean =>
  effect === null || other === null
    ? effect === other
    : equal(effect.rest, other.rest) &&
      equal(retimedStates(probe.shapes, effect.states, retime), other.states);

const statelessEffect = (rest: unknown): Effect => ({ states: [], rest });
const FAILS = statelessEffect(Symbol("fails"));
const HAPPENS = statelessEffect(true);

const effectOf = (outcomes: readonly Outcome<object>[] | null): Effect =>
  outcomes && {
    states: outcomes.map(({ state }) => state),
    rest: outcomes.map(({ sends }) => sends),
  };

/**
 * Yields the calls of rules, guards and other model functions that a search has made on states with
 * countdowns. The search used whole time units, and the caller repeats these calls with fractions.
 * @param properties the properties that the search has neither violated nor met.
 */
export function* probesOf(
  tables: Tables,
  properties: readonly CheckedProperty[],
): Generator<TimedCall> {
  const { instance, steps } = tables;
  const shapes = instance.nodes.map(({ shape }) => withFractions(shape, MAX_SCALE ** 2));

  for (const node of instance.nodes) {
    const argumentsOf = (state: object) => ({
      nodes: [node],
      shapes: [shapes[node.index]!],
      states: [state],
    });
    const calls = [...localCalls(tables, node), ...observationCalls(tables, node, properties)];
    for (const state of instantsOf(tables, node))
      for (const call of calls) yield { ...argumentsOf(state), ...call };
    for (const [local, event] of steps.inputs(node.index))
      for (const call of eventCalls(tables, node, event))
        yield { ...argumentsOf(steps.state(node.index, local)), ...call };
  }

  yield* skippedCalls(tables, shapes);

  const jointArgumentsOf = ({ nodes }: JointStep, locals: readonly number[]) => ({
    nodes: nodes.map((node) => instance.nodes[node]!),
    shapes: nodes.map((node) => shapes[node]!),
    states: nodes.map((node, at) => steps.state(node, locals[at]!)),
  });
  for (const { step, locals } of tables.joint.timedRuns)
    yield {
      ...jointArgumentsOf(step, locals),
      name: step.name,
      call: (states) => jointEffectOf(tables, step, states),
    };

  for (const [past, step] of tables.history.inputs("steps")) {
    const node = instance.nodes[steps.node(step)]!;
    const states = [steps.state(node.index, steps.before(step))];
    const event = steps.event(step);
    const call = recorderCall(tables, node, past, event);
    yield { nodes: [node], shapes: [shapes[node.index]!], states, ...call };
  }

  const runsByEffect = new Map(tables.joint.timedRuns.map((run) => [run.result?.id, run]));
  for (const [past, effect] of tables.history.inputs("joint")) {
    const { step, locals } = runsByEffect.get(effect)!;
    yield { ...jointArgumentsOf(step, locals), ...jointRecorderCall(tables, past, step) };
  }
}

/**
 * Yields the rule calls for the messages that partial-order reduction has dropped as having no
 * effect. They must still be tried at fractional times: a message that is ignored with a countdown
 * at 1 and at 2 may have an effect at 1.5.
 */
function* skippedCalls(tables: Tables, shapes: readonly Shape[]): Generator<TimedCall> {
  const { instance, envelopes, steps, history, urgent } = tables;
  for (const [local, envelope] of urgent?.skipped() ?? []) {
    const node = instance.nodes[envelopes.receiver(envelope)]!;
    const event = messageEvent(envelope);
    const callArguments = {
      nodes: [node],
      shapes: [shapes[node.index]!],
      states: [steps.state(node.index, local)],
    };
    if (runningCountdownsIn(node.shape, callArguments.states[0]!).length === 0) continue;
    for (const call of eventCalls(tables, node, event)) yield { ...callArguments, ...call };

    const handler = steps.handler(node, event);
    if (!history.isKept || recorderOf(instance.model, node.role, handler.tag) === undefined)
      continue;
    if (ruleCall(node, handler, steps.value(node, event))(callArguments.states) === null) continue;
    for (let past = 0; past < history.size; past++)
      yield { ...callArguments, ...recorderCall(tables, node, past, event) };
  }
}

type Call = Pick<TimedCall, "name" | "call" | "roundsUp" | "isDeadline">;

/**
 * Yields a node's known local states that have running countdowns, and the states that the search
 * has jumped over. If a countdown went from 3 to 0 in one step, the states with 2 and 1 are
 * included.
 */
function* instantsOf({ instance, steps }: Tables, node: Node): Generator<object> {
  const { resolution } = instance.time!;
  const seen = new Set<string>();
  for (let local = 0; local < steps.localCount(node.index); local++) {
    let state = steps.state(node.index, local);
    for (let running; (running = runningCountdownsIn(node.shape, state)).length > 0;) {
      const key = node.state.encode(state).join();
      if (seen.has(key)) break;
      seen.add(key);
      yield state;
      if (instance.timing.regions === true || running.includes(resolution)) break;
      state = mapCountdowns(node.shape, state, (left) => Math.max(0, left - resolution));
    }
  }
}

const ruleCall =
  (node: Node, { name, rule }: { name: string; rule: AnyRule }, event: object): Call["call"] =>
  ([state]) => {
    const alternatives = outcomesOfRule(rule, state!, event, node.context, { rule: name });
    if (alternatives.length === 0) return null;
    return {
      states: alternatives.map(({ outcome }) => outcome.state),
      rest: alternatives.map(({ label, outcome }) => [label, outcome.sends]),
    };
  };

/**
 * Wraps `isDue` as the test "time may pass", to be tried with fractional countdowns. If time may
 * pass with a countdown at 1.5, it must also be able to pass at 2, the value rounded up. Otherwise
 * a search in whole time units could miss runs.
 */
const deadlineCall = (name: string, isDue: (states: readonly object[]) => boolean): Call => ({
  name,
  roundsUp: true,
  isDeadline: true,
  call: (states) => (isDue(states) ? null : HAPPENS),
});

/**
 * Lists the model's functions that can run at a node without a message, to be tried with fractional
 * countdowns: timer rules, the tests of whether a timer is due, request rules, and the guards of
 * the multi-node steps that the node initiates.
 */
const localCalls = ({ instance }: Tables, node: Node): readonly Call[] => {
  const isPossible = ({ kind, budget }: Input): boolean =>
    kind !== "restart" && instance.budgets.pools[budget]?.amount !== 0;
  const inputs = node.inputs.filter(isPossible).flatMap((input) => {
    const { name, left, payload } = input;
    const call = ruleCall(node, input, payload);
    if (left === undefined) return [{ name, call }];
    const hasExpired = (state: object): boolean =>
      (callModel(() => left(state, payload, node.context), { rule: name }) ?? 1) <= 0;
    return [
      { name, call },
      deadlineCall(name, (states) => hasExpired(states[0]!) && call(states) !== null),
    ];
  });

  const initiated = instance.joint.filter(
    (step, at, all) => step.node === node.index && !sharesGuard(all, at),
  );
  const guards = initiated.map((step): Call => ({
    name: step.name,
    call: ([state]) => (mayInitiate(instance, step, state!) ? HAPPENS : null),
  }));
  return [...inputs, ...guards];
};

/**
 * Lists the functions by which the properties and the state constraint `within` read a node's
 * state, to be tried with fractional countdowns.
 *
 * For a property of single states, such as an invariant, it is enough that a countdown at 1.5 looks
 * the same as at 2 (`roundsUp`). Only the violating state matters, and any run can be rounded to
 * whole time units so that the countdowns of that one state round up.
 */
const observationCalls = (
  { instance }: Tables,
  node: Node,
  properties: readonly CheckedProperty[],
): readonly Call[] =>
  [
    ...properties.map((property) => ({
      name: `property ${property.name}`,
      look: property.definition.observation[node.role],
      roundsUp: !["step", "run"].includes(propertyScope(property)),
    })),
    { name: "within", look: instance.scenario.within?.observation[node.role], roundsUp: false },
  ].flatMap(({ look, ...rest }): readonly Call[] =>
    look === undefined
      ? []
      : [
          {
            ...rest,
            call: ([state]) => statelessEffect(observationKeyOf(instance, [look], node, state!)),
          },
        ],
  );

/**
 * Lists the model's functions that run when a node receives a message or restarts, to be tried with
 * fractional countdowns. Empty for a timer or request, which `localCalls` covers.
 */
const eventCalls = ({ steps, envelopes }: Tables, node: Node, event: number): readonly Call[] => {
  const handler = steps.handler(node, event);
  const { name } = handler;
  const call = ruleCall(node, handler, steps.value(node, event));
  if ((event & 1) === 1) {
    const { kind, written } = node.inputs[event >> 1]!;
    return kind === "restart" && written !== null ? [{ name, call }] : [];
  }

  const { network, delay } = envelopes.type(event >> 1);
  if (discardsDeclined(network)) return [{ name, call: (states) => call(states) ?? HAPPENS }];
  const waiting = delay === Infinity ? [] : [deadlineCall(name, (states) => call(states) !== null)];
  return [{ name, call }, ...waiting];
};

const jointEffectOf = (
  { instance }: Tables,
  step: JointStep,
  states: readonly object[],
): Effect => {
  const { when, node, name } = step;
  const { context } = instance.nodes[node]!;
  const isEnabled =
    when === null || evaluatePredicate((state) => when(state, context), [states[0]!], name);
  return isEnabled ? effectOf(applyJointRule(instance, step, states)) : null;
};

const recorderCall = (tables: Tables, node: Node, past: number, input: number): Call => {
  const { steps, history, instance } = tables;
  const handler = steps.handler(node, input);
  const { tag } = handler;
  const name = `history.${handler.name}`;
  const event = steps.value(node, input);
  const call: Call["call"] = (states) => {
    const recorder = recorderOf(instance.model, node.role, tag);
    const before = states[0]!;
    const alternatives = outcomesOfRule(handler.rule, before, event, node.context, {
      rule: handler.name,
    });
    if (recorder === undefined || alternatives.length === 0) return null;
    const histories = alternatives.map(({ label: choice, outcome: { state: after } }) => {
      const record = bindRecorder(recorder, { node, tag, event, before, after, choice });
      return callModel(() => record(history.value(past)), { rule: name });
    });
    return statelessEffect(histories);
  };
  return { name, call };
};

const jointRecorderCall = (tables: Tables, past: number, step: JointStep): Call => {
  const { instance, history } = tables;
  const name = `history.${step.name}`;
  const call: Call["call"] = (before) => {
    const after = jointEffectOf(tables, step, before)?.states;
    if (after === undefined) return null;
    const record = () => recordJointStep(instance, history.value(past), { step, before, after });
    return statelessEffect(callModel(record, { rule: name }));
  };
  return { name, call };
};
