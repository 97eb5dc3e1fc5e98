/** The interface of random runs: how one is generated, played and explained. */
import type * as fc from "fast-check";
import type { Counterexample } from "../../results/report.ts";
import type { Cores } from "./cores.ts";
import { differenceOf } from "./difference.ts";
import type { Difference } from "../../results/conform-report.ts";
import { noEvents } from "./examiner.ts";

export interface RandomRun<T> {
  /** Generates a run of at most `steps` steps. */
  readonly valueOf: (steps: number) => fc.Arbitrary<T>;
  readonly play: (value: T) => RunResult<T>;
  /** Shrinks the run and describes its difference; null if the difference does not occur again. */
  readonly explain: (value: T) => Difference | null;
}

export interface RunResult<T> {
  readonly cores: Cores;
  /** The part of the value that had an effect, up to the difference if there is one. */
  readonly effective: T;
  /** Describes the difference without shrinking. */
  readonly difference: () => Difference | null;
}

interface TracedRun {
  readonly cores: Cores;
  /** Returns the trace of the first actions, or turns. */
  readonly trace: (actions: number) => Counterexample;
}

export const differenceIn = (run: TracedRun): Difference | null => {
  const { comparer, sources, found } = run.cores;
  return found === null ? null : differenceOf(sources, comparer, found, run.trace(found.at));
};

/**
 * Describes the difference of a run, or returns null if there is none. Leaves out events off the
 * path: before shrinking there are too many to read.
 */
export const roughDifferenceIn = (run: TracedRun): Difference | null => {
  const { comparer, sources, found } = run.cores;
  if (found === null) return null;
  return differenceOf(sources, comparer, { ...found, past: noEvents }, run.trace(found.at));
};
