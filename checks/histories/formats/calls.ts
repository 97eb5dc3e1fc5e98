/** The calls of Jepsen, in the words of our objects. */
import { UsageError } from "../../base/errors.ts";
import type { Json } from "../../results/trace.ts";
import { callsOf } from "../linearizability/calls.ts";
import type { Call, Operation } from "../linearizability/history.ts";
import { briefly } from "./entry.ts";

/** Reads a call and its answer, which are both written as one `value`. */
interface Notation {
  /** @throws UsageError if the value is not one for such a call */
  readonly callOf: (value: Json, line: number) => Call;
  readonly answerOf: (value: Json) => Json;
}

const answersNothing = (): null => null;
const answersValue = (value: Json): Json => value;

const command = (name: string): Notation => ({
  callOf: () => ({ do: name }),
  answerOf: answersNothing,
});
const question = (name: string): Notation => ({
  callOf: () => ({ do: name }),
  answerOf: answersValue,
});
const change = (name: string): Notation => ({
  callOf: (value) => ({ do: name, value }),
  answerOf: answersNothing,
});

const compareAndSet: Notation = {
  callOf: (value, line) => {
    if (!Array.isArray(value) || value.length !== 2)
      throw wrong(line, "[FROM, TO] of a compare-and-set", value);
    return { do: "compare-and-set", from: value[0], to: value[1] };
  },
  answerOf: () => true,
};

const add: Notation = {
  callOf: (value, line) => {
    const amount = value ?? 1;
    if (typeof amount !== "number") throw wrong(line, "a number to add", value);
    return { do: "add", amount };
  },
  answerOf: answersNothing,
};

const NOTATIONS: ReadonlyMap<string, Notation> = new Map([
  ["read", question("read")],
  ["write", change("write")],
  ["cas", compareAndSet],
  ["compare-and-set", compareAndSet],
  ["get", question("get")],
  ["put", change("put")],
  ["append", change("append")],
  ["enqueue", change("enqueue")],
  ["dequeue", question("dequeue")],
  ["acquire", command("acquire")],
  ["release", command("release")],
  ["add", add],
]);

/** A call by Jepsen's name. @throws UsageError if there is none, or not with such a value */
export const callNamed = (name: string, value: Json, line: number): Call =>
  notationOf(name, line).callOf(value, line);

/** The answer to a call, from the value that Jepsen has for both. */
export const answerTo = (name: string, value: Json, line: number): Json =>
  notationOf(name, line).answerOf(value);

const notationOf = (name: string, line: number): Notation => {
  const notation = NOTATIONS.get(name);
  if (notation !== undefined) return notation;
  if (name === "txn")
    throw new UsageError(`${line}: this is a transaction, which strategos transactions judges`);
  throw wrong(line, `one of the calls ${[...NOTATIONS.keys()].join(", ")}`, name);
};

const wrong = (line: number, expected: string, actual: Json): UsageError =>
  new UsageError(`${line}: expected ${expected}; actual ${briefly(actual)}`);

/** The names of a register's calls where each key is a register of its own. */
const OF_STORE: ReadonlyMap<string, string> = new Map([
  ["read", "get"],
  ["write", "put"],
]);

/**
 * Names the calls as a store does, unless some are those of another object with keys. It changes
 * them in place, since a copy would double the memory of a history.
 */
export const renameForStore = (operations: readonly Operation[]): void => {
  const ofStore = new Set([...callsOf("store"), ...OF_STORE.keys()]);
  if (!operations.every(({ key, call }) => key === null || ofStore.has(call.do))) return;
  for (const { key, call } of operations)
    if (key !== null) Object.assign(call, { do: OF_STORE.get(call.do) ?? call.do });
};
