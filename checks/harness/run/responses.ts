/** Validates the responses that the user's `invoke` function returns during a workload's run. */
import { UsageError } from "../../base/errors.ts";
import { truncated } from "../../base/text.ts";
import type { ObjectKind } from "../../histories/linearizability/history.ts";
import { callErrorOf } from "../../histories/linearizability/validate.ts";
import type { Json } from "../../results/trace.ts";
import type { Request } from "./recorder.ts";

const ACKNOWLEDGED = new Set(
  "write put append delete enqueue acquire release add transfer commit-offsets".split(" "),
);

/** Whether a call has no result, so that whatever a client returns for it is ignored. */
export const returnsNoResult = (request: Request): boolean => ACKNOWLEDGED.has(request.do);

const jsonExcerpt = (value: unknown): string => truncated(JSON.stringify(value), 200);

/** @throws UsageError if the checker would refuse the call or its response. */
export const expectValid = (call: Request, answer: Json, object: ObjectKind): void => {
  const error = callErrorOf({ call, answer }, object);
  if (error !== null)
    throw new UsageError(`invoke(${jsonExcerpt(call)}): ${truncated(error, 400)}`);
};

/**
 * Checks that a transaction's response repeats the requested steps. The checker takes the steps
 * from the response, and would overlook any that are missing.
 * @throws UsageError if the steps differ in more than the results of reads.
 */
export const expectSameSteps = ({ do: kind, value }: Request, answer: Json): void => {
  if (kind !== "txn" || withoutResults(answer) === withoutResults(value)) return;
  const [expected, actual] = [value, answer].map(jsonExcerpt);
  throw new UsageError(
    `invoke must return the steps ${expected} with the results of their reads; actual ${actual}`,
  );
};

const withoutResults = (steps: unknown): string =>
  JSON.stringify(
    Array.isArray(steps) ? steps.map((step) => (step?.[0] === "r" ? ["r", step[1]] : step)) : null,
  );
