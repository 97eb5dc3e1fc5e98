/**
 * The only file that calls the user's protocol code. Callers pass frozen input. Mutation,
 * exceptions, Promises and malformed return values become `InvalidModel`.
 */
import type { Context, Outcome, Rule, Send } from "../../models/language/protocol.ts";
import { InvalidModel, type FaultPlace, WrongCall } from "../base/errors.ts";
import { isPromise } from "../base/thenable.ts";
import { described } from "./schema/print.ts";
import { firstDifference } from "./difference.ts";
import { isMutation } from "./freeze.ts";
import { messageOf } from "./missing-exports.ts";
import { enter, expectDeterministic, hasReadHost, leave } from "./moments.ts";

export type AnyRule = Rule<object, object, Context>;
export type RuleResult = Outcome<object> | null;

/**
 * Calls a rule once. Returns null if the rule is not enabled.
 * @throws InvalidModel if the rule mutates its input, throws, or returns an invalid value.
 */
export const applyRule = (
  rule: (state: object, event: object, context: Context) => RuleResult,
  state: object,
  event: object,
  context: Context,
  place: FaultPlace,
): RuleResult => {
  // Hot path, so allocate no closure: most calls, especially with Byzantine messages, return null.
  let answer: unknown;
  enter();
  try {
    answer = rule(state, event, context);
  } catch (error) {
    throw faultOf(error, place, () => {
      const copy = structuredClone({ state, event });
      attempt(() => rule(copy.state, copy.event, context));
      return firstDifference({ state, event }, copy);
    });
  } finally {
    leave();
  }
  if (hasReadHost()) expectDeterministic(answer, () => rule(state, event, context), place);
  return checkedOutcome(answer, place);
};

/**
 * Calls a function of the model other than a rule.
 * @throws InvalidModel if it throws, is asynchronous, or depends on the clock or on randomness.
 */
export const callModel = <T>(call: () => T, place: FaultPlace): T => {
  let answer: T;
  enter();
  try {
    answer = call();
  } catch (error) {
    throw faultOf(error, place, () => null);
  } finally {
    leave();
  }
  if (isPromise(answer)) throw new InvalidModel("it is asynchronous", place);
  if (hasReadHost()) expectDeterministic(answer, call, place);
  return answer;
};

/** Wraps an exception as `InvalidModel`. `mutated` finds the field if frozen input was written. */
const faultOf = (error: unknown, place: FaultPlace, mutated: () => string | null): InvalidModel => {
  if (error instanceof InvalidModel) return error;
  if (error instanceof WrongCall) return new InvalidModel(error.message, place);
  const text = error instanceof Error ? messageOf(error) : String(error);
  if (!isMutation(error)) return new InvalidModel(`it throws: ${text}`, place);
  const field = mutated() ?? place.field ?? /property '?([A-Za-z_]\w*)/.exec(text)?.[1];
  return new InvalidModel(`it mutates its input: ${text}`, { ...place, ...(field && { field }) });
};

/** Runs a function and ignores exceptions. Used to observe a rule's writes to an unfrozen copy. */
const attempt = (act: () => unknown): void => {
  try {
    act();
  } catch {
    return;
  }
};

export const checkedOutcome = (answer: unknown, place: FaultPlace): RuleResult => {
  if (answer === null) return null;
  if (isPromise(answer)) throw new InvalidModel("it is asynchronous", place);
  if (isOutcome(answer)) return answer;
  throw new InvalidModel(`expected null or become(...), actual ${described(answer)}`, place);
};

const isOutcome = (answer: unknown): answer is Outcome<object> =>
  typeof answer === "object" &&
  answer !== null &&
  "state" in answer &&
  "sends" in answer &&
  Array.isArray(answer.sends) &&
  answer.sends.every(isSend);

const isSend = (send: unknown): send is Send =>
  typeof send === "object" && send !== null && "to" in send && Array.isArray(send.to);
