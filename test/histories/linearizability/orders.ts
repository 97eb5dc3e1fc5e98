/** Brute-force reference checker: tries every order of a small history. */
import type {
  Call,
  Guarantee,
  HistorySpec,
  Operation,
  OwnObject,
} from "../../../checks/histories/linearizability/history.ts";
import { normalFormOf } from "../../../checks/histories/linearizability/normal-form.ts";
import { SEARCHED_OBJECTS } from "../../../checks/results/constants.ts";
import { holdsByDefinition } from "./sessions.ts";

type Step = (state: unknown, operation: Operation) => { readonly state: unknown } | null;

const precedesInTime = (one: Operation, other: Operation): boolean =>
  one.end !== null && one.end < other.start;

const precedesAtClient = (one: Operation, other: Operation): boolean =>
  one.client === other.client && precedesInTime(one, other);

/** Whether a valid order exists of all completed operations and any subset of the pending ones. */
const isOrdered = (
  left: readonly Operation[],
  state: unknown,
  step: Step,
  precedes: typeof precedesInTime,
): boolean =>
  left.every(({ end }) => end === null) ||
  left.some((operation) => {
    if (left.some((other) => precedes(other, operation))) return false;
    const after = step(state, operation);
    if (after === null) return false;
    return isOrdered(
      left.filter((other) => other !== operation),
      after.state,
      step,
      precedes,
    );
  });

export const isLinearizable = (operations: readonly Operation[], initial: unknown, step: Step) =>
  isOrdered(operations, initial, step, precedesInTime);

export const isSequential = (operations: readonly Operation[], initial: unknown, step: Step) =>
  isOrdered(operations, initial, step, precedesAtClient);

export const ORDERS = ["linearizable", "sequential"] as const;

export const KINDS = [...SEARCHED_OBJECTS, "own"] as const;
export type Kind = (typeof KINDS)[number];

/**
 * A stack that changes its state in place. Its calls have the names of built-in ones with other
 * meanings: `read` pops, `write` pushes and returns the size, and `add` waits for an element.
 */
const STACK: OwnObject = {
  initial: [],
  apply: (stack: unknown[], call: Call) => {
    if (call.do === "get") return { state: stack, answer: { top: stack.at(-1) ?? 0 } };
    if (call.do === "write") return { state: stack, answer: stack.push(call["value"]) };
    if (call.do === "read") return { state: stack, answer: stack.pop() ?? 0 };
    return stack.length === 0 ? null : { state: [], answer: null };
  },
  isRead: (call: Call) => call.do === "get",
};

/** The specification for an object whose initial state is the one in `INITIAL`. */
export const specOf = (kind: Kind, guarantee: Guarantee): HistorySpec => ({
  object: kind === "own" ? STACK : kind,
  guarantee,
  initial: kind === "store" ? "" : 0,
});

export const holdsByBruteForce = (
  all: readonly Operation[],
  { object, guarantee }: HistorySpec,
): boolean => {
  const kind = typeof object === "string" ? (object as Kind) : "own";
  if (guarantee === "linearizable") return isLinearizable(all, INITIAL[kind], STEPS[kind]);
  if (guarantee === "sequential") return isSequential(all, INITIAL[kind], STEPS[kind]);
  return holdsByDefinition(all, guarantee);
};

/** The verdict that `checkHistory` must give to a history for which the guarantee `holds` or not. */
export const verdictOf = (all: readonly Operation[], holds: boolean): string => {
  if (!holds) return "no";
  return all.some(({ answer }) => answer !== undefined && answer !== false) ? "yes" : "vacuous";
};

/** A history in the form that the algorithms take, and the way back for any subset of it. */
export const normalOf = (given: readonly Operation[], spec: HistorySpec) => {
  const all = normalFormOf(given, spec);
  const originalsOf = (some: readonly Operation[]) =>
    some.map((operation) => given[all.indexOf(operation)]!);
  return { all, originalsOf };
};

export const subsetsOf = (all: readonly Operation[]): readonly (readonly Operation[])[] =>
  Array.from({ length: 1 << all.length }, (_, bits) =>
    all.filter((_, at) => (bits >> at) % 2 === 1),
  );

/** Lifts a single object's step function to a map of independent objects, one per key. */
export const stepOfKeys =
  (initial: unknown, step: Step): Step =>
  (state, operation) => {
    const states = state as ReadonlyMap<string | null, unknown>;
    const { key } = operation;
    const after = step(states.has(key) ? states.get(key) : initial, operation);
    return after && { state: new Map([...states, [key, after.state]]) };
  };

const agrees = ({ answer }: Operation, given: unknown): boolean =>
  answer === undefined || answer === given;

export const INITIAL = {
  register: 0,
  store: {},
  queue: [],
  lock: "free",
  mutex: "release",
  counter: 0,
  "multi-register": {},
  own: "",
};

const incremented = (state: unknown, operation: Operation): ReturnType<Step> => {
  if (typeof state !== "number") return null;
  const sum = state + Number(operation.call["amount"]);
  return operation.answer === null || agrees(operation, sum) ? { state: sum } : null;
};

/** Sequential specifications of the objects, written independently of the code under test. */
export const STEPS: Readonly<Record<Kind, Step>> = {
  register: (state, operation) => {
    const { do: name, value, from, to } = operation.call;
    if (name === "read") return agrees(operation, state) ? { state } : null;
    if (name === "write") return { state: value };
    if (name === "delete") return { state: null };
    if (name === "increment") return incremented(state ?? 0, operation);
    if (!agrees(operation, state === from)) return null;
    return { state: state === from ? to : state };
  },
  store: (state, operation) => {
    const { key, call } = operation;
    const values = state as Readonly<Record<string, unknown>>;
    const value = values[key!] ?? "";
    if (call.do === "get") return agrees(operation, value) ? { state } : null;
    if (call.do === "delete") return { state: { ...values, [key!]: "" } };
    if (call.do === "increment") {
      const after = incremented(value === "" ? 0 : value, operation);
      return after && { state: { ...values, [key!]: after.state } };
    }
    if (call.do === "append" && typeof value !== "string") return null;
    const next = call.do === "put" ? call["value"] : `${value as string}${call["value"] as string}`;
    return { state: { ...values, [key!]: next } };
  },
  queue: (state, operation) => {
    const values = state as readonly unknown[];
    if (operation.call.do === "enqueue") return { state: [...values, operation.call["value"]] };
    return agrees(operation, values[0] ?? null) ? { state: values.slice(1) } : null;
  },
  lock: (state, { client, call }) => {
    if (call.do === "acquire") return state === "free" ? { state: `held by ${client}` } : null;
    return state === `held by ${client}` ? { state: "free" } : null;
  },
  mutex: (last, { call }) => (call.do === last ? null : { state: call.do }),
  counter: (state, operation) => {
    if (operation.call.do !== "read") return incremented(state, operation);
    return agrees(operation, state) ? { state } : null;
  },
  "multi-register": (state, { call, answer }) => {
    const values = { ...(state as Record<string, unknown>) };
    for (const [kind, key, value] of (answer ?? call["value"]) as [string, string, unknown][]) {
      if (kind === "w") values[key] = value;
      else if (answer !== undefined && value !== (values[key] ?? 0)) return null;
    }
    return { state: values };
  },
  // The digits of the stack's elements, the top first.
  own: (state, operation) => {
    const { call, answer } = operation;
    const digits = state as string;
    const top = Number(digits[0] ?? 0);
    if (call.do === "add") return digits === "" ? null : { state: "" };
    if (call.do === "read") return agrees(operation, top) ? { state: digits.slice(1) } : null;
    if (call.do === "get")
      return answer === undefined || (answer as { top: number }).top === top ? { state } : null;
    const pushed = `${call["value"] as number}${digits}`;
    return agrees(operation, pushed.length) ? { state: pushed } : null;
  },
};
