/** Checks the coverage counts in the reports of the whole catalogue. */
import { expect, it } from "vitest";
import { catalogue } from "../../../models/index.ts";
import { cachedCheck } from "../../support/cached-check.ts";
import { isInThisRun, runs } from "../../support/tiers.ts";

it.each(catalogue)(
  "has action counts that add up to the generated transitions of $name",
  async (model) => {
    for (const scenario of Object.keys(model.scenarios).slice(
      0,
      runs({ usual: 2, nightly: Infinity }),
    )) {
      if (!isInThisRun(model, { scenario }) || model.scenarios[scenario]!.method) continue;
      const report = await cachedCheck(model, { scenario });
      const { coverage, generated, initial, cut, states } =
        report.method === "search"
          ? report
          : await cachedCheck(model, { scenario, method: "search" });
      const actions = coverage!.actions.reduce((sum, { times }) => sum + times, 0);
      expect([model.name, scenario, actions]).toEqual([model.name, scenario, generated - initial]);
      const levels = coverage!.levels.reduce((sum, level) => sum + level, 0);
      expect(levels).toBe(states);
      expect(model.scenarios[scenario]!.within === undefined ? cut : 0).toBe(0);
    }
  },
);
