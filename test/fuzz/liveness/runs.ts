/** Runs the liveness differential test on many random models. */
import type { Model } from "../../../models/language/protocol.ts";
import type { Engine } from "../compare.ts";
import { prngOf, type Prng } from "../prng.ts";
import { inSeries, type Outcome, type Span } from "../series.ts";
import { compareLiveness, randomLivenessModel } from "./compare.ts";
import { randomGraph } from "./graphs.ts";

/** The model generators for liveness fuzzing: general models, or nodes that walk random graphs. */
export const GENERATORS = { models: randomLivenessModel, graphs: randomGraph } satisfies Record<
  string,
  (prng: Prng) => Model
>;

export const runAllLiveness = (
  family: keyof typeof GENERATORS,
  { engine, ...span }: Span & { readonly engine: Engine },
): Promise<Outcome<Model>> =>
  inSeries(span, async (run) => {
    const recipe = GENERATORS[family](prngOf(span.seed, run));
    const compared = await compareLiveness(recipe, engine);
    return compared && { recipe, differences: compared.differences, features: compared.verdicts };
  });
