/**
 * Chooses the sizes of *trial inputs*: concrete inputs on which JavaScript repeats what the
 * interpreter has derived for all sizes. One disagreement in this cross-check ends the proof.
 *
 * For example, a function with the constant 57 is tried with 56 to 59 nodes, and with 300.
 */
import { cached } from "../../../base/collections.ts";
import type { Fields } from "../../../base/values.ts";
import type { Sources } from "../../../model/functions/syntax/sources.ts";
import { constantsIn } from "./constants.ts";
import { extremesOf } from "./sampling.ts";

const LARGE_SIZE = 300;
/** Larger constants are ignored, since a function may loop over all pairs of nodes. */
const MAX_CONSTANT = 1000;

/** Lists, in ascending order, the trial sizes for a function that can read the given numbers. */
export const trialSizesFor = (constants: readonly number[]): readonly number[] => {
  // A list such as `peers` has one node fewer than the system, so the sizes extend further upwards.
  const near = extremesOf(constants, MAX_CONSTANT).flatMap((constant) =>
    [-1, 0, 1, 2].map((offset) => constant + offset),
  );
  return [...new Set([...near, LARGE_SIZE])].toSorted((left, right) => left - right);
};

/**
 * Selects the execution paths that get trial sizes, by expression coverage. A rule has very many
 * paths, so only one that evaluates an expression for the first time is repeated at every size.
 */
export class TrialSizes {
  readonly #sizesOf: (callee: unknown) => readonly number[];
  readonly #covered = new WeakSet<object>();
  #uncovered: object[] = [];

  /** @param parameters the model's constant parameters. */
  constructor(sources: Sources, parameters: Fields) {
    this.#sizesOf = cached((callee: unknown) =>
      trialSizesFor(constantsIn(sources, [callee], parameters)),
    );
  }

  beginPath(): void {
    this.#uncovered = [];
  }

  /** The interpreter calls this for each expression that it evaluates. */
  readonly noteExpression = (expression: object): void => {
    if (!this.#covered.has(expression)) this.#uncovered.push(expression);
  };

  /** Returns the sizes at which the caller must repeat the current path, which is then covered. */
  takeSizes(callee: unknown): readonly number[] {
    if (this.#uncovered.length === 0) return [];
    for (const expression of this.#uncovered.splice(0)) this.#covered.add(expression);
    return this.#sizesOf(callee);
  }
}
