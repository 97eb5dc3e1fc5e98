/**
 * Replaces the many helpers between required operations by one operation that may do anything.
 * What cannot be ordered even so is a conflict, and the search for it is short however long the
 * history is.
 */
import type { Operation } from "../history.ts";
import { ANYTHING } from "../anything.ts";

/**
 * The helpers, with one operation for those of each long gap: a time in which no required operation
 * waits for its answer. Both lists are in the order of their calls; helpers have answers.
 * @param most helpers that are kept in one gap.
 */
export const withoutLongGaps = (
  required: readonly Operation[],
  helpers: readonly Operation[],
  most: number,
): readonly Operation[] => {
  const kept: Operation[] = [];
  let [next, busyUntil] = [0, -Infinity];
  for (const { start, end } of required) {
    if (end === null) continue;
    const inside: Operation[] = [];
    for (; next < helpers.length && helpers[next]!.start < start; next++) {
      const helper = helpers[next]!;
      (helper.start > busyUntil && helper.end! < start ? inside : kept).push(helper);
    }
    if (inside.length <= most) kept.push(...inside);
    else kept.push({ ...inside[0]!, call: ANYTHING, answer: null, end: lastEndOf(inside) });
    busyUntil = Math.max(busyUntil, end);
  }
  return [...kept, ...helpers.slice(next)];
};

export const lastEndOf = (operations: readonly Operation[]): number =>
  operations.reduce((last, { end }) => Math.max(last, end ?? -Infinity), -Infinity);
