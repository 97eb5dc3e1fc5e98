/**
 * Infers the truth table of a predicate that cannot be executed symbolically. It guesses a *cap*, a
 * number of nodes with one value beyond which the result no longer changes, and tabulates the
 * predicate up to that cap. Samples with more nodes, or in another order, must then agree with the
 * table; otherwise the next cap is tried. This is a test, not a proof.
 */
import { range } from "../../../base/collections.ts";
import { combinations } from "../../../base/combinatorics.ts";
import {
  capsOf,
  type ValueColumn,
  isPossible,
  lookUp,
  MAX_ROWS,
  nodesOf,
  fixedSizeOf,
  type CountRow,
  rowCountOf,
  rowsUpTo,
  type TruthTable,
  tabulate,
} from "./tables.ts";

export type Evaluate = (nodes: readonly ValueColumn[]) => boolean;

const USUAL_CAPS = [1, 2, 3];
/**
 * A predicate's truth table usually counts the nodes with each value only up to "3 or more". A
 * predicate such as `length >= 7` needs a table that counts up to a constant from its code, here
 * about 7. This is the most rows that a table with those higher counts may have.
 */
const MAX_GUIDED_ROWS = 2 ** 10;
/** Samples of a predicate use every number of nodes from 0 up to this number. */
const MAX_SMALL_COUNT = 12;
/** A predicate is also tested on reordered lists of nodes, but only up to this many nodes. */
const MAX_REORDERED = 550;
/**
 * A row of a predicate's guessed truth table, such as "3 or more nodes have this value", is tested
 * by evaluating the predicate with many such nodes. If the table has many rows, that is slow, so
 * most rows are then tested with at most this many nodes per value.
 */
const MAX_MEDIUM_COUNT = 40;

const mediumCountOf = (maxCount: number): number =>
  Math.min(MAX_MEDIUM_COUNT, Math.ceil(maxCount / 8));

/**
 * Guesses a predicate's truth table by running the predicate on sample lists of nodes. A row is a
 * case such as "1 node has committed, and 2 or more have aborted". Returns null if samples
 * contradict every table of acceptable size.
 * @param boundaries node counts at which the result may change, such as the 7 in `length >= 7`.
 * @param reach the largest number of nodes per value for which the predicate is fast enough. The
 * largest samples have 10% more.
 */
export const sampledTableOf = (
  columns: readonly ValueColumn[],
  boundaries: readonly number[],
  reach: number,
  evaluate: Evaluate,
): TruthTable | null => {
  const near = boundaries.flatMap((count) => [count - 1, count, count + 1]);
  const fits = (cap: number, maxRows: number): boolean =>
    rowCountOf(capsOf(columns, cap)) <= maxRows;
  const caps = new Set([
    ...USUAL_CAPS.filter((cap) => fits(cap, MAX_ROWS)),
    ...near.filter((cap) => fits(cap, MAX_GUIDED_ROWS)),
  ]);
  const maxCount = Math.round(1.1 * reach);
  const counts = [...new Set([...range(MAX_SMALL_COUNT + 1), mediumCountOf(maxCount), ...near])];

  for (const cap of caps) {
    const table = tabulate(columns, cap, (row) => evaluate(nodesOf(columns, row)));
    // Evaluate the predicate on few nodes first: if it has nested loops, many nodes may take very
    // long.
    const samples = rowsUpTo(table.caps)
      .flatMap((row) => samplesOf(columns, table, row, counts, maxCount))
      .map((row) => ({ row, total: row.reduce((sum, count) => sum + count, 0) }))
      .toSorted((left, right) => left.total - right.total);
    const isConfirmed = ({ row }: { readonly row: CountRow }): boolean =>
      reorderingsOf(nodesOf(columns, row)).every((nodes) => evaluate(nodes) === lookUp(table, row));
    if (samples.every(isConfirmed)) return table;
  }
  return null;
};

/**
 * Returns test inputs for one row of a predicate's truth table. The row "1 node has committed, and
 * 2 or more have aborted" gives node counts such as (1, 2), (1, 3) and (1, 12). Rows with few
 * non-zero counts get the most inputs.
 */
const samplesOf = (
  columns: readonly ValueColumn[],
  { caps, results }: TruthTable,
  row: CountRow,
  counts: readonly number[],
  maxCount: number,
): readonly CountRow[] => {
  const cappedColumns = range(row.length).filter(
    (column) => row[column] === caps[column] && fixedSizeOf(columns[column]!.role) > caps[column]!,
  );
  const raised = (raisedColumns: readonly number[], count: number): CountRow =>
    row.map((minimum, column) =>
      raisedColumns.includes(column) ? Math.max(minimum, count) : minimum,
    );
  const values = row.filter((count) => count > 0).length;
  const isSmall = results.length <= 16;
  const many = results.length <= 256 || values <= 2 ? maxCount : mediumCountOf(maxCount);
  // Approach `maxCount` nodes by doubling: 1/16 of it, 1/8, and so on. `withinTimeLimit` estimates
  // how long the predicate will take from its earlier evaluations, which works only if a sample is
  // at most twice as large as an earlier one.
  const steps =
    values <= 2 ? [1, 2, 4, 8, 16].map((part) => Math.ceil(maxCount / part)) : [MAX_SMALL_COUNT];

  const everyCount = (minimum: number, column: number): readonly number[] =>
    cappedColumns.includes(column) ? counts.filter((count) => count >= minimum) : [minimum];
  return [
    row,
    ...cappedColumns.map((column) => raised([column], row[column]! + 1)),
    ...[1, 2, 3, 4].map((more) =>
      row.map((count, column) => count + (cappedColumns.includes(column) ? more : 0)),
    ),
    ...(values <= 3 && (cappedColumns.length <= 2 || isSmall)
      ? combinations(row.map(everyCount))
      : []),
    ...(values <= 4 ? counts : [MAX_SMALL_COUNT]).map((count) => raised(cappedColumns, count)),
    ...cappedColumns.map((column) => raised([column], many)),
    ...steps.map((count) => raised(cappedColumns, count)),
  ].filter((sample) => isPossible(columns, sample));
};

/**
 * Returns a list of nodes as given, reversed and rotated, to test that a predicate ignores order.
 * The rotated list has cloned values, to test that the predicate also ignores object identity.
 */
export const reorderingsOf = (
  nodes: readonly ValueColumn[],
): readonly (readonly ValueColumn[])[] => {
  if (nodes.length > MAX_REORDERED) return [nodes];
  const rotated = [...nodes.slice(1), ...nodes.slice(0, 1)];
  const copies = rotated.map(({ role, value }) => ({ role, value: copyOf(value) }));
  return [nodes, nodes.toReversed(), copies];
};

const copyOf = (value: ValueColumn["value"]): ValueColumn["value"] =>
  typeof value === "object" ? structuredClone(value) : value;
