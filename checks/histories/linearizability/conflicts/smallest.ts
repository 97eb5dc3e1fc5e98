/** Minimizes a counterexample: finds a smallest set of operations that has no valid order. */
import type { CheckHistoryResult } from "../../../results/linearize-report.ts";
import type { OrderLimits, Refuted } from "../decide.ts";
import { byInvocation, type Operation, type HistorySpec } from "../history.ts";
import { fastPathVerdict, searchFor } from "../dispatch.ts";
import { StepBudget } from "./budget.ts";
import { ConflictsBySize } from "./by-size.ts";
import { Subsets } from "./subsets.ts";

/**
 * Shrinking a counterexample and proving it minimal each get a budget of
 * `STEPS + STEPS_PER_OPERATION * n` search steps, for a history of n operations.
 */
const STEPS = 2 ** 20;
const STEPS_PER_OPERATION = 16;
const APPROXIMATE = { isApproximate: true };

type Smallest = Required<Pick<CheckHistoryResult, "conflict" | "isFewest">>;

/**
 * Finds a smallest set of operations that has no valid order. `isFewest` is false if a limit
 * prevented the proof that no smaller set exists.
 * @param parts the independently checked partitions of the history.
 * @param refuted identifies a partition that is known to have no valid order.
 */
export const smallestConflict = async (
  parts: readonly (readonly Operation[])[],
  refuted: Refuted,
  spec: HistorySpec,
  limits: OrderLimits,
): Promise<Smallest> => {
  const subsets = parts.map((part) => new Subsets(part, spec));
  const steps = parts.reduce((sum, { length }) => sum + STEPS_PER_OPERATION * length, STEPS);
  const part = subsets[refuted.part]!;
  const budget = new StepBudget(limits, steps);

  const first = refuted.conflict ?? (await firstConflict(part, refuted, spec, budget));
  const shown = await addSourceWrites(first, part, budget);
  const minimum = await findMinimum(subsets, new Set(shown), new StepBudget(limits, steps));
  return { ...minimum, conflict: withRival(minimum.conflict!, parts) };
};

/**
 * If two increments return the same value, either is a conflict alone, since the other's response
 * rules out every order. But a reader needs to see both.
 */
const withRival = (
  conflict: readonly Operation[],
  parts: readonly (readonly Operation[])[],
): readonly Operation[] => {
  const [only] = conflict;
  if (conflict.length !== 1 || only!.call.do !== "increment") return conflict;
  const isRival = (other: Operation): boolean =>
    other !== only &&
    other.call.do === "increment" &&
    other.key === only!.key &&
    other.answer === only!.answer;
  const rival = parts.flat().find(isRival);
  return rival === undefined ? conflict : byInvocation([only!, rival]);
};

/**
 * Finds an unminimized counterexample, starting with the operations just before the point where the
 * search for a valid order failed.
 */
const firstConflict = async (
  subsets: Subsets,
  { reached }: Refuted,
  spec: HistorySpec,
  budget: StepBudget,
): Promise<readonly Operation[]> => {
  let conflict: readonly Operation[] = subsets.all
    .filter(({ end }) => (end === null ? reached === Infinity : end <= reached))
    .toSorted((left, right) => (left.end ?? left.start) - (right.end ?? right.start));
  if (fastPathVerdict(subsets.all, spec) === false) {
    // A check without search applies to this history, so shrink with that check before using the
    // slower `isConflict` below. Simply removing operations could create a false violation, such as
    // a read without its write. So `withSupport` adds back every operation that the subset may
    // depend on.
    const isRefuted: IsConflict = async (subset) => {
      const supported = subsets.withSupport(subset);
      return (await budget.run(searchFor(supported, spec), supported.length)) === false;
    };
    conflict = subsets.withSupport(await shrinkConflict(conflict, isRefuted, budget));
  }

  const isConflict: IsConflict = (subset) => subsets.isConflict(subset, budget, APPROXIMATE);
  return shrinkConflict(conflict, isConflict, budget);
};

/**
 * Makes a non-linearizable set of operations self-contained: if it has a read of 5, a write of 5 is
 * added. Then removes the operations that the violation no longer needs.
 */
const addSourceWrites = (
  conflict: readonly Operation[],
  subsets: Subsets,
  budget: StepBudget,
): Promise<readonly Operation[]> => {
  const isConflict: IsConflict = async (subset) =>
    (await subsets.isConflict(subset, budget, APPROXIMATE)) &&
    subsets.withSources(subset).length === subset.length;
  // Put reads first, since a write can be removed only after the reads that observe it.
  return shrinkConflict(subsets.withSources(conflict).toReversed(), isConflict, budget);
};

/** Searches every partition for a smaller set of operations with no valid order, size by size. */
const findMinimum = async (
  subsets: readonly Subsets[],
  known: ReadonlySet<Operation>,
  budget: StepBudget,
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
  return { conflict: byInvocation(known), isFewest };
};

/** Tests whether a set of operations has no valid order; null if undecided. */
type IsConflict = (subset: readonly Operation[]) => Promise<boolean | null>;

/**
 * Shrinks a non-linearizable set of operations by delta debugging, within a budget. Unlike `ddmin`,
 * it tries suffixes first and makes only one pass per chunk size, so the result may not be minimal.
 * @param conflict ordered so that the operations most likely to matter come last.
 */
const shrinkConflict = async (
  conflict: readonly Operation[],
  isConflict: IsConflict,
  budget: StepBudget,
): Promise<readonly Operation[]> => {
  let smallest = conflict;
  for (let size = 1; size < smallest.length && !budget.isSpent; size *= 2)
    if ((await isConflict(smallest.slice(-size))) === true) smallest = smallest.slice(-size);

  for (let size = smallest.length >> 1; size > 0; size >>= 1)
    for (let start = 0; start < smallest.length && !budget.isSpent;) {
      const remaining = smallest.toSpliced(start, size);
      if ((await isConflict(remaining)) === true) smallest = remaining;
      else start += size;
    }
  return smallest;
};
