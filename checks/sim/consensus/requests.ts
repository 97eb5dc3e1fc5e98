/** Calls an operation of the implementation that may answer later, refuse, or never answer. */
import type { Incarnation } from "../kernel/interfaces.ts";
import { raise } from "../kernel/lifecycle.ts";

const DEFECTS = new Set([
  "TypeError",
  "ReferenceError",
  "RangeError",
  "SyntaxError",
  "AssertionError",
]);

/**
 * Whether an error shows a defect, and not a refusal such as "not the leader". `fetch` reports a
 * network failure as a TypeError with a `cause`.
 */
const isDefect = (error: unknown): boolean => {
  const { name, cause } = Object(error) as Error;
  return DEFECTS.has(name) && cause === undefined;
};

/**
 * Passes the result of `operation`, or its refusal, to a callback, unless the process has crashed
 * by then. A defect counts as an uncaught error of the process.
 */
export const performRequest = (
  process: Incarnation,
  operation: () => unknown,
  onResult: (result: unknown) => void,
  onRefusal: (error: unknown) => void,
): void => {
  const succeed = (result: unknown): void => {
    if (process.isAlive) onResult(result);
  };
  const fail = (error: unknown): void => {
    if (isDefect(error)) raise(process, error, false);
    else if (process.isAlive) onRefusal(error);
  };

  let result: unknown;
  try {
    result = operation();
  } catch (error) {
    return fail(error);
  }
  if (typeof Object(result).then === "function") void Promise.resolve(result).then(succeed, fail);
  else succeed(result);
};
