/** Checks the liveness properties of a model, after the safety search has built its state space. */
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
  /** The search whose state space the liveness property was checked on. */
  readonly search: JudgedSearch;
  /** Null if a limit stopped the liveness check. */
  readonly answer: Answer | null;
  /** Reductions that were dropped because the liveness check was inconclusive with them. */
  readonly fallbacks: readonly Fallback[];
}

/**
 * Checks each liveness property, unless a safety violation ended the search early.
 * @param searchWithout repeats the search without the given reductions.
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
    // The reduced search already hit a limit, so a larger, unreduced search would hit it too.
    if (!search.isComplete) return { claim, search, answer: null, fallbacks };
    return judge(claim, [...fallbacks, answer.fallback]);
  };
  const promised: Promised[] = [];
  if (first.judge.hasSeenEnough && !first.isComplete) return promised;
  for (const claim of claims) if (askedOf(claim) === "run") promised.push(await judge(claim, []));
  return promised;
};

/** The first violated liveness property, with its counterexample; null if there is none. */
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
