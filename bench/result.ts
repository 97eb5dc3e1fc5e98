/** The result of one benchmark: the median of its measurements. */
import { medianOf } from "./median.ts";
import type { Case } from "./case.ts";
import type { Arrays, Measurement } from "./measure.ts";

export interface Result {
  readonly name: string;
  readonly explorer: Case["explorer"];
  readonly model: Case["model"];
  readonly scenario: string;
  readonly states: number;
  readonly generated: number;
  /** Levels of a breadth-first search; null for other searches. */
  readonly depth: number | null;
  /** Whether the benchmark's state, transition and depth counts are as expected. */
  readonly correct: boolean;
  readonly runs: number;
  /** CPU seconds of all threads. */
  readonly seconds: number;
  readonly transitionsPerSecond: number;
  /** The time per explored transition, in units of one independent random memory read. */
  readonly readsPerTransition: number;
  readonly peakBytes: number;
  readonly bytesPerState: number;
  /** Bytes per state in typed arrays: reserved capacity, and memory held after the search. */
  readonly arrayBytesPerState: Arrays | null;
  readonly longestGapMs: number | null;
  /** Whether SPIN ran plain DFS, which the engine's targets refer to; null if this is not SPIN. */
  readonly isDepthFirst: boolean | null;
}

/** Picks the measurement with the median time, or one with wrong state counts if there is any. */
export const resultOf = (
  of: Case,
  measurements: readonly Measurement[],
  readNanoseconds: number,
): Result => {
  const wrong = measurements.find((measured) => !isRight(of, measured));
  const measured = wrong ?? medianOf(measurements, ({ seconds }) => seconds);
  const { states, generated, depth, seconds, peak, arrays, gap } = measured;
  const { name, explorer, model, scenario } = of;
  return {
    name,
    explorer,
    model,
    scenario,
    states,
    generated,
    depth,
    correct: wrong === undefined,
    runs: measurements.length,
    seconds,
    transitionsPerSecond: Math.round(generated / seconds),
    readsPerTransition: (seconds * 1e9) / generated / readNanoseconds,
    peakBytes: peak,
    bytesPerState: peak / states,
    arrayBytesPerState: arrays && {
      reserved: arrays.reserved / states,
      held: arrays.held === null ? null : arrays.held / states,
    },
    longestGapMs: gap,
    isDepthFirst: null,
  };
};

const isRight = (of: Case, { verdict, states, generated, depth }: Measurement): boolean => {
  const expected = of.generated ?? generated;
  // SPIN prints its transition count with seven digits only.
  const tolerance = of.explorer === "spin" ? expected / 1e6 : 0;
  return (
    verdict === (of.options?.maxStates === undefined ? "holds-within-bounds" : "budget-exceeded") &&
    states === (of.states ?? states) &&
    Math.abs(generated - expected) <= tolerance &&
    (depth === null || depth === (of.depth ?? depth))
  );
};
