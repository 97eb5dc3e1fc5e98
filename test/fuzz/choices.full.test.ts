/** Tests the engine against the reference explorer, on random models whose rules choose. */
import { expect, it } from "vitest";
import { check } from "../../checks/analyses/check/check.ts";
import { runs } from "../support/tiers.ts";
import { runAllLiveness } from "./liveness/runs.ts";
import { choosingRecipes, randomByzantineRecipe, randomRecipe } from "./models.ts";
import { runAll } from "./runs.ts";
import { textOf } from "./text.ts";
import { randomTimedRecipe } from "./time.ts";

const SPAN = { seed: 1, from: 1, engine: check };

it.each([
  ["faults", randomRecipe, 12],
  ["traitors", randomByzantineRecipe, 3],
  ["time", randomTimedRecipe, 4],
])("agrees with the reference on models with choices and %s", async (_, draw, usual) => {
  const compared = runs({ usual, nightly: 500 });
  const { difference, ...outcome } = await runAll({
    ...SPAN,
    compared,
    draw: choosingRecipes(draw),
  });
  expect(difference && [...difference.differences, textOf(difference.recipe)]).toBeNull();
  expect(outcome.runs).toBeGreaterThan(compared / 2);
});

it("agrees with the reference on liveness, where outcomes may be strongly fair", async () => {
  const compared = runs({ usual: 12, nightly: 500 });
  const { difference, ...outcome } = await runAllLiveness("choices", { ...SPAN, compared });
  expect(difference && [difference.run, ...difference.differences]).toBeNull();
  expect(outcome.runs).toBeGreaterThan(compared / 2);
});
