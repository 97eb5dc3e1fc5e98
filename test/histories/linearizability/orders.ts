/** Brute-force reference checker: tries every order of a small history. */
import type {
  Guarantee,
  SearchedKind,
  Operation,
  HistorySpec,
} from "../../../checks/histories/linearizability/history.ts";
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

/** The specification for an object whose initial state is the one in `INITIAL`. */
export const specOf = (object: SearchedKind, guarantee: Guarantee): HistorySpec => ({
  object,
  guarantee,
  initial: object === "store" ? "" : 0,
});

export const holdsByBruteForce = (
  all: readonly Operation[],
  { object, guarantee }: HistorySpec,
): boolean => {
  if (guarantee === "linearizable")
    return isLinearizable(all, INITIAL[object as SearchedKind], STEPS[object]!);
  if (guarantee === "sequential")
    return isSequential(all, INITIAL[object as SearchedKind], STEPS[object]!);
  return holdsByDefinition(all, guarantee);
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

export const INITIAL = { register: 0, store: {}, queue: [], lock: "free", counter: 0 };

/** Sequential specifications of the objects, written independently of the code under test. */
export const STEPS: Readonly<Record<string, Step>> = {
  register: (state, operation) => {
    const { do: name, value, from, to } = operation.call;
    if (name === "read") return agrees(operation, state) ? { state } : null;
    if (name === "write") return { state: value };
    if (!agrees(operation, state === from)) return null;
    return { state: state === from ? to : state };
  },
  store: (state, operation) => {
    const { key, call } = operation;
    const values = state as Readonly<Record<string, unknown>>;
    const value = values[key!] ?? "";
    if (call.do === "get") return agrees(operation, value) ? { state } : null;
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
  counter: (state, operation) => {
    const { do: name, amount } = operation.call;
    if (name === "add") return { state: Number(state) + Number(amount) };
    return agrees(operation, state) ? { state } : null;
  },
};
