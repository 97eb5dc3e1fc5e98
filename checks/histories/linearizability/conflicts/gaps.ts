/**
 * Over-approximates a long stretch of optional operations by one havoc operation, which may leave
 * any state. If there is still no linearization, the required operations conflict, and the search
 * is short however long the history is.
 */
import type { Operation } from "../history.ts";
import { HAVOC } from "../havoc.ts";

/**
 * Replaces the optional operations (those outside the candidate counterexample) in each long gap by
 * one havoc operation, which may leave any state. A gap is an interval in which no required
 * operation is in progress. Both lists are in invocation order.
 * @param support the optional operations, all completed.
 * @param maxPerGap a gap with at most this many operations is kept as it is.
 */
export const withoutLongGaps = (
  required: readonly Operation[],
  support: readonly Operation[],
  maxPerGap: number,
): readonly Operation[] => {
  const kept: Operation[] = [];
  let [next, busyUntil] = [0, -Infinity];
  for (const { start, end } of required) {
    if (end === null) continue;
    const inside: Operation[] = [];
    for (; next < support.length && support[next]!.start < start; next++) {
      const operation = support[next]!;
      (operation.start > busyUntil && operation.end! < start ? inside : kept).push(operation);
    }
    if (inside.length <= maxPerGap) kept.push(...inside);
    else kept.push({ ...inside[0]!, call: HAVOC, answer: null, end: lastEndOf(inside) });
    busyUntil = Math.max(busyUntil, end);
  }
  return [...kept, ...support.slice(next)];
};

export const lastEndOf = (operations: readonly Operation[]): number =>
  operations.reduce((last, { end }) => Math.max(last, end ?? -Infinity), -Infinity);
