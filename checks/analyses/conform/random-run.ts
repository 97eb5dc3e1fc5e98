/** The interface for generating, executing and shrinking random conformance runs. */
import type * as fc from "fast-check";
import type { Counterexample } from "../../results/report.ts";
import type { Cores } from "./cores.ts";
import { reportDifference } from "./difference.ts";
import type { Difference } from "../../results/conform-report.ts";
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
