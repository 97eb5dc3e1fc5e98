/**
 * Estimates on how many nodes a property's predicate can be evaluated in reasonable time. It counts
 * the predicate's steps on two small inputs, and extrapolates them as a polynomial.
 */
import { range } from "../../../base/collections.ts";
import { type CountRow, isPossible, type ValueColumn } from "./tables.ts";

/**
 * The prover tests a property's predicate on sample states, such as "k nodes have decided a". This
 * is roughly the largest k. A slow predicate gets a lower limit.
 */
export const MAX_COUNT = 1000;
/**
 * The budget for one evaluation of a predicate, in steps of the symbolic interpreter. Native
 * execution does that much work in a fraction of a second.
 */
const MAX_STEPS = 100_000_000;
/**
 * To estimate how the cost of a property's predicate grows with the number of nodes, the cost is
 * measured with this many nodes and with half as many.
 */
const SAMPLED_NODES = 12;

/**
 * The prover tests a property's predicate on sample states, such as "k nodes have decided a".
 * Returns the largest affordable k. It is lower if the predicate's cost grows faster than
 * quadratically, as with three nested calls of `every`. The cost must be estimated in advance,
 * since the watchdog cannot interrupt such calls.
 * @param stepsAt measures the cost in interpreter steps, which unlike time are equal on all
 * machines.
 */
export const reachOf = (
  columns: readonly ValueColumn[],
  stepsAt: (row: CountRow) => number,
): number => {
  const indices = range(columns.length);
  const pairs = indices.flatMap((first) => indices.slice(first).map((last) => [first, last]));

  const reaches = pairs.map((pair) => {
    const rowOf = (nodes: number): CountRow =>
      indices.map((index) => (pair.filter((column) => column === index).length * nodes) / 2);
    if (!isPossible(columns, rowOf(SAMPLED_NODES))) return Infinity;

    const steps = stepsAt(rowOf(SAMPLED_NODES));
    const degree = Math.round(Math.log2(steps / stepsAt(rowOf(SAMPLED_NODES / 2))));
    return degree > 2 ? (SAMPLED_NODES / 2) * (MAX_STEPS / steps) ** (1 / degree) : Infinity;
  });
  return Math.floor(Math.min(MAX_COUNT, ...reaches));
};
