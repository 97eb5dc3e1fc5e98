/**
 * Reads of nil. In Jepsen's files, nil can mean that there was no value, or that the client did not
 * learn it. So a history has two readings, and only the one that keeps these reads shows a lost write.
 */
import type { Json } from "../../results/trace.ts";
import { byInvocation, type Operation } from "./history.ts";

/** Whether a step in the response of a transaction is a read of nil. */
export const isNilStep = (step: Json | undefined): boolean =>
  Array.isArray(step) && step[0] === "r" && step[2] === null;

export const countNilReads = (calls: readonly Operation[]): number =>
  calls.reduce(
    (sum, { answer }) => sum + (Array.isArray(answer) ? answer.filter(isNilStep).length : 1),
    0,
  );

/** Restores the dropped reads. A transaction that has lost only some of its steps is replaced. */
export const withNilReads = (
  operations: readonly Operation[],
  nilReads: readonly Operation[],
): readonly Operation[] => {
  const restored = new Set(nilReads.map(({ start }) => start));
  return byInvocation([...operations.filter(({ start }) => !restored.has(start)), ...nilReads]);
};
