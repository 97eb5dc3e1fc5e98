/** Rewrites calls that others can express, so that the algorithms have fewer kinds to know. */
import type { Json } from "../../results/trace.ts";
import type { HistorySpec, Operation } from "./history.ts";
import { withFootprints } from "./multi-register.ts";
import { opaque } from "./own-object.ts";

/**
 * Returns one operation for each given one, in the same order. A `delete` becomes a write, an `add`
 * that returns the sum an `increment`, and the calls of a multi-register or of the user's own object
 * become `query` if they are read-only, else `update`.
 */
export const normalFormOf = (
  operations: readonly Operation[],
  { object, initial }: HistorySpec,
): readonly Operation[] => {
  if (typeof object !== "string") return operations.map((one) => opaque(one, object));
  if (object === "multi-register") return withFootprints(operations);
  const clear = { do: object === "store" ? "put" : "write", value: absentValue(initial) };
  return operations.map((operation) => {
    const { call, answer } = operation;
    if (call.do === "delete") return { ...operation, call: clear };
    const returnsSum = call.do === "add" && typeof answer === "number";
    return returnsSum ? { ...operation, call: { ...call, do: "increment" } } : operation;
  });
};

/** What a read returns if there is no value: null, unless keys start as empty strings. */
export const absentValue = (initial: unknown): Json => (initial === "" ? "" : null);
