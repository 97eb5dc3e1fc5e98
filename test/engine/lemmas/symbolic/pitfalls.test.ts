/** Where symbolic graphs might misread a model, they either get it right or prove nothing. */
import { expect, it } from "vitest";
import { instanceOf } from "../../../../checks/model/instance.ts";
import { followRuns } from "./followed-runs.ts";
import { pitfallModel, PITFALLS } from "./pitfalls.ts";
import { compareWithSearch } from "./verdicts.ts";

it.each(Object.entries(PITFALLS))(
  "lemmas do not contradict the search with %s",
  async (name, one) => {
    const model = pitfallModel(one);
    expect(await compareWithSearch(model)).not.toBeNull();
    // Only a check turns an overflow of the stack into an unknown verdict.
    if (!name.includes("thousands of slots"))
      followRuns(instanceOf(model, {}), { runs: 10, steps: 20 });
  },
);
