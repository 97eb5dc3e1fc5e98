/** A metamorphic law: a relation between checks of related models, which needs no reference. */
import { type Prng, prngOf } from "../fuzz/prng.ts";

export interface Law<Spec = unknown> {
  /** The law's name on the command line, in kebab-case. */
  readonly name: string;
  readonly statement: string;
  draw(prng: Prng): Spec;
  /** Returns the kinds of cases that it compared, or null to skip the model. Throws if broken. */
  test(spec: Spec): Promise<readonly string[] | null>;
  /** Kinds of cases that must occur, or the law would pass vacuously. */
  readonly covers: readonly string[];
  /** The number of models in a test run: enough for every kind in `covers` to occur. */
  readonly quickModels: number;
}

export const law = <Spec>(one: Law<Spec>): Law => one;

/** A generator that needs more draws for one model is broken. */
const MAX_DRAWS_EACH = 20;

/**
 * Tests a law on so many models, those that are skipped apart, and counts the kinds of cases.
 * @throws Error with the spec of the first model that breaks it.
 */
export const runLaw = async (one: Law, seed: number, models: number, first = 1) => {
  const cases = new Map<string, number>();
  let compared = 0;
  for (let run = first; compared < models; run++) {
    if (run - first > MAX_DRAWS_EACH * models)
      throw new Error(`${one.name} skips nearly all models`);
    const spec = one.draw(prngOf(seed, run));
    const kinds = await one.test(spec).catch((error: unknown) => {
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
