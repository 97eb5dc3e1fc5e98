/** Asks the solver whether the thresholds that a rule has tested give a certificate enough signers. */
import { and, type Formula, not } from "../../../solver/formula.ts";
import type { Solver } from "../../../solver/solver.ts";
import type { Family } from "../../family.ts";
import { type Threshold, thresholdText } from "../automaton.ts";
import { meetsThreshold } from "../parties.ts";

/**
 * Returns a memoised test of whether votes that reach all the `met` thresholds also reach `needed`,
 * at every size in `scope`.
 */
export const createImplicationTest = (family: Family, scope: Formula, solver: Solver) => {
  const results = new Map<string, Promise<boolean>>();
  const isReached = (threshold: Threshold): Formula => meetsThreshold(family, "votes", threshold);

  return (met: readonly Threshold[], needed: Threshold): Promise<boolean> => {
    const title = `votes that reach ${met.map(thresholdText).join(", ") || 0}, but not ${thresholdText(needed)}`;
    return results.getOrInsertComputed(title, async () => {
      const fallsShort = and(scope, met.map(isReached), not(isReached(needed)));
      return (await solver.solve(fallsShort, title)) === null;
    });
  };
};
