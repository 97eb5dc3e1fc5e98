/**
 * Detects execution paths of a rule whose threshold tests contradict each other, such as "at least
 * 2t + 1 votes, but fewer than t + 1". Leaving them out keeps the automaton small.
 */
import { valueOfQuantity } from "../../../base/arithmetic.ts";
import { range } from "../../../base/collections.ts";
import { Random } from "../../../base/random.ts";
import type { FaultSize } from "../../../results/prove-report.ts";
import { and } from "../../solver/formula.ts";
import type { Solver } from "../../solver/solver.ts";
import { type ConcreteMessage, type ThresholdTest, testText } from "../automaton.ts";
import { passesAll } from "../encoding/terms.ts";
import type { Family } from "../family.ts";

const GUESSES = 30;

/**
 * Returns a memoised test of whether several conditions on vote counts can hold together, for some
 * valid n and t. For example, "at least 2t + 1 votes" and "fewer than t + 1 votes" cannot.
 * @param sizes the system sizes at which random vote counts are tried before the solver is asked.
 */
export const createFeasibilityTest = (
  family: Family,
  sizes: readonly FaultSize[],
  solver: Solver,
) => {
  const known = new Map<string, boolean>();
  const random = new Random(1);

  /**
   * Draws random vote counts near the thresholds, and returns whether they satisfy all conditions
   * in `tests`. Most lists of conditions are satisfiable, so a guess often saves a solver query.
   */
  const guess = (tests: readonly ThresholdTest[], size: FaultSize): boolean => {
    const needs = tests.map(({ atom: { threshold, offset } }) => {
      const quantity = family.thresholds.get(threshold ?? "");
      return (
        (quantity ? valueOfQuantity(quantity, (name) => size[name as keyof FaultSize]!) : 0) -
        offset
      );
    });
    const near = [0, ...needs.flatMap((need) => [need, need - 1, need >> 1])].filter(
      (count) => count >= 0,
    );
    const votes = tests.flatMap(({ atom }) => atom.votes);
    const counts = new Map(votes.map((vote) => [vote, near[random.below(near.length)]!]));
    return tests.every(({ atom, isMet }, index) => {
      const count = atom.votes.reduce((sum, vote) => sum + counts.get(vote)!, 0);
      return isMet === count >= needs[index]!;
    });
  };

  const decide = async (tests: readonly ThresholdTest[], text: string): Promise<boolean> => {
    if (sizes.some((size) => range(GUESSES).some(() => guess(tests, size)))) return true;
    const votes: readonly ConcreteMessage[] = tests.flatMap(({ atom }) => atom.votes);
    const formula = passesAll(family, tests, (vote) => `has_${votes.indexOf(vote)}`);
    return (await solver.solve(and(family.domain, formula), `counts with ${text}`)) !== null;
  };

  return async (tests: readonly ThresholdTest[]): Promise<boolean> => {
    for (const length of range(tests.length)) {
      const prefix = tests.slice(0, length + 1);
      const text = prefix.map(testText).join(", ");
      if (!known.has(text)) known.set(text, await decide(prefix, text));
      if (!known.get(text)) return false;
    }
    return true;
  };
};
