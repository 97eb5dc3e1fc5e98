/**
 * The effect of time on one node's state: its countdowns run down, and its timers become *due*,
 * that is, reach their deadline. This file also computes how long nothing can happen at the node,
 * so that time can jump ahead instead of advancing unit by unit.
 */
import { attempt, InvalidModel } from "../../base/errors.ts";
import { describeInput } from "../../base/options.ts";
import { callModel, outcomesOfRule } from "../../model/apply.ts";
import { checkedState, type Instance, type Node } from "../../model/instance.ts";
import type { Input } from "../../model/instance/inputs.ts";
import { warnOfMisspeltCountdown } from "../../model/misspelt-countdowns.ts";
import { type ObserveFunction, runObservationWithKey } from "../../model/observed.ts";
import { runDown, runningCountdownsIn } from "../../model/schema/countdowns.ts";
import { guardedContext } from "../../model/misspelt-reads.ts";
import { standingsOf } from "../../model/standings.ts";

/**
 * For one state of a node: whether a timer must fire now, and how far time can jump ahead before
 * anything changes for the node.
 */
export interface Clock {
  /** Whether a timer is enabled and at its deadline. */
  readonly isDue: boolean;
  /**
   * A scenario may limit how often a timer fires, with a counter. These are the counter indices of
   * the timers that must fire now, distinct and ascending; -1 for an unlimited timer.
   */
  readonly dueLimits: readonly number[];
  /**
   * The time until a countdown reaches 0, a timer becomes due, or a property can observe a change;
   * `Infinity` if no countdown is running.
   */
  readonly deadline: number;
  /**
   * The time until one of the node's timers or client requests may fire; 0 if one may fire now. It
   * is capped at `deadline`.
   */
  readonly idle: number;
}

/**
 * Computes which timers of a node are at their deadline, and how far time can advance before
 * anything changes for the node.
 * @throws InvalidModel if a countdown is not a multiple of the resolution, or if timers can fire
 * forever without time passing.
 */
export const clockOf = (instance: Instance, node: Node, state: object): Clock => {
  const { resolution } = instance.time!;
  const running = runningCountdownsIn(node.shape, state);
  const misaligned = running.find((left) => left % resolution !== 0);
  const { regions = false, overdue = false } = instance.timing;
  if (misaligned !== undefined && !regions)
    throw new InvalidModel(
      `a countdown is ${misaligned}, no multiple of the resolution ${resolution}`,
      {
        rule: `state of ${node.role}`,
      },
    );

  const expiries = expiriesIn(node, state);
  const isDue = expiries.length > 0;
  if (isDue) expectProgress(node, expiries);
  const dueLimits = [...new Set(expiries.map(({ timer }) => timer.budget))].toSorted(
    (a, b) => a - b,
  );

  const isNewlyDue = ({ timer }: Expiry): boolean =>
    !isDue || (overdue && expiries.every((expiry) => expiry.timer !== timer));
  const hasEnabledInput = (candidate: object): boolean =>
    node.inputs.some(
      (input) => input.kind !== "restart" && tryFire(node, input, candidate).length > 0,
    );

  let deadline = Math.min(...running);
  if (regions) return { isDue, dueLimits, deadline, idle: 0 };
  let idle = hasEnabledInput(state) ? 0 : Infinity;
  if (deadline === Infinity) return { isDue, dueLimits, deadline, idle };

  // Advance unit by unit, until a timer becomes due or an observed value changes.
  const seen = observableText(instance, node, state);
  for (let time = resolution; time < deadline; time += resolution) {
    const later = advanceCountdowns(node, state, time);
    if (idle > time && hasEnabledInput(later)) idle = time;
    const becomesDue = (!isDue || overdue) && expiriesIn(node, later).some(isNewlyDue);
    if (becomesDue || observableText(instance, node, later) !== seen) deadline = time;
  }
  return { isDue, dueLimits, deadline, idle: Math.min(idle, deadline) };
};

/** Returns a node's state after its clock has advanced. @throws InvalidModel */
export const advanceCountdowns = (node: Node, state: object, duration: number): object =>
  checkedState(node, runDown(node.shape, state, duration), { rule: `countdowns of ${node.role}` });

/**
 * Returns a node's state after each outcome of a timer or request, if it is enabled. This only
 * looks ahead, and ignores the scenario's limit on how often the event may occur. So an error in
 * the rule is returned, not thrown: the rule may never really run in this state. If it does, the
 * search reports the error.
 */
const tryFire = (node: Node, input: Input, state: object): readonly (object | InvalidModel)[] => {
  const place = { rule: input.name };
  const states = attempt(() =>
    outcomesOfRule(input.rule, state, input.payload, node.context, place).map(({ outcome }) =>
      checkedState(node, outcome.state, place),
    ),
  );
  return states instanceof InvalidModel ? [states] : states;
};

/**
 * A timer that must fire now. `next` is the node's state after it fires, or the error that its rule
 * throws.
 */
interface Expiry {
  readonly timer: Input;
  readonly next: object | InvalidModel;
}

/**
 * Returns the time until a timer's deadline; `Infinity` if the timer has none in this state.
 * @throws InvalidModel if the model gives something other than a number or null.
 */
export const timeLeftOf = (node: Node, timer: Input, state: object): number => {
  const { left, payload, name } = timer;
  if (left === undefined) return Infinity;

  const given = callModel(() => left(state, payload, node.context), { rule: name });
  if (given === undefined) warnOfMisspeltCountdown(node, timer, state);
  const remaining = given ?? Infinity;
  // JavaScript would take `false` for 0, and fire the timer early.
  if (typeof remaining !== "number" || Number.isNaN(remaining))
    throw new InvalidModel(
      `the time left: expected a countdown's value or null, actual ${describeInput(remaining)}`,
      { rule: name },
    );
  return remaining;
};

const expiriesIn = (node: Node, state: object): readonly Expiry[] =>
  node.inputs.flatMap((timer) => {
    const states = timeLeftOf(node, timer, state) <= 0 ? tryFire(node, timer, state) : [];
    return states.map((next) => ({ timer, next }));
  });

/** Whether one of a node's timers is enabled and at its deadline. @throws InvalidModel */
export const isDueIn = (node: Node, state: object): boolean => expiriesIn(node, state).length > 0;

/** The most times that one node's timers may expire in a row, without time passing. */
const MAX_EXPIRIES = 1_000;

/**
 * Rejects a timelock: timers that stay at their deadline however often they fire. Time could never
 * advance again, so the check would miss all later states and might wrongly pass.
 */
const expectProgress = (node: Node, first: readonly Expiry[]): void => {
  const finished = new Set<string>();
  const visit = (expiries: readonly Expiry[], fired: readonly Input[]): void => {
    for (const { timer, next } of expiries) {
      const isError = next instanceof InvalidModel;
      if (isError ? fired.includes(timer) : fired.length > MAX_EXPIRIES)
        throw new InvalidModel(
          "it stops time, since it is due again as soon as it has fired: " +
            "restart its countdown, or return null once it has nothing to do",
          { rule: timer.name },
        );
      if (isError) continue;

      const key = node.state.encode(next).join();
      if (!finished.has(key)) visit(expiriesIn(node, next), [...fired, timer]);
      finished.add(key);
    }
  };
  visit(first, []);
};

/** Returns a key of all that the properties and the state constraint observe of a node's state. */
const observableText = (instance: Instance, node: Node, state: object): string => {
  const { model, scenario } = instance;
  const conditions = [...Object.values(model.properties), scenario.within];
  const observations = new Set(
    conditions.flatMap((condition) => condition?.observation[node.role] ?? []),
  );
  return observationKeyOf(instance, observations, node, state);
};

/**
 * Returns a string that is equal for two states of a node if properties cannot tell them apart. It
 * joins the results of `observations`, the functions by which properties read a node. Each is
 * called for all values of the flags in its context, such as `up`, and gives "" if it throws.
 */
export const observationKeyOf = (
  instance: Instance,
  observations: Iterable<unknown>,
  node: Node,
  state: object,
): string => {
  const contexts = standingsOf(instance).map((standing) =>
    guardedContext({ ...node.context, ...standing }),
  );
  const texts = [...observations].flatMap((observe) =>
    contexts.map((context) => {
      const seen = attempt(() =>
        runObservationWithKey(() => (observe as ObserveFunction)(state, context), PLACE),
      );
      return seen instanceof InvalidModel ? "" : seen.text;
    }),
  );
  return texts.join(" ");
};

const PLACE = { rule: "observation" };
