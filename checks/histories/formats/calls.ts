/** Translates Jepsen's operations (`:f` and `:value`) to this checker's calls and responses. */
import { UsageError } from "../../base/errors.ts";
import type { Json } from "../../results/trace.ts";
import { callsOf } from "../linearizability/validate.ts";
import type { Call, Operation } from "../linearizability/history.ts";
import { briefly } from "./entry.ts";

/** Decodes Jepsen's `value` field, which holds both an operation's arguments and its result. */
interface Notation {
  /** @throws UsageError if the value is not a valid argument for this operation */
  readonly callOf: (value: Json, line: number) => Call;
  readonly responseOf: (value: Json) => Json;
}

const returnsNothing = (): null => null;
const returnsValue = (value: Json): Json => value;

const command = (name: string): Notation => ({
  callOf: () => ({ do: name }),
  responseOf: returnsNothing,
});
const query = (name: string): Notation => ({
  callOf: () => ({ do: name }),
  responseOf: returnsValue,
});
const change = (name: string): Notation => ({
  callOf: (value) => ({ do: name, value }),
  responseOf: returnsNothing,
});

const compareAndSet: Notation = {
  callOf: (value, line) => {
    if (!Array.isArray(value) || value.length !== 2)
      throw syntaxError(line, "[FROM, TO] of a compare-and-set", value);
    return { do: "compare-and-set", from: value[0], to: value[1] };
  },
  responseOf: () => true,
};

const add: Notation = {
  callOf: (value, line) => {
    const amount = value ?? 1;
    if (typeof amount !== "number") throw syntaxError(line, "a number to add", value);
    return { do: "add", amount };
  },
  responseOf: returnsNothing,
};

const NOTATIONS: ReadonlyMap<string, Notation> = new Map([
  ["read", query("read")],
  ["write", change("write")],
  ["cas", compareAndSet],
  ["compare-and-set", compareAndSet],
  ["get", query("get")],
  ["put", change("put")],
  ["append", change("append")],
  ["enqueue", change("enqueue")],
  ["dequeue", query("dequeue")],
  ["acquire", command("acquire")],
  ["release", command("release")],
  ["add", add],
]);

/** Builds a call from Jepsen's `:f` and `:value`. @throws UsageError if either is invalid */
export const callNamed = (name: string, value: Json, line: number): Call =>
  notationOf(name, line).callOf(value, line);

/** Extracts an operation's response from the `:value` of its Jepsen completion. */
export const responseTo = (name: string, value: Json, line: number): Json =>
  notationOf(name, line).responseOf(value);

const notationOf = (name: string, line: number): Notation => {
  const notation = NOTATIONS.get(name);
  if (notation !== undefined) return notation;
  if (name === "txn")
    throw new UsageError(`${line}: this is a transaction, which strategos transactions checks`);
  throw syntaxError(line, `one of the calls ${[...NOTATIONS.keys()].join(", ")}`, name);
};

const syntaxError = (line: number, expected: string, actual: Json): UsageError =>
  new UsageError(`${line}: expected ${expected}; actual ${briefly(actual)}`);

/** Maps register operations to key-value store operations, for histories with keys. */
const STORE_NAMES: ReadonlyMap<string, string> = new Map([
  ["read", "get"],
  ["write", "put"],
]);

/**
 * Renames keyed reads and writes to `get` and `put`, unless the history has keyed operations that a
 * store lacks. Works in place, since a copy would double the history's memory.
 */
export const renameForStore = (operations: readonly Operation[]): void => {
  const ofStore = new Set([...callsOf("store"), ...STORE_NAMES.keys()]);
  if (!operations.every(({ key, call }) => key === null || ofStore.has(call.do))) return;
  for (const { key, call } of operations)
    if (key !== null) Object.assign(call, { do: STORE_NAMES.get(call.do) ?? call.do });
};
