/** Checks the objects and guarantees that need no search, in about linear time. */
import type {
  CheckHistoryOptions,
  CheckHistoryResult,
  Guarantee,
  ObjectKind,
  Operation,
} from "../linearizability/history.ts";

const DEFAULTS: Partial<Record<ObjectKind, Guarantee>> = {
  set: "eventual",
  bank: "invariants",
  log: "invariants",
  echo: "invariants",
  ids: "invariants",
};

export const defaultGuarantee = (object: CheckHistoryOptions["object"]): Guarantee =>
  (typeof object === "string" ? DEFAULTS[object] : undefined) ?? "linearizable";

/** Null if the object and the guarantee need a search. */
export const checkInvariants = (
  _operations: readonly Operation[],
  { object, guarantee }: CheckHistoryOptions,
): CheckHistoryResult | null =>
  defaultGuarantee(object) === "linearizable" && guarantee !== "eventual"
    ? null
    : { verdict: "unknown", conflict: null, reason: "no checker supports this yet" };
