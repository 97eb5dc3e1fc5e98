/**
 * Decides when a check normalises the versions of stores. It searches with real versions first, so
 * a finite search relies on nothing and keeps its counts. It starts again with normalised versions
 * once that search shows a cycle that only raises them.
 */
import { listed } from "../../base/text.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { SearchHooks } from "../../engine/search/hooks.ts";
import { hasGrowingVersions } from "../../engine/reductions/versions/growth.ts";
import { findMisusingRule } from "../../engine/reductions/versions/verification.ts";
import { versionedStoresOf } from "../../model/versions/renaming.ts";
import { assume } from "../../results/assumptions.ts";
import type { Fallback } from "../../results/report.ts";
import type { Confirmation } from "./evidence/ledger.ts";
import type { CheckQuestion } from "./options.ts";

/** Aborts a search whose versions grow without bound. */
export class VersionsGrow extends Error {
  override readonly name = "VersionsGrow";
}

/**
 * Once a search has expanded this many states, it is inspected for growing versions each time its
 * size doubles.
 */
const FIRST_INSPECTION = 2 ** 10;

const mayNormalise = ({ instance, options }: CheckQuestion): boolean =>
  options.versions === undefined && versionedStoresOf(instance).length > 0;

/**
 * Runs a search, and inspects it for versions that grow without bound: each time its size doubles,
 * and when it stops at the limit on states or depth.
 * @throws VersionsGrow
 */
export const watchingVersions = async (
  question: CheckQuestion,
  search: CheckingSearch,
  hooks: SearchHooks,
  run: (hooks: SearchHooks) => Promise<void>,
): Promise<void> => {
  if (!mayNormalise(question)) return run(hooks);

  const inspect = (): void => {
    const isDone = question.options.goOn !== true && search.monitor.hasSeenEnough;
    if (!isDone && hasGrowingVersions(search)) throw new VersionsGrow();
  };
  const atDoubling = async (): Promise<boolean> => {
    if ((await hooks.atDoubling?.()) === true) return true;
    if (search.found.expanded >= FIRST_INSPECTION) inspect();
    return false;
  };
  await run({ ...hooks, atDoubling });
  if (search.stopped === "states" || search.stopped === "depth") inspect();
};

/**
 * Confirms the normalisation of versions, assuming that the unverified functions only compare and
 * copy them. A detected misuse would already have aborted the search.
 */
export const confirmVersions = (searches: readonly CheckingSearch[]): Confirmation => {
  const names = new Set(searches.flatMap(({ tables }) => [...(tables.versions?.unverified ?? [])]));
  const assumes =
    names.size === 0 ? [] : [assume("compared-versions", listed([...names].toSorted()))];
  return { technique: "versions", answer: "no-run", assumes };
};

/**
 * Says why an unfinished search has not normalised its versions, if a rule misuses one. A version
 * in a field of another schema grows too, so such a search never shows a cycle.
 */
export const unnormalisedVersions = (
  question: CheckQuestion,
  { stopped, tables }: CheckingSearch,
): readonly Fallback[] => {
  const reason = stopped !== null && mayNormalise(question) ? findMisusingRule(tables) : null;
  return reason === null ? [] : [{ reduction: "versions", property: null, reason }];
};
