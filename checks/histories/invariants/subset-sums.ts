/** The subset sums of whole numbers, as ranges: many small numbers soon leave only one range. */
import { gcd } from "../../base/values.ts";

export interface SumsBudget {
  steps: number;
}

/** Returns a test for whether some of the numbers have a given sum; null if the budget runs out. */
export const subsetSums = (
  numbers: readonly number[],
  budget: SumsBudget,
): ((sum: number) => boolean) | null => {
  // Leaving out a negative number is the same as starting from it and adding its magnitude.
  const least = numbers.reduce((sum, number) => sum + Math.min(0, number), 0);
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
    const units = (sum - least) / unit;
    return Number.isInteger(units) && ranges.some(([low, high]) => low <= units && units <= high);
  };
};

type Range = readonly [low: number, high: number];

/** A range is allocated and sorted, which costs much more than a step of a loop. */
const STEPS_PER_RANGE = 16;

/** The union of sorted ranges and their shifted copies. */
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
