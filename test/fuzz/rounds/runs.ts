/** Runs the differential test on many random synchronous models. */
import type { Engine } from "../compare.ts";
import { prngOf } from "../prng.ts";
import { inSeries, type Outcome, type Span } from "../series.ts";
import { referenceResult, differencesIn } from "./compare.ts";
import { featuresOf } from "./features.ts";
import { randomRecipe } from "./models.ts";
import { someOf } from "./properties.ts";
import type { Recipe } from "./recipe.ts";
import type { ReferenceResult } from "./reference.ts";

interface Plan extends Span {
  readonly engine: Engine;
  /** Replaces the reference explorer with a buggy one, to test that the fuzzer detects it. */
  readonly reference?: (recipe: Recipe) => ReferenceResult | null;
}

export const runAll = ({
  engine,
  reference = referenceResult,
  ...span
}: Plan): Promise<Outcome<Recipe>> =>
  inSeries(span, async (run) => {
    const prng = prngOf(span.seed, run);
    const drawn = randomRecipe(prng);
    const result = reference(drawn);
    if (result === null) return null;
    const recipe = someOf(prng, drawn, result.costs);
    const differences = await differencesIn(recipe, result, engine);
    return { recipe, differences, features: featuresOf(recipe, result) };
  });
