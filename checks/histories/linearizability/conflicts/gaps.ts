/**
 * Speeds up checking whether a subset of a history's operations conflicts. A long stretch of
 * operations outside the subset is over-approximated by one havoc operation, which may set the
 * object to any state. If there is still no linearization, the subset conflicts, and the search is
 * short however long the history is.
 */
import type { Operation } from "../history.ts";
import { HAVOC } from "../havoc.ts";

/**
 * Shortens a history. `required` operations must be linearized; the others may be left out. In each
 * long interval with no required operation in progress, the others are replaced by one havoc
 * operation, which may set the object to any state. Both lists are in invocation order.
 * @param support the operations that may be left out, all completed.
 * @param maxPerGap an interval with at most this many operations is kept as it is.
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
