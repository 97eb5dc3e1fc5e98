/** Reports a fuzzer failure: the shrunk model, and the command that reproduces it. */
import type { Difference } from "./series.ts";

/** How the fuzzer prints, shrinks and compares one family of random models, such as synchronous. */
export interface ModelFamily<Recipe> {
  /** The command-line options that select this family of models. */
  readonly options: string;
  readonly textOf: (recipe: Recipe) => string;
  /**
   * Yields shrink candidates: every model description with one part removed, larger parts first.
   */
  readonly simpler: (recipe: Recipe) => Iterable<Recipe>;
  /** Lists the disagreements between engine and reference on a model. */
  readonly compare: (recipe: Recipe) => Promise<readonly string[]>;
}

const SHRINK_TIMEOUT_MS = 20_000;

export const explain = async <Recipe>(
  { options, textOf, simpler, compare }: ModelFamily<Recipe>,
  { run, recipe, differences }: Difference<Recipe>,
  seed: number,
): Promise<string> => {
  const names = new Set(differences.map(nameOf));
  const fails = async (candidate: Recipe): Promise<boolean> =>
    (await compare(candidate)).some((difference) => names.has(nameOf(difference)));
  const smallest = await shrink(recipe, simpler, fails, performance.now() + SHRINK_TIMEOUT_MS);
  return [
    `seed ${seed}, run ${run}: npm run fuzz -- ${options}--seed ${seed} --run ${run}`,
    textOf(recipe),
    ...differences.map((difference) => `  ${difference}`),
    "shrunk to:",
    textOf(smallest),
    ...(await compare(smallest)).map((difference) => `  ${difference}`),
  ].join("\n");
};

/**
 * Names the report field in which two checkers differ. A shrunk model must still make them differ
 * in one of the original fields.
 */
const nameOf = (difference: string): string => difference.split(":")[0]!;

/** Shrinks greedily until no simpler candidate `fails`, or the deadline passes. */
const shrink = async <Recipe>(
  recipe: Recipe,
  simpler: ModelFamily<Recipe>["simpler"],
  fails: (recipe: Recipe) => Promise<boolean>,
  end: number,
): Promise<Recipe> => {
  for (const less of simpler(recipe)) {
    if (performance.now() > end) return recipe;
    // Try the shrunk models one by one, in order of preference: the first that still fails wins.
    if (await fails(less)) return shrink(less, simpler, fails, end);
  }
  return recipe;
};
