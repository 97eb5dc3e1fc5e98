/** The files of `npm test`. The list depends only on the committed table of costs. */
import { cheapestFirst, type Costs, costliestFirst, secondsOf } from "../costs.ts";
import { needsOnlyNode } from "../test-files.ts";

/**
 * In recorded CPU seconds. Starting Vitest and loading the sources in each worker costs about a
 * third more, which the table does not count.
 */
export const QUICK_BUDGET = 115;

/** Paths, or their beginnings, of the files that are included whatever they cost. */
export const ALWAYS_QUICK = ["test/main-job.test.ts", "test/laws/verdicts.test.ts", "test/tidy/"];

/** Fills the budget with the cheapest files. A file without a recorded cost is always included. */
export const quickFiles = (all: readonly string[], costs: Costs): readonly string[] => {
  const candidates = all.filter(needsOnlyNode);
  const chosen = candidates.filter(
    (file) => !costs.has(file) || ALWAYS_QUICK.some((path) => file.startsWith(path)),
  );
  const others = candidates.filter((file) => !chosen.includes(file));
  for (const file of cheapestFirst(others, costs))
    if (secondsOf([...chosen, file], costs) <= QUICK_BUDGET) chosen.push(file);
  return costliestFirst(chosen, costs);
};
