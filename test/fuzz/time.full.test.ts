/** Tests the engine against the reference explorer, on a few models of `npm run fuzz -- --time`. */
import { expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import { IS_SHORT_RUN, sized } from "../support/tiers.ts";
import { TIME_FEATURES } from "./features.ts";
import { runAll } from "./runs.ts";
import { textOf } from "./text.ts";
import { randomTimedRecipe as draw } from "./time.ts";

it("engine and reference agree on random models with time and connections that break", async () => {
  const compared = sized(60, 2_000, 25);
  const { difference, features } = await runAll({
    seed: 1,
    from: 1,
    compared,
    engine: check,
    draw,
  });
  expect(difference && [...difference.differences, textOf(difference.recipe)]).toBeNull();
  // A short run draws too few models to meet every feature.
  if (!IS_SHORT_RUN) expect(TIME_FEATURES.filter((name) => !features.has(name))).toEqual([]);
});
