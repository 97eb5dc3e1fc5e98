/** Infers the object of a history from its calls, and gives these the form that it expects. */
import { UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import type { Json } from "../../results/trace.ts";
import { OBJECTS, type ObjectKind, type Operation } from "../linearizability/history.ts";
import { callsOf } from "../linearizability/validate.ts";
import { isList } from "./entry.ts";
import { computable } from "./numbers.ts";

/** A store's names for the calls of a register. */
const STORE_NAMES: ReadonlyMap<string, string> = new Map([
  ["read", "get"],
  ["write", "put"],
]);

/**
 * The first object that has all calls of a history or, failing that, its first call. Only values
 * tell a set from a counter, and a bank without transfers from a register.
 */
export const objectOf = (operations: readonly Operation[]): ObjectKind => {
  const names = new Set<string>();
  for (const { call } of operations) names.add(call.do);
  const isKeyed = operations.some(({ key }) => key !== null);
  const has = (object: ObjectKind, name: string): boolean =>
    callsOf(object).includes(
      object === "store" && isKeyed ? (STORE_NAMES.get(name) ?? name) : name,
    );
  const candidates = OBJECTS.filter((object) => object !== "register" || !isKeyed);
  const withCalls = (some: readonly string[]): ObjectKind | undefined =>
    candidates.find((object) => some.every((name) => has(object, name)));
  const usual = isKeyed ? "store" : "register";
  const object = withCalls([...names]) ?? withCalls([...names].slice(0, 1)) ?? usual;
  if (object === "counter" && !names.has("increment") && operations.some(isOfSet)) return "set";
  const onlyReads = object === "register" && names.size === 1 && names.has("read");
  return onlyReads && operations.some(({ answer }) => isBalances(answer)) ? "bank" : object;
};

const isOfSet = ({ call, answer }: Operation): boolean =>
  isList(answer) || call["value"] !== undefined;

const isBalances = (answer: Json | undefined): boolean => {
  const accounts = isRecord(answer) ? Object.entries(answer) : [];
  return (
    accounts.length > 1 &&
    accounts.every(([account, balance]) => /^\d+$/.test(account) && typeof balance === "number")
  );
};

/**
 * Adapts operations to their object, in place, since a copy would double the history's memory.
 * @throws UsageError for a number that is too large to compute with, or a list's transaction
 */
export const adaptTo = (object: ObjectKind, operations: readonly Operation[]): void => {
  for (const operation of operations) {
    const { key, call, answer, line } = operation;
    const name = object === "store" && key !== null ? STORE_NAMES.get(call.do) : undefined;
    if (name !== undefined) (call as { do: string }).do = name;
    if (call.do === "txn" && isList(call["value"]) && call["value"].some(isAppend))
      throw new UsageError(`${line}: this is a transaction, which strategos transactions checks`);
    const { amount } = call;
    if (object === "set" && amount !== undefined)
      Object.assign(operation, { call: { do: call.do, value: amount } });
    else if (typeof amount === "string") Object.assign(call, { amount: computable(amount, line) });
    if (typeof answer === "string" && (object === "counter" || call.do === "increment"))
      Object.assign(operation, { answer: computable(answer, line) });
  }
};

const isAppend = (step: Json): boolean => isList(step) && step[0] === "append";
