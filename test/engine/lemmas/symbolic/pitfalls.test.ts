/** Where symbolic graphs might misread a model, they either get it right or prove nothing. */
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { BulkRuns } from "../../../../checks/analyses/check/lemmas/symbolic/runs.ts";
import { instanceOf } from "../../../../checks/model/instance.ts";
import { followRuns } from "./followed-runs.ts";
import { pitfallModel, PITFALLS } from "./pitfalls.ts";
import { compareWithSearch } from "./verdicts.ts";

// In a model this small, a random run would find what a false proof misses, and so hide the flaw.
beforeEach(() => {
  vi.spyOn(BulkRuns.prototype, "sample").mockImplementation(function* () {});
  vi.spyOn(BulkRuns.prototype, "alongside").mockImplementation((steps) => steps);
});
afterEach(() => void vi.restoreAllMocks());

it.each(Object.entries(PITFALLS))("lemmas do not contradict the search with %s", async (_, one) => {
  const model = pitfallModel(one);
  expect(await compareWithSearch(model)).not.toBeNull();
  followRuns(instanceOf(model, {}), { runs: 10, steps: 20 });
});
