/**
 * Distinguishes generated values from data. A value is *volatile* if it changes when a serial run
 * is repeated at another time and with other random numbers. Volatile ids, and the ids that
 * sequences hand out, are renamed (`renaming.ts`). Other volatile values, such as times, are
 * ignored, but the text around them is not (`skeletons.ts`).
 */
import {
  bareValue,
  type ColumnValues,
  columnValuesOf,
  type FlatRow,
  type TableCell,
} from "./cells.ts";
import { learnSkeleton, type Skeleton } from "./skeletons.ts";
import type { TableContents } from "./tables.ts";

/** The rows after some requests, and the values that their run had before its first request. */
export interface RowsAfter {
  readonly rows: readonly FlatRow[];
  readonly before: ColumnValues;
}

export interface GeneratedColumns {
  readonly keys: TableContents["keys"];
  /** The columns with volatile values, each with those of its values that are not volatile. */
  readonly volatile: ReadonlyMap<string, ReadonlySet<string>>;
  /** Maps each column that holds ids from a sequence to the column that draws them. */
  readonly sequences: ReadonlyMap<string, string>;
  /** The part of `sequences` that a key or the name of a column confirms. */
  readonly certainSequences: ReadonlyMap<string, string>;
  readonly skeletons: ReadonlyMap<string, Skeleton | null>;
}

export interface MaskedCell extends TableCell {
  /** What is compared: the JSON of data, or a placeholder for a generated value. */
  readonly text: string;
  /** For a generated id, a text that all its occurrences in the run share. */
  readonly id?: string;
  readonly isIgnored?: true;
}

export interface MaskedRow extends FlatRow {
  readonly cells: readonly MaskedCell[];
}

const MAX_GUESSES = 32;
const TIME = /^(?:\d{4}-\d\d-\d\d[T ])?\d\d:\d\d/;
const UUID = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/i;
/** Matches `order_id`, `orderIds.*` and `order.id` at the end of a name, and captures `order`. */
const REFERENCE = /([^.]*)(?:[._]id|Id|ID)(?:s\.\*)?$/;

export const isNamedLikeId = (column: string): boolean => REFERENCE.test(column);

/**
 * Finds the columns with generated values. A column without a foreign key may refer to any of
 * several tables, so there is one result for each guess, the likeliest first.
 * @param repeats for each serial order, the results of its repeated runs.
 */
export const findGenerated = (
  repeats: readonly (readonly RowsAfter[])[],
  keys: TableContents["keys"],
): readonly GeneratedColumns[] => {
  const values = repeats.map((runs) => runs.map(({ rows }) => columnValuesOf(rows)));
  const volatile = findVolatile(values);
  const skeletons = new Map(
    [...volatile.keys()].map((column) => [column, learnSkeleton(column, values)]),
  );
  const certainSequences = findSequences(values.flat(), keys, true)[0]!;
  const common = { keys, volatile, skeletons, certainSequences };
  return findSequences(values.flat(), keys, false).map((sequences) => ({ ...common, sequences }));
};

const findVolatile = (repeats: readonly (readonly ColumnValues[])[]) => {
  const columns = new Map<string, Map<string, boolean>>();
  for (const runs of repeats)
    for (const [column, counts] of runs.flatMap((run) => [...run])) {
      const stability = columns.getOrInsertComputed(column, () => new Map<string, boolean>());
      for (const [value, count] of counts) {
        const recurs = runs.every((run) => run.get(column)?.get(value) === count);
        stability.set(value, recurs && stability.get(value) !== false);
      }
    }

  const volatile = new Map<string, ReadonlySet<string>>();
  for (const [column, stability] of columns) {
    const stable = [...stability.keys()].filter((value) => stability.get(value));
    if (stable.length < stability.size) volatile.set(column, new Set(stable));
  }
  return volatile;
};

const findSequences = (
  runs: readonly ColumnValues[],
  keys: TableContents["keys"],
  needsName: boolean,
) => {
  const sources = [...keys].flatMap(([column, { hasSequence, parent }]) =>
    hasSequence && parent === null ? [column] : [],
  );
  let guesses = [new Map(sources.map((column) => [column, column]))];
  for (const column of new Set(runs.flatMap((run) => [...run.keys()]))) {
    if (sources.includes(column) || keys.get(column)?.parent) continue;
    const extended = guessSources(column, sources, runs, needsName).flatMap((source) =>
      guesses.map((guess) => new Map(guess).set(column, source)),
    );
    if (extended.length > 0) guesses = extended.slice(0, MAX_GUESSES);
  }

  // The iteration also visits the entries that it adds, and so follows chains of foreign keys.
  for (const guess of guesses)
    for (const [known, source] of guess)
      for (const [column, { parent }] of keys) if (parent === known) guess.set(column, source);
  return guesses;
};

/**
 * Finds what a column may refer to although it has no foreign key. It must be named like an id, and
 * all its values must be ids of one table. A table with a matching name is preferred.
 */
const guessSources = (
  column: string,
  sources: readonly string[],
  runs: readonly ColumnValues[],
  needsName: boolean,
) => {
  const noun = REFERENCE.exec(column)?.[1];
  if (noun === undefined) return [];

  const lettersOf = (name: string): string => name.toLowerCase().replaceAll(/_|y$/g, "");
  const tableOf = (source: string): string => source.slice(0, source.lastIndexOf("."));
  const fitting = sources
    .filter((source) =>
      runs.every((run) => [...(run.get(column) ?? [])].every(([id]) => run.get(source)?.has(id))),
    )
    .toSorted((a, b) => a.length - b.length);
  const named = fitting.find((source) => lettersOf(source).includes(lettersOf(noun)));
  const foreign = fitting.filter((source) => !column.startsWith(`${tableOf(source)}.`));
  if (named !== undefined) return [named];
  if (needsName) return [];
  return foreign.length > 0 ? foreign : fitting;
};

/**
 * Replaces generated values by placeholders. These still tell null from a value, and old text from
 * new text, so that the lost update of a password's hash is seen.
 * @param keepsOldIds whether the ids from before the requests are compared as they are. Renaming
 * them would confuse rows that differ in nothing else, such as two empty carts.
 */
export const maskRows = (
  { rows, before }: RowsAfter,
  { keys, volatile, sequences, skeletons }: GeneratedColumns,
  keepsOldIds = false,
): readonly MaskedRow[] => {
  const keyValues = new Set(
    rows.flatMap(({ cells }) =>
      cells.filter(({ column }) => keys.has(column) && volatile.has(column)).map(bareValue),
    ),
  );

  const mask = (cell: TableCell): MaskedCell => {
    const { column, json } = cell;
    const value = bareValue(cell);
    const source = sequences.get(column);
    const isOld = before.get(source ?? column)?.has(value) === true;
    if (json === "null") return { ...cell, text: json };
    if (source !== undefined && !isOld) return { ...cell, text: "new", id: `${source} ${value}` };
    if (volatile.get(column)?.has(value) !== false) return { ...cell, text: json };

    const age = isOld ? "old" : "new";
    const skeleton = skeletons.get(column)?.(value) ?? "*";
    const stablePart = skeleton === "*" ? "" : ` ${skeleton}`;
    if (TIME.test(value)) return { ...cell, text: `any${stablePart}`, isIgnored: true };
    if (UUID.test(value) || keyValues.has(value))
      return { ...cell, text: isOld && keepsOldIds ? json : age, id: value };
    // A decimal is quoted only if a double would round it, which may differ from run to run.
    const isText = json.startsWith('"') && !/^-?\d+\.\d+$/.test(value);
    return { ...cell, text: isText ? age + stablePart : "any", isIgnored: true };
  };
  return rows.map((row) => ({ ...row, cells: row.cells.map(mask) }));
};
