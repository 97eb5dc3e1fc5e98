/** Runs the differential test on many random asynchronous models. */
import { compare, type Engine, type InjectedBug } from "./compare.ts";
import { prngOf, type Prng } from "./prng.ts";
import { featuresOf } from "./features.ts";
import { randomRecipe } from "./models.ts";
import type { Recipe } from "./recipe.ts";
import { inSeries, type Outcome, type Span } from "./series.ts";

interface Plan extends Span {
  readonly engine: Engine;
  readonly bug?: InjectedBug;
  readonly draw?: (prng: Prng) => Recipe;
}

export const runAll = ({
  engine,
  bug,
  draw = randomRecipe,
  ...span
}: Plan): Promise<Outcome<Recipe>> =>
  inSeries(span, async (run) => {
    const recipe = draw(prngOf(span.seed, run));
    const { result, differences } = await compare(recipe, engine, bug);
    if (result === null && differences.length === 0) return null;
    return { recipe, differences, features: result === null ? [] : featuresOf(recipe, result) };
  });
