/** Recognises sets and banks, whose calls have the same names as those of other objects. */
import type { ObjectKind, Operation } from "../linearizability/history.ts";
import { SHAPES } from "./shapes.ts";

/** Null if the names of the calls decide. */
export const invariantObjectOf = (operations: readonly Operation[]): ObjectKind | null => {
  const update = operations.find(({ call }) => call.do !== "read")?.call;
  if (update !== undefined) return update.do === "add" && "value" in update ? "set" : null;
  const { answer } = operations.find(({ end }) => end !== null) ?? {};
  if (SHAPES.list(answer)) return "set";
  return SHAPES["map of balances"](answer) ? "bank" : null;
};
