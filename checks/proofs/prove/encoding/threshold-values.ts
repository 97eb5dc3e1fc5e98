/**
 * Solver variables for the values of thresholds, for a property that compares numbers of nodes with
 * them. Variables are never negative, but a threshold may be, so it is a difference of two.
 */
import { range } from "../../../base/collections.ts";
import { type Linear, minus } from "../../../base/linear.ts";
import { and, type Formula, not, reaches } from "../../solver/formula.ts";
import { placeholderOf } from "../extraction/size-independence.ts";
import type { Family } from "../family.ts";

export const thresholdTermOf = ({ thresholds }: Family, name: string): Linear => {
  const index = [...thresholds.keys()].indexOf(name);
  return minus(`threshold_${index}`, `threshold_${index}_minus`);
};

/** Builds the formula that each term of `thresholdTermOf` has the value of its threshold. */
export const defineThresholds = (family: Family): Formula =>
  and(
    [...family.thresholds].map(([name, quantity]) => {
      const value = thresholdTermOf(family, name);
      return and(reaches(value, quantity), not(reaches(minus(value, 1), quantity)));
    }),
  );

/** Lists the variables that have the values of the thresholds, if these are not negative. */
export const thresholdVariablesOf = ({ thresholds }: Family): readonly string[] =>
  range(thresholds.size).map((index) => `threshold_${index}`);

export const isThresholdVariable = (variable: string): boolean => variable.startsWith("threshold_");

/** Returns the value of such a variable in the system from which the automaton is extracted. */
export const placeholderFor = (variable: string): number => {
  const [, index, sign] = variable.split("_");
  return sign === undefined ? placeholderOf(Number(index)) : 0;
};
