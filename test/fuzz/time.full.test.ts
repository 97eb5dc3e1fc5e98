/** Tests the engine against the reference explorer, on a few models of `npm run fuzz -- --time`. */
import { expect, it } from "vitest";
import { check } from "../../checks/analyses/check/check.ts";
import { runs } from "../support/tiers.ts";
import { TIME_FEATURES } from "./features.ts";
import { runAll } from "./runs.ts";
import { textOf } from "./text.ts";
import { randomTimedRecipe as draw } from "./time.ts";

it("engine and reference agree on random models with time and connections that break", async () => {
  const compared = runs({ usual: 60, nightly: 2_000 });
  const { difference, features } = await runAll({
    seed: 1,
    from: 1,
    compared,
    engine: check,
    draw,
  });
  expect(difference && [...difference.differences, textOf(difference.recipe)]).toBeNull();
  expect(TIME_FEATURES.filter((name) => !features.has(name))).toEqual([]);
});
