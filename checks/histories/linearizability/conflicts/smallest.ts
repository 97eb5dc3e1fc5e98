/** Looks for the fewest operations that cannot be ordered, once a search has found no order. */
import type { Limits, Refuted } from "../decide.ts";
import { inOrder, type Operation, type Question } from "../history.ts";
import { isOrderedAtOnce, searchFor } from "../question.ts";
import { Budget } from "./budget.ts";
import { ConflictsBySize } from "./by-size.ts";
import { shrunk } from "./shrink.ts";
import { Subsets } from "./subsets.ts";

/** The steps to shrink a conflict, and again to look for a smaller one; more for each operation. */
const STEPS = 2 ** 20;
const STEPS_EACH = 16;

interface Smallest {
  readonly conflict: readonly Operation[];
  readonly isFewest: boolean;
}

/** @param parts of the history that are judged each by itself. */
export const smallestConflict = async (
  parts: readonly (readonly Operation[])[],
  refuted: Refuted,
  question: Question,
  limits: Limits,
): Promise<Smallest> => {
  const subsets = parts.map((part) => new Subsets(part, question));
  const steps = parts.reduce((sum, { length }) => sum + STEPS_EACH * length, STEPS);
  const [part, budget] = [subsets[refuted.part]!, new Budget(limits, steps)];
  const first = await firstConflict(part, refuted, question, budget);
  const shown = await explained(first, part, budget);
  return fewestOf(subsets, new Set(shown), new Budget(limits, steps));
};

/** Begins with what happened last before no order was left: the reason is often near. */
const firstConflict = async (
  subsets: Subsets,
  { reached }: Refuted,
  question: Question,
  budget: Budget,
): Promise<readonly Operation[]> => {
  let conflict: readonly Operation[] = subsets.all
    .filter(({ end }) => (end === null ? reached === Infinity : end <= reached))
    .toSorted((one, other) => (one.end ?? one.start) - (other.end ?? other.start));
  if (isOrderedAtOnce(subsets.all, question) === false) {
    // With all their helpers, subsets are judged without a search as well.
    const isConflict = async (some: readonly Operation[]): Promise<boolean> => {
      const helped = subsets.withHelpers(some);
      return (await budget.run(searchFor(helped, question), helped.length)) === false;
    };
    conflict = subsets.withHelpers(await shrunk(conflict, isConflict, budget));
  }
  return shrunk(conflict, (some) => subsets.isConflict(some, budget, { isRough: true }), budget);
};

/** Adds a source for each answer, and leaves out what these make needless. */
const explained = (
  conflict: readonly Operation[],
  subsets: Subsets,
  budget: Budget,
): Promise<readonly Operation[]> => {
  const isConflict = async (some: readonly Operation[]): Promise<boolean | null> =>
    (await subsets.isConflict(some, budget, { isRough: true })) &&
    subsets.withSources(some).length === some.length;
  // Answers come first, since their sources can only be left out after them.
  return shrunk(subsets.withSources(conflict).toReversed(), isConflict, budget);
};

/** Tries each size below that of a known conflict, in every part. */
const fewestOf = async (
  subsets: readonly Subsets[],
  known: ReadonlySet<Operation>,
  budget: Budget,
): Promise<Smallest> => {
  const searches = subsets.map((part) => new ConflictsBySize(part, known, budget));
  let isFewest = true;
  for (let size = 1; size < known.size; size++) {
    for (const search of searches) {
      const conflict = await search.find(size);
      if (conflict !== null) return { conflict, isFewest };
    }
    isFewest = !budget.isSpent && searches.every(({ isExact }) => isExact);
    if (budget.isSpent) break;
  }
  return { conflict: inOrder(known), isFewest };
};
