/** Runs the liveness differential test on many random models. */
import type { Model } from "../../../models/language/protocol.ts";
import type { Engine } from "../compare.ts";
import { diceOf, type Dice } from "../dice.ts";
import { inSeries, type Outcome, type Span } from "../series.ts";
import { comparePromises, randomPromises } from "./compare.ts";
import { randomGraph } from "./graphs.ts";

/** The model generators for liveness fuzzing: general models, or walkers on random graphs. */
export const DRAWN = { models: randomPromises, graphs: randomGraph } satisfies Record<
  string,
  (dice: Dice) => Model
>;

export const runAllPromises = (
  drawn: keyof typeof DRAWN,
  { engine, ...span }: Span & { readonly engine: Engine },
): Promise<Outcome<Model>> =>
  inSeries(span, async (run) => {
    const recipe = DRAWN[drawn](diceOf(span.seed, run));
    const compared = await comparePromises(recipe, engine);
    return compared && { recipe, differences: compared.differences, features: compared.answers };
  });
