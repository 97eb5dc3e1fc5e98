/** Calls an operation of the implementation that may answer later, refuse, or never answer. */
import type { Incarnation } from "../kernel/interfaces.ts";
import { raise } from "../kernel/lifecycle.ts";
import type { Replica } from "./options.ts";

const DEFECTS = new Set([
  "TypeError",
  "ReferenceError",
  "RangeError",
  "SyntaxError",
  "AssertionError",
]);

/** The messages of the TypeErrors by which `fetch` reports a failure of the network. */
const FETCH_FAILURES = new Set(["fetch failed", "terminated"]);

/** Whether an error shows a defect, and not a refusal such as "not the leader". */
export const isDefectError = (error: unknown): boolean => {
  const { name, message } = Object(error) as Error;
  return DEFECTS.has(name) && !FETCH_FAILURES.has(message);
};

/**
 * A request that is answered through a callback. A promise's answer arrives only after the code that
 * follows it, and so would be lost if the node crashes at a later write of the same step.
 */
export class CallbackRequest {
  readonly send: (answer: (result: unknown) => void, refuse: (reason: string) => void) => void;

  constructor(send: CallbackRequest["send"]) {
    this.send = send;
  }
}

/** A replica as the contract calls it: any request, even a read, may return a `CallbackRequest`. */
export type CalledReplica = Omit<Replica, "read"> & { readonly read?: () => unknown };

/**
 * Passes the result of `operation`, or its refusal, to a callback, unless the process has crashed
 * by then. A defect counts as an uncaught error of the process.
 * @param onResult also learns whether the result was returned directly, without a promise or callback.
 */
export const performRequest = (
  process: Incarnation,
  name: keyof Replica,
  operation: () => unknown,
  onResult: (result: unknown, isDirect: boolean) => void,
  onRefusal: (error: unknown) => void,
): void => {
  const succeed = (result: unknown, isDirect = false): void => {
    if (process.isAlive) onResult(result, isDirect);
  };
  const fail = (error: unknown): void => {
    if (!process.isAlive) return;
    if (isDefectError(error)) return raise(process, error, false);
    process.run.assume({ kind: "refusing-errors", operation: name }, "pass");
    onRefusal(error);
  };

  let result: unknown;
  try {
    result = operation();
    if (result instanceof CallbackRequest) return result.send(succeed, onRefusal);
  } catch (error) {
    return fail(error);
  }
  if (typeof Object(result).then === "function") void Promise.resolve(result).then(succeed, fail);
  else succeed(result, true);
};
