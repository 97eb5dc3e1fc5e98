/** A metamorphic law: a relation between the results of related models, which needs no oracle. */
import { type Prng, prngOf } from "../fuzz/prng.ts";

export interface Law<Spec = unknown> {
  /** The metamorphic law's name on the command line, in kebab-case. */
  readonly name: string;
  readonly statement: string;
  draw(prng: Prng): Spec;
  /**
   * Tests the metamorphic law on one generated model, and throws if it is violated. Returns
   * coverage labels, or null to skip the model.
   */
  test(spec: Spec): Promise<readonly string[] | null>;
  /** Coverage labels that some generated model must yield, or the test would pass vacuously. */
  readonly covers: readonly string[];
  /** The number of models in a test run: enough that seed 1 yields every required coverage label. */
  readonly quickModels: number;
  /** For a slow law, the number by which `npm run laws` divides its number of models. */
  readonly cost?: number;
}

/** Thrown to skip a model from within a helper. */
export class Skipped extends Error {}

export const law = <Spec>(one: Law<Spec>): Law => one;

/** Some evenly spaced items, the last among them. */
export const spread = <T>(items: readonly T[], count: number): readonly T[] =>
  items.filter((_, at) => (items.length - 1 - at) % Math.ceil(items.length / count) === 0);

/** If more random models than this are drawn for each usable one, the generator is broken. */
const MAX_DRAWS_EACH = 20;
/** A sample of one or two models may be unlucky in its first draws. */
const MIN_DRAWS = 200;

/**
 * Tests a metamorphic law on `models` random models, not counting skipped ones, and counts their
 * coverage labels.
 * @throws Error with the description of the first model that violates the law.
 */
export const runLaw = async (one: Law, seed: number, models: number, first = 1) => {
  const cases = new Map<string, number>();
  let compared = 0;
  for (let run = first; compared < models; run++) {
    if (run - first > Math.max(MIN_DRAWS, MAX_DRAWS_EACH * models))
      throw new Error(`${one.name} skips nearly all models`);
    const spec = one.draw(prngOf(seed, run));
    const kinds = await one.test(spec).catch((error: unknown) => {
      if (error instanceof Skipped) return null;
      const again = `npm run laws -- ${one.name} --seed ${seed} --from ${run} --models 1`;
      const what = error instanceof Error ? error.message : String(error);
      throw new Error(`${what}\n${JSON.stringify(spec)}\n${again}`, { cause: error });
    });
    if (kinds === null) continue;
    compared++;
    for (const kind of kinds) cases.set(kind, (cases.get(kind) ?? 0) + 1);
  }
  return cases;
};
