/**
 * Computes the values that a counter or an account may have when some additions may or may not have
 * taken effect. This is the subset-sum problem. Sums are stored as ranges, because the sums of many
 * small integers soon merge into a single range.
 */
import { gcd } from "../../base/values.ts";
import type { Operation } from "../linearizability/history.ts";

export interface SumsBudget {
  steps: number;
}

/** The work budget for all subset sums of one history: about a second of computation. */
export const SUMS_STEPS: number = 2 ** 25;

/** An operation that adds to a counter or to an account. */
export interface Addend {
  readonly operation: Operation;
  readonly amount: number;
}

/** The values that one read may return, given the additions to its counter or account. */
export interface Sums {
  /**
   * The additions to the counter or account that the read may have seen: those invoked before the
   * read ended.
   */
  readonly begun: readonly Operation[];
  /** The number of additions that were acknowledged before the read began. */
  readonly done: number;
  /** The total of the additions that were acknowledged before the read began. */
  readonly sum: number;
  readonly allows: (value: number) => boolean;
}

/**
 * Computes the values that `read` may return: all additions acknowledged before it, plus any subset
 * of the concurrent and pending ones. Returns null if the budget runs out.
 */
export const sumsFor = (
  read: Operation,
  addends: readonly Addend[],
  budget: SumsBudget,
): Sums | null => {
  const isDone = ({ operation: { end } }: Addend): boolean => end !== null && end < read.start;
  const invoked = addends.filter(({ operation }) => operation.start <= read.end!);
  const done = invoked.filter(isDone);
  const uncertain = invoked.filter((addend) => !isDone(addend));

  const isSum = subsetSums(
    uncertain.map(({ amount }) => amount),
    budget,
  );
  const sum = done.reduce((total, { amount }) => total + amount, 0);
  const begun = invoked.map(({ operation }) => operation);
  return isSum && { begun, done: done.length, sum, allows: (value) => isSum(value - sum) };
};

/** Returns a test for whether some of the numbers have a given sum; null if the budget runs out. */
export const subsetSums = (
  numbers: readonly number[],
  budget: SumsBudget,
): ((sum: number) => boolean) | null => {
  // Reduce the problem to non-negative numbers: start from the sum of all negative numbers. Leaving
  // -3 out of a subset then means adding 3.
  const lowestSum = numbers.reduce((sum, number) => sum + Math.min(0, number), 0);
  const magnitudes = numbers.map(Math.abs).toSorted((a, b) => a - b);
  const unit = magnitudes.reduce(gcd, 0) || 1;

  let ranges: readonly Range[] = [[0, 0]];
  for (const magnitude of magnitudes) {
    budget.steps -= STEPS_PER_RANGE * ranges.length;
    if (budget.steps < 0) break;
    ranges = withShifted(ranges, magnitude / unit);
  }
  if (budget.steps < 0) return null;

  return (sum) => {
    const units = (sum - lowestSum) / unit;
    return Number.isInteger(units) && ranges.some(([low, high]) => low <= units && units <= high);
  };
};

type Range = readonly [low: number, high: number];

/** The budget steps charged for each range of sums, which must be allocated and sorted. */
const STEPS_PER_RANGE = 16;

/** Returns the union of `ranges` and the same ranges moved up by `shift`, as sorted ranges. */
const withShifted = (ranges: readonly Range[], shift: number): readonly Range[] => {
  const shifted = ranges.map(([low, high]): Range => [low + shift, high + shift]);
  const union: Range[] = [];
  for (const range of [...ranges, ...shifted].toSorted((a, b) => a[0] - b[0])) {
    const last = union.at(-1);
    if (last === undefined || range[0] > last[1] + 1) union.push(range);
    else union[union.length - 1] = [last[0], Math.max(last[1], range[1])];
  }
  return union;
};

/** With more ranges than this, `GrowingSums` fills the gaps between them. */
const MAX_RANGES = 256;

/**
 * The sums of the subsets of a growing list of numbers. If they become too many, it also counts the
 * numbers between them as sums, so each step takes constant time.
 */
export class GrowingSums {
  #ranges: readonly Range[] = [[0, 0]];

  add(number: number): void {
    const ranges = withShifted(this.#ranges, number);
    this.#ranges = ranges.length > MAX_RANGES ? [[ranges[0]![0], ranges.at(-1)![1]]] : ranges;
  }

  mayHave(sum: number): boolean {
    return this.#ranges.some(([low, high]) => low <= sum && sum <= high);
  }
}
