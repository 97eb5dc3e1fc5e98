/** Objects whose state may be unknown, so that a search can skip a stretch of a history. */
import type { Call, ObjectKind, Operation } from "./history.ts";
import type { AnyObject } from "./objects.ts";
import { observedBy } from "./values.ts";

/** A call that leaves an object of one key in any state. No client makes it. */
export const ANYTHING: Call = { do: "anything" };

/** Adds the call `ANYTHING` to an object of one key. */
export const withAnything = (object: AnyObject, kind: ObjectKind): AnyObject =>
  kind === "queue" ? withAnyElements(object) : withAnyState(object);

const ANY_STATE = { is: "any" };

/** All answers are allowed in an unknown state, until one tells the state. */
const withAnyState = (object: AnyObject): AnyObject => ({
  ...object,
  apply: (state, operation) => {
    const { call, answer } = operation;
    if (call === ANYTHING) return { state: ANY_STATE, answer };
    const before = state === ANY_STATE ? stateBefore(operation) : state;
    return before === undefined ? { state, answer } : object.apply(before, operation);
  },
});

/** A state in which an operation gets its answer; undefined unless all such lead to one state. */
const stateBefore = (operation: Operation): unknown => {
  const { call, client } = operation;
  if (call.do === "write" || call.do === "put" || call.do === "acquire") return null;
  return call.do === "release" ? client : observedBy(operation);
};

/** An unknown queue is a number: the fewest elements that it has. Once empty, it is known again. */
const withAnyElements = (queue: AnyObject): AnyObject => ({
  ...queue,
  apply: (state, operation) => {
    const { call, answer } = operation;
    if (call === ANYTHING) return { state: 0, answer };
    if (typeof state !== "number") return queue.apply(state, operation);
    if (call.do === "enqueue") return { state: state + 1, answer };
    if (answer !== null) return { state: Math.max(0, state - 1), answer };
    return state === 0 ? { state: queue.initial, answer } : null;
  },
});
