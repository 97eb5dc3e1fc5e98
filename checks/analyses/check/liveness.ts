/** Judges the promises of a check after its search. */
import type { Answer } from "../../engine/liveness/answer.ts";
import { brokenPromise } from "../../engine/liveness/broken.ts";
import { judgePromise } from "../../engine/liveness/judge.ts";
import { askedOf, type Claim } from "../../model/properties/claims.ts";
import type { JudgedSearch } from "../../engine/search/judged-search.ts";
import type { Watching } from "../../engine/search/search.ts";
import type { FoundViolation } from "./found-violation.ts";
import type { Fallback } from "../../results/report.ts";
import type { Reduction } from "../../results/trace.ts";

export interface Promised {
  readonly claim: Claim;
  /** The search by which it was judged. */
  readonly search: JudgedSearch;
  /** Null if a limit ended the work. */
  readonly answer: Answer | null;
  /** The reductions that could not decide it. */
  readonly fallbacks: readonly Fallback[];
}

/**
 * Checks each liveness property; none if the search ended early with a violation.
 * @param searchWithout searches again, without these reductions.
 */
export const judgePromises = async (
  claims: readonly Claim[],
  first: JudgedSearch,
  searchWithout: (reductions: readonly Reduction[]) => Promise<JudgedSearch>,
  watching: Watching,
): Promise<readonly Promised[]> => {
  const judge = async (claim: Claim, fallbacks: readonly Fallback[]): Promise<Promised> => {
    const search = await searchWithout(fallbacks.map(({ reduction }) => reduction));
    const answer = await search.finish(watching, (isOver) => judgePromise(search, claim, isOver));
    if (answer?.status !== "inconclusive") return { claim, search, answer, fallbacks };
    // A search with more states does not get further within the same budget.
    if (!search.isComplete) return { claim, search, answer: null, fallbacks };
    return judge(claim, [...fallbacks, answer.fallback]);
  };
  const promised: Promised[] = [];
  if (first.judge.hasSeenEnough && !first.isComplete) return promised;
  for (const claim of claims) if (askedOf(claim) === "run") promised.push(await judge(claim, []));
  return promised;
};

/** The first promise that is broken, with the run that breaks it; null if none is. */
export const findBroken = (
  claims: readonly Claim[],
  promised: readonly Promised[],
): FoundViolation | null => {
  for (const { claim, search, answer } of promised)
    if (claim.decides && answer?.status === "violated")
      return {
        claim,
        counterexample: brokenPromise(search, claims, claim, answer),
        others: [],
        notLeast: null,
      };
  return null;
};
