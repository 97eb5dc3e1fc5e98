/** Tests the `lossy` reduction against explicit drop actions, on the same random models. */
import { describe, expect, it } from "vitest";
import { check } from "../../checks/analyses/check/check.ts";
import type { Model, Scenario } from "../../models/language/protocol.ts";
import { prngOf } from "./prng.ts";
import { modelOf } from "./interpret.ts";
import { randomRecipe } from "./models.ts";
import { SCENARIO } from "./names.ts";
import type { Recipe } from "./recipe.ts";

const RUNS = 30;

/** Whether to skip a model: it has no messages, or can observe that a lost one stays in flight. */
const countsMessages = (recipe: Recipe): boolean =>
  recipe.roles.every(({ receives }) => receives.length === 0) ||
  Object.keys(recipe.caps).length + recipe.perfect.length > 0 ||
  JSON.stringify(recipe).includes('"inboxEmpty"');

const statusesOf = async (model: Model, bounds: Partial<Scenario>) => {
  const { faults = {}, ...scenario } = model.scenarios[SCENARIO]!;
  const whole = { ...scenario, ...bounds, faults: { ...faults, ...bounds.faults } };
  const limits = { goOn: true, maxStates: 1_000 };
  const report = await check({ ...model, scenarios: { [SCENARIO]: whole } }, limits);
  return {
    isWhole: report.stopped === null,
    states: report.states,
    statuses: report.properties.map(({ name, status }) => [name, status]),
    depths: report.properties.map(({ depth }) => depth ?? 0),
  };
};

describe("a lossy scenario", () => {
  it(`gives the same property statuses as explicit drops in ${RUNS} random models`, async () => {
    let [compared, smaller, shorter] = [0, 0, 0];
    for (let run = 1; compared < RUNS; run++) {
      const recipe: Recipe = { ...randomRecipe(prngOf(12, run)), lossy: false, checked: null };
      if (countsMessages(recipe) || recipe.properties.length === 0) continue;
      const model = modelOf(recipe);
      const plain = await statusesOf(model, { faults: { drop: Infinity } });
      if (!plain.isWhole) continue;
      const lossy = await statusesOf(model, { lossy: true, faults: { drop: 0 } });
      expect({ run, statuses: lossy.statuses }).toEqual({ run, statuses: plain.statuses });
      expect(lossy.states).toBeLessThanOrEqual(plain.states);
      for (const [at, depth] of lossy.depths.entries()) {
        expect(depth).toBeLessThanOrEqual(plain.depths[at]!);
        if (depth < plain.depths[at]!) shorter++;
      }
      if (lossy.states < plain.states) smaller++;
      compared++;
    }
    expect(smaller).toBeGreaterThan(RUNS / 3);
    expect(shorter).toBeGreaterThan(0);
  });
});
