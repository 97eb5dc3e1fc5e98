/**
 * Objects that several clients share, such as a register or a queue. Each is given by what a call
 * does and answers if nothing else happens in the meantime; checkers of histories compare with it
 * what clients saw.
 */
import { equal } from "./collections.ts";

export interface SharedObject<State, Call, Answer> {
  readonly initial: State;
  /** Null: the call cannot take effect now, such as taking a lock that another client holds. */
  readonly apply: (state: State, call: Call) => Effect<State, Answer> | null;
  /** Whether a call never changes the state. Without an answer it might as well not be made. */
  readonly isRead?: (call: Call) => boolean;
}

interface Effect<State, Answer> {
  readonly state: State;
  /** Null for a call that only says that it is done. */
  readonly answer: Answer;
}

export type RegisterCall<Value> =
  | { readonly do: "read" }
  | { readonly do: "write"; readonly value: Value }
  /** Writes `to` if the register has the value `from`; answers whether it had. */
  | { readonly do: "compare-and-set"; readonly from: Value; readonly to: Value };

/** @param initial the value before the first write. */
export const register = <Value>(
  initial: Value,
): SharedObject<Value, RegisterCall<Value>, Value | boolean | null> => ({
  initial,
  apply: (value, call) => {
    if (call.do === "read") return { state: value, answer: value };
    if (call.do === "write") return { state: call.value, answer: null };
    const isExpected = equal(value, call.from);
    return { state: isExpected ? call.to : value, answer: isExpected };
  },
  isRead: (call) => call.do === "read",
});

export type QueueCall<Value> =
  | { readonly do: "enqueue"; readonly value: Value }
  /** Answers the first value; null if there is none. */
  | { readonly do: "dequeue" };

export const queue = <Value>(): SharedObject<readonly Value[], QueueCall<Value>, Value | null> => ({
  initial: [],
  apply: (values, call) =>
    call.do === "enqueue"
      ? { state: [...values, call.value], answer: null }
      : { state: values.slice(1), answer: values[0] ?? null },
});

export interface LockCall {
  readonly do: "acquire" | "release";
}

/**
 * Whether it is held. Calls do not say who makes them, so this assumes that clients release only
 * what they hold: the release of any other client would free the lock too.
 */
export const lock: SharedObject<boolean, LockCall, null> = {
  initial: false,
  apply: (isHeld, call) =>
    isHeld === (call.do === "release") ? { state: !isHeld, answer: null } : null,
};

export type CounterCall = { readonly do: "add"; readonly amount: number } | { readonly do: "read" };

export const counter: SharedObject<number, CounterCall, number | null> = {
  initial: 0,
  apply: (count, call) =>
    call.do === "add"
      ? { state: count + call.amount, answer: null }
      : { state: count, answer: count },
  isRead: (call) => call.do === "read",
};
