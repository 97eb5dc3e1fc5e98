/**
 * Verifies state-space reductions after a search. Each must preserve the verdict of the unreduced
 * search; otherwise it is dropped, or reported as an assumption.
 */
import { NotReducible } from "../../model/reductions.ts";
import { runOf } from "../../engine/liveness/broken.ts";
import type { Claim } from "../../model/properties/claims.ts";
import { ONLY_COUNTING } from "../../engine/reductions/assumptions.ts";
import { confirmPath } from "../../engine/reductions/counted-paths.ts";
import { verifyCountedVotes } from "../../engine/reductions/counted-votes.ts";
import { verifyLossy } from "../../engine/reductions/lossy.ts";
import type { JudgedSearch } from "../../engine/search/judged-search.ts";
import type { CheckOptions } from "../../results/report.ts";
import type { Promised } from "./liveness.ts";

/**
 * Verifies the reductions `lossy` and `countsVotes`, and returns what remains assumed.
 * @throws NotReducible if a reduction may have changed the status of a property.
 */
export const verifyReductions = async (
  search: JudgedSearch,
  claims: readonly Claim[],
  promised: readonly Promised[],
  options: CheckOptions,
): Promise<readonly string[]> => {
  const { tables, found, judge } = search;
  const { lossy, countsVotes } = tables.instance.scenario;
  if (lossy !== true && countsVotes !== true) return [];
  if (
    [search, ...promised.map((one) => one.search)].some((one) => one.tables.observed.dependsOnInbox)
  )
    throw new NotReducible(
      lossy === true ? "lossy" : "countsVotes",
      "an observation reads inboxEmpty",
    );
  const isSettled = (claim: Claim): boolean =>
    judge.settled.has(claim) ||
    promised.some((one) => one.claim === claim && one.answer?.status === "violated");
  const claimsMore = search.isComplete && !claims.every(isSettled);
  verifyLossy(search, claimsMore);
  if (countsVotes !== true) return [];
  for (const [claim, { row, after }] of judge.settled)
    confirmPath(tables, claim, found.pathTo(row, after));
  for (const { claim, search: other, answer } of promised) {
    if (answer?.status !== "violated") continue;
    const { path, loop } = runOf(other, answer);
    confirmPath(other.tables, claim, path, loop);
  }
  if (!claimsMore) return [];
  const isVerified = await search.finish(options, (isOver) =>
    verifyCountedVotes(search, claims, options.verifyReductions === true, isOver),
  );
  return isVerified === false ? [ONLY_COUNTING] : [];
};
