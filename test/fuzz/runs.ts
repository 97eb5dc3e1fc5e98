/** Runs the differential test on many random asynchronous models. */
import { compare, type Engine, type Mistake } from "./compare.ts";
import { diceOf } from "./dice.ts";
import { featuresOf } from "./features.ts";
import { randomRecipe, randomTreason } from "./models.ts";
import type { Recipe } from "./recipe.ts";
import { inSeries, type Outcome, type Span } from "./series.ts";

interface Plan extends Span {
  readonly engine: Engine;
  readonly mistake?: Mistake;
  /** Whether to generate models with Byzantine nodes. */
  readonly isTreason?: boolean;
}

export const runAll = ({
  engine,
  mistake,
  isTreason = false,
  ...span
}: Plan): Promise<Outcome<Recipe>> =>
  inSeries(span, async (run) => {
    const recipe = (isTreason ? randomTreason : randomRecipe)(diceOf(span.seed, run));
    const { answer, differences } = await compare(recipe, engine, mistake);
    if (answer === null && differences.length === 0) return null;
    return { recipe, differences, features: answer === null ? [] : featuresOf(recipe, answer) };
  });
