/** Says why a part of the state is not compared, and finds the volatile values that can hide a race. */
import { bareValue, columnValuesOf, type FlatRow, rowsNotIn } from "./cells.ts";
import { type GeneratedColumns, isNamedLikeId, type MaskedCell, maskRows } from "./generated.ts";
import type { SerialCall } from "./refusals.ts";
import { hasTimestamp, wordTest } from "./texts.ts";

/**
 * - `generated`: times and random values. The text around them is still compared.
 * - `tally`: a record of requests in Redis, such as a rate limiter.
 * - `endless`: the table of late work that was not seen to end.
 * - `unknown`: anything else. It can hide a race.
 */
export type Omission = "generated" | "tally" | "endless" | "unknown";

/** Recognises the numbers that are measured or drawn, and not computed from other data. */
const isMeasuredName = wordTest(`took duration elapsed latency delay ttl ms millisecond second
  minute hour time timestamp ts at window nonce code otp pin token seed salt random lock pid number ref`);

const isNamedLikeMeasurement = ({ cells }: FlatRow, { column }: MaskedCell): boolean => {
  const field = cells.find(({ name }) => name === "field")?.json ?? "";
  return isNamedLikeId(column) || isMeasuredName(`${column} ${field}`);
};

const isPlainNumber = ({ redis }: FlatRow, cell: MaskedCell): boolean => {
  // Redis keeps numbers as text, and so does the reader of tables if a double would round them.
  const value = redis || cell.json.includes(".") ? bareValue(cell) : cell.json;
  return /^-?\d+(?:\.\d+)?(?:e-\d+)?$/.test(value) && !hasTimestamp(cell.json);
};

/**
 * Finds the volatile columns in which a lost update would go unseen. A number or an unsteady time
 * that each request replaces may be computed from its old value, whatever its name, like a balance
 * that grows by a random amount. Any other number counts unless it is named like a measurement.
 */
export const findUnpredictable = (
  calls: readonly SerialCall[],
  generated: GeneratedColumns,
  unsteady: ReadonlySet<string>,
): readonly string[] => {
  const changes = calls.map(({ before, after }) => {
    const old = columnValuesOf(before);
    const now = columnValuesOf(after);
    const written = maskRows({ rows: rowsNotIn(after, before), before: old }, generated).flatMap(
      (row) =>
        row.cells
          .filter((cell) => cell.isIgnored && !old.get(cell.column)?.has(bareValue(cell)))
          .map((cell) => ({ row, cell })),
    );
    const isReplaced = (column: string): boolean =>
      [...(old.get(column)?.keys() ?? [])].some((value) => !now.get(column)?.has(value));
    return { written, isReplaced };
  });

  const moves = (column: string) =>
    changes.filter(({ written }) => written.some(({ cell }) => cell.column === column));
  const isMoved = (column: string): boolean =>
    moves(column).length === calls.length && moves(column).some((at) => at.isReplaced(column));
  return changes
    .flatMap(({ written }) => written)
    .filter(({ row, cell }) =>
      isPlainNumber(row, cell)
        ? isMoved(cell.column) || !isNamedLikeMeasurement(row, cell)
        : unsteady.has(cell.column) && isMoved(cell.column),
    )
    .map(({ cell }) => cell.column);
};
