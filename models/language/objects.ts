/**
 * Sequential specifications of shared objects, such as a register or a queue: the effect and the
 * response of each call. Linearizability checkers compare client histories against them.
 */
import { refuse } from "./arguments.ts";
import { equal } from "./collections.ts";

/**
 * How an object such as a register or a queue behaves when it gets one call at a time.
 * `linearizable` compares a service with it.
 * @category Consistency
 */
export interface SharedObject<State, Call, Answer> {
  /** The object's state before any call. */
  readonly initial: State;
  /**
   * Returns the next state and the response; null if the call blocks, as on a lock that is held.
   *
   * @example
   * ```ts
   * import { counter } from "strategos/model";
   *
   * counter.apply(1, { do: "add", amount: 2 }); // => { state: 3, answer: null }
   * ```
   */
  readonly apply: (state: State, call: Call) => Effect<State, Answer> | null;
  /** Whether a call is read-only. A read-only call that gets no response can be ignored. */
  readonly isRead?: (call: Call) => boolean;
}

interface Effect<State, Answer> {
  readonly state: State;
  /** The response to the call; null for a plain acknowledgement. */
  readonly answer: Answer;
}

/**
 * A client's call on a `register`: a read, a write or a compare-and-set.
 * @category Consistency
 */
export type RegisterCall<Value> =
  | { readonly do: "read" }
  | { readonly do: "write"; readonly value: Value }
  /** Writes `to` if the register holds `from`, and returns whether it did. */
  | { readonly do: "compare-and-set"; readonly from: Value; readonly to: Value };

const REGISTER_CALLS =
  '{ do: "read" }, { do: "write", value } or { do: "compare-and-set", from, to }';

/**
 * Describes a single value with read, write and compare-and-set, as an object for `linearizable`.
 * `initial` is its value before any write.
 *
 * @example
 * ```ts
 * import { int, linearizable, register, registerOf } from "strategos/model";
 *
 * const calls = linearizable(register(0), registerOf(int(0, 3)));
 * ```
 * @category Consistency
 */
export const register = <Value>(
  initial: Value,
): SharedObject<Value, RegisterCall<Value>, Value | boolean | null> => {
  if (typeof initial === "function") refuse("the initial value, not its schema", "register(0)");
  return {
    initial,
    apply: (value, call) => {
      if (call.do === "read") return { state: value, answer: value };
      if (call.do === "write") return { state: call.value, answer: null };
      if ((call.do as string) !== "compare-and-set" && !("to" in call))
        refuse("a call of a register", REGISTER_CALLS);
      const isExpected = equal(value, call.from);
      return { state: isExpected ? call.to : value, answer: isExpected };
    },
    isRead: (call) => call.do === "read",
  };
};

/**
 * A client's call on a `queue`, which adds a value at the end or takes the first.
 * @category Consistency
 */
export type QueueCall<Value> =
  | { readonly do: "enqueue"; readonly value: Value }
  /** Removes and returns the first value of the queue; null if the queue is empty. */
  | { readonly do: "dequeue" };

/**
 * Describes a first-in, first-out queue, as an object for `linearizable`. It starts empty, and its
 * length is not limited.
 *
 * @example
 * ```ts
 * import { int, linearizable, queue, Schema as S } from "strategos/model";
 *
 * const Job = int(1, 2);
 * const calls = linearizable(queue<number>(), {
 *   state: S.Array(Job),
 *   call: S.Union(
 *     S.Struct({ do: S.Literal("enqueue"), value: Job }),
 *     S.Struct({ do: S.Literal("dequeue") }),
 *   ),
 *   answer: S.NullOr(Job),
 * });
 * ```
 * @category Consistency
 */
export const queue: <Value>() => SharedObject<readonly Value[], QueueCall<Value>, Value | null> = (
  ...extra: readonly unknown[]
) => {
  if (
    extra.some(
      (argument) =>
        typeof argument === "number" || (Array.isArray(argument) && argument.length > 0),
    )
  )
    refuse("no arguments", "queue(), which starts empty and has no capacity");
  return {
    initial: [],
    apply: (values, call) =>
      call.do === "enqueue"
        ? { state: [...values, call.value], answer: null }
        : { state: values.slice(1), answer: values[0] ?? null },
  };
};

/**
 * A client's call on a `lock`, which acquires or releases it.
 * @category Consistency
 */
export interface LockCall {
  readonly do: "acquire" | "release";
}

/**
 * A mutex, as an object for `linearizable`. Its state is whether it is held. Calls do not identify
 * the client, so this assumes that only the holder releases it: a release by any other client would
 * also free the lock.
 * @category Consistency
 */
export const lock: SharedObject<boolean, LockCall, null> = {
  initial: false,
  apply: (isHeld, call) =>
    isHeld === (call.do === "release") ? { state: !isHeld, answer: null } : null,
};

/**
 * A client's call on a `counter`, which adds to it or reads it.
 * @category Consistency
 */
export type CounterCall = { readonly do: "add"; readonly amount: number } | { readonly do: "read" };

/**
 * A number that starts at 0 and that clients add to and read, as an object for `linearizable`.
 * @category Consistency
 */
export const counter: SharedObject<number, CounterCall, number | null> = {
  initial: 0,
  apply: (count, call) =>
    call.do === "add"
      ? { state: count + call.amount, answer: null }
      : { state: count, answer: count },
  isRead: (call) => call.do === "read",
};
