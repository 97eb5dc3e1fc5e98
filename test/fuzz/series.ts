/** The fuzz loop: compares engine and reference on random models until the first difference. */

export interface Span {
  readonly seed: number;
  /** The index of the first random model to generate; later ones count up from it. */
  readonly from: number;
  /** The number of models to compare. Those too large for the reference explorer do not count. */
  readonly compared: number;
}

export interface Difference<Recipe> {
  readonly run: number;
  readonly recipe: Recipe;
  readonly differences: readonly string[];
}

export interface Outcome<Recipe> {
  /** The number of models compared. */
  readonly runs: number;
  /** The number of random models skipped as too large for the reference explorer. */
  readonly skipped: number;
  readonly features: ReadonlyMap<string, number>;
  /** The first disagreement of engine and reference, which stopped the fuzzer; null if none. */
  readonly difference: Difference<Recipe> | null;
}

interface Compared<Recipe> {
  readonly recipe: Recipe;
  readonly features: Iterable<string>;
  readonly differences: readonly string[];
}

/** @param once compares engine and reference on one random model; null if that is too large. */
export const inSeries = async <Recipe>(
  { from, compared }: Span,
  once: (run: number) => Promise<Compared<Recipe> | null>,
): Promise<Outcome<Recipe>> => {
  const features = new Map<string, number>();
  let [runs, skipped] = [0, 0];
  // Bound the number of skips, in case every model is too large for the reference.
  for (let run = from; runs < compared && skipped <= compared; run++) {
    // Run sequentially: the first difference ends the loop, and runs must not compete for memory.
    const found = await once(run);
    if (found === null) {
      skipped++;
      continue;
    }
    runs++;
    for (const name of found.features) features.set(name, (features.get(name) ?? 0) + 1);
    const { recipe, differences } = found;
    if (differences.length > 0)
      return { runs, skipped, features, difference: { run, recipe, differences } };
  }
  return { runs, skipped, features, difference: null };
};
