/** Splits rows into their scalar values, so that each field of a JSON value is compared alone. */
import { increase } from "../../base/collections.ts";
import { isCompound } from "../../base/values.ts";
import type { RedisKeySnapshot } from "../redis/real/snapshot.ts";

export interface TableCell {
  /** The place in the row, such as `lines.0.price`. */
  readonly name: string;
  /** The place in the schema, such as `orders.lines.*.price`. */
  readonly column: string;
  readonly json: string;
}

export interface FlatRow {
  readonly table: string;
  readonly cells: readonly TableCell[];
  /** Set for an *external* row, which stands for a call of an outside service or for data in Redis. */
  readonly origin?: "call" | "redis";
  /** Set for two calls that cancel out, such as a charge and its full refund. */
  readonly isUndone?: boolean;
  readonly redis?: Omit<RedisKeySnapshot, "database" | "items"> & {
    /** Identifies the key, or the field of a hash. */
    readonly slot: string;
  };
}

/** Whether `name` is `whole` or lies within it, as `users.seen` lies within `users`. */
export const isPartOf = (name: string, whole: string): boolean =>
  name === whole || (name.startsWith(whole) && ".:/".includes(name[whole.length]!));

export const flattenRows = (
  tables: Iterable<readonly [string, readonly object[]]>,
  ignore: readonly string[],
): readonly FlatRow[] => {
  const isCompared = (name: string): boolean => !ignore.some((whole) => isPartOf(name, whole));
  return [...tables]
    .filter(([table]) => isCompared(table))
    .flatMap(([table, rows]) =>
      rows.map((row) => ({
        table,
        cells: cellsOf(row, "", table).filter(({ column }) => isCompared(column)),
      })),
    );
};

const cellsOf = (value: unknown, name: string, column: string): TableCell[] => {
  const fields = isCompound(value) ? Object.entries(value) : [];
  if (fields.length === 0) return [{ name, column, json: JSON.stringify(value ?? null) }];
  return fields.flatMap(([key, field]) =>
    cellsOf(field, name ? `${name}.${key}` : key, `${column}.${Array.isArray(value) ? "*" : key}`),
  );
};

/** A value without quotes, since an id may be a number in one place and text in another. */
export const bareValue = ({ json }: TableCell): string => json.replaceAll(/^"|"$/g, "");

/** For each column, how often each `bareValue` other than null occurs. */
export type ColumnValues = ReadonlyMap<string, ReadonlyMap<string, number>>;

export const columnValuesOf = (rows: readonly FlatRow[]): ColumnValues => {
  const columns = new Map<string, Map<string, number>>();
  for (const cell of rows.flatMap(({ cells }) => cells).filter(({ json }) => json !== "null")) {
    const counts = columns.getOrInsertComputed(cell.column, () => new Map<string, number>());
    increase(counts, bareValue(cell));
  }
  return columns;
};

/** The difference of two multisets of rows. Their values are compared after `mask`. */
export const rowsNotIn = (
  rows: readonly FlatRow[],
  others: readonly FlatRow[],
  mask = (json: string): string => json,
): readonly FlatRow[] => {
  const keyOf = ({ table, cells }: FlatRow): string =>
    `${table} ${cells.map(({ name, json }) => `${name}=${mask(json)}`).join()}`;
  return unmatchedRows(rows, rows.map(keyOf), others.map(keyOf));
};

/** The rows that only one of two states has. */
export const changedRows: typeof rowsNotIn = (before, after, mask) => [
  ...rowsNotIn(before, after, mask),
  ...rowsNotIn(after, before, mask),
];

/**
 * Returns the rows whose keys remain in the multiset difference of `keys` and `others`. `keys[i]`
 * is the key of `rows[i]`.
 */
export const unmatchedRows = <Row>(
  rows: readonly Row[],
  keys: readonly string[],
  others: readonly string[],
): readonly Row[] => {
  const left = new Map<string, number>();
  for (const key of others) increase(left, key);
  return rows.filter((_, at) => {
    const count = left.get(keys[at]!) ?? 0;
    left.set(keys[at]!, count - 1);
    return count <= 0;
  });
};
