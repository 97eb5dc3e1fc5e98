/**
 * The responses in Jepsen's files that have two readings. A read of nil can mean that there was no
 * value, or that the client did not learn it. A failed compare-and-set can mean that the value
 * differed, or that nothing was compared. Only the reading that keeps them shows a lost write.
 */
import type { Json } from "../../results/trace.ts";
import { byInvocation, type Operation } from "./history.ts";

/** Whether a step in the response of a transaction is a read of nil. */
export const isNilStep = (step: Json | undefined): boolean =>
  Array.isArray(step) && step[0] === "r" && step[2] === null;

/** The kind of caveat that a pass gets if it depends on skipping this call. */
export const ambiguityOf = ({ call }: Operation) =>
  call.do === "compare-and-set" ? "failed-cas" : "reads-of-nil";

/** A transaction has one ambiguous response for each of its reads of nil. */
export const countAmbiguousResponses = (calls: readonly Operation[]): number =>
  calls.reduce(
    (sum, { answer }) => sum + (Array.isArray(answer) ? answer.filter(isNilStep).length : 1),
    0,
  );

/** Restores skipped calls. A transaction that has lost only some of its steps is replaced. */
export const withAmbiguousCalls = (
  operations: readonly Operation[],
  ambiguous: readonly Operation[],
): readonly Operation[] => {
  const restored = new Set(ambiguous.map(({ start }) => start));
  return byInvocation([...operations.filter(({ start }) => !restored.has(start)), ...ambiguous]);
};
