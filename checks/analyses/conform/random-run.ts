/** The interface for generating and executing random conformance runs, and their shrinking. */
import type * as fc from "fast-check";
import { ddminAsync } from "../../base/ddmin.ts";
import type { Difference } from "../../results/conform-report.ts";
import type { Counterexample } from "../../results/report.ts";
import type { Cores } from "./cores.ts";
import { differenceKindOf, reportDifference } from "./difference.ts";
import { type Implementation, resolveComparison } from "./implementation.ts";
import { noEvents } from "./test-case-runner.ts";

export interface RandomRun<T> {
  /** Generates a run of at most `steps` steps. */
  readonly valueOf: (steps: number) => fc.Arbitrary<T>;
  readonly play: (value: T) => RandomRunResult<T>;
  /** Shrinks a failing run and reports its difference; null if the failure does not reproduce. */
  readonly explain: (value: T) => Promise<Difference | null>;
}

export interface RandomRunResult<T> {
  readonly cores: Cores;
  /**
   * The random choices that had an effect, up to where the implementation diverged from the model.
   */
  readonly effective: T;
  /** Reports the difference between model and implementation, without shrinking the run. */
  readonly difference: () => Difference | null;
}

interface TracedRun {
  readonly cores: Cores;
  /** Returns the trace of the run's first `actions` steps. */
  readonly trace: (actions: number) => Counterexample;
}

export const hasDiverged = (run: Pick<TracedRun, "cores"> | null): boolean =>
  run !== null && run.cores.found !== null;

export const differenceIn = (run: TracedRun): Difference | null => {
  const { comparer, sources, found } = run.cores;
  return found === null ? null : reportDifference(sources, comparer, found, run.trace(found.at));
};

/**
 * Reports the difference of an unshrunk run, or returns null if there is none. Omits events that
 * are disabled in the model: before shrinking there are too many to read.
 */
export const roughDifferenceIn = (run: TracedRun): Difference | null => {
  const { comparer, sources, found } = run.cores;
  if (found === null) return null;
  return reportDifference(sources, comparer, { ...found, past: noEvents }, run.trace(found.at));
};

/**
 * Shrinks a failing run by delta debugging, and reports its difference. Null if it does not recur.
 * @param replay runs those of some steps or lies that are possible, and lists them as `taken`.
 * @param attempts lists that may reproduce the difference; the first that does is shrunk.
 */
export const shrinkDifference = async <Item>(
  implementation: Implementation,
  { sources: { steps }, found }: Cores,
  replay: (items: readonly Item[]) => TracedRun & { readonly taken: readonly Item[] },
  attempts: readonly (readonly Item[])[],
): Promise<Difference | null> => {
  const kind = differenceKindOf(steps, found!);
  const again = (items: readonly Item[]) => {
    const run = replay(items);
    return run.cores.found && differenceKindOf(steps, run.cores.found) === kind ? run : null;
  };
  const confirm = (items: readonly Item[]) =>
    resolveComparison(implementation, () => again(items), hasDiverged);
  for (const attempt of attempts) {
    const first = await confirm(attempt);
    if (first === null) continue;
    const minimal = await ddminAsync(first.taken, (items) =>
      resolveComparison(implementation, () => again(items)?.taken ?? null),
    );
    return differenceIn((await confirm(minimal)) ?? first);
  }
  return null;
};
