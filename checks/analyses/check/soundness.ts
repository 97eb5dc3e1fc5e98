/**
 * Verifies state-space reductions after a search. Each must preserve the verdict of the unreduced
 * search; otherwise it is dropped, or reported as an assumption.
 */
import { NotReducible } from "../../model/reductions.ts";
import { runOf } from "../../engine/liveness/counterexample.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { ONLY_COUNTING } from "../../engine/reductions/assumptions.ts";
import { confirmPath } from "../../engine/reductions/counted-paths.ts";
import { verifyCountedVotes } from "../../engine/reductions/counted-votes.ts";
import { verifyLossy } from "../../engine/reductions/lossy.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { CheckOptions } from "../../results/report.ts";
import type { LivenessOutcome } from "./liveness.ts";

/**
 * Verifies the reductions `lossy` and `countsVotes`, and returns what remains assumed.
 * @throws NotReducible if a reduction may have changed the status of a property.
 */
export const verifyReductions = async (
  search: CheckingSearch,
  properties: readonly CheckedProperty[],
  liveness: readonly LivenessOutcome[],
  options: CheckOptions,
): Promise<readonly string[]> => {
  const { tables, found, monitor } = search;
  const { lossy, countsVotes } = tables.instance.scenario;
  if (lossy !== true && countsVotes !== true) return [];
  if (
    [search, ...liveness.map((one) => one.search)].some((one) => one.tables.observed.dependsOnInbox)
  )
    throw new NotReducible(
      lossy === true ? "lossy" : "countsVotes",
      "an observation reads inboxEmpty",
    );
  const isSettled = (property: CheckedProperty): boolean =>
    monitor.settled.has(property) ||
    liveness.some((one) => one.property === property && one.result?.status === "violated");
  const reliesOnCompleteness = search.isComplete && !properties.every(isSettled);
  verifyLossy(search, reliesOnCompleteness);
  if (countsVotes !== true) return [];
  for (const [property, { row, after }] of monitor.settled)
    confirmPath(tables, property, found.pathTo(row, after));
  for (const { property, search: other, result } of liveness) {
    if (result?.status !== "violated") continue;
    const { path, loop } = runOf(other, result);
    confirmPath(other.tables, property, path, loop);
  }
  if (!reliesOnCompleteness) return [];
  const isVerified = await search.finish(options, (isOver) =>
    verifyCountedVotes(search, properties, options.verifyReductions === true, isOver),
  );
  return isVerified === false ? [ONLY_COUNTING] : [];
};
