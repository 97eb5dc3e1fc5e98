/**
 * Gives generated ids canonical names, by colour refinement with individualisation (McKay, 1981):
 * an id is named after the rows in which it occurs, and ties are broken one id at a time. Different
 * ids always get different names. So two sets of rows with the same canonical form are equal up to
 * a renaming, and a row that refers to the wrong parent is seen.
 */
import type { MaskedCell, MaskedRow } from "./generated.ts";

type Colours = ReadonlyMap<string, number>;

/** The text by which rows are compared. Without `nameOf`, it does not distinguish ids. */
export const maskedRowKey = (
  { table, cells }: MaskedRow,
  nameOf: (cell: MaskedCell) => unknown = () => null,
): string => {
  const keyOf = (cell: MaskedCell): string =>
    JSON.stringify([cell.name, cell.text, cell.id === undefined ? null : nameOf(cell)]);
  return `${table} ${cells.map(keyOf).toSorted().join()}`;
};

/** Returns for each row a text that does not depend on the values of generated ids. */
export const canonicalRowKeys = (rows: readonly MaskedRow[]): readonly string[] => {
  const linked = rows.filter(({ cells }) => cells.some(({ id }) => id !== undefined));
  let colours = refine(linked, new Map());
  for (;;) {
    const ties = [...Map.groupBy([...colours], ([, colour]) => colour)]
      .filter(([, ids]) => ids.length > 1)
      .toSorted(([a], [b]) => a - b);
    const tied = ties[0]?.[1][0]![0];
    if (tied === undefined) break;
    colours = refine(linked, new Map(colours).set(tied, -1));
  }
  return rows.map((row) => maskedRowKey(row, ({ id }) => colours.get(id!)));
};

/** Whether the rows of several runs are equal up to a renaming. */
export const haveSameForm = (runs: readonly (readonly MaskedRow[])[]): boolean =>
  new Set(runs.map((rows) => canonicalRowKeys(rows).toSorted().join("\n"))).size === 1;

/** Splits the ids of each colour by the rows that they occur in, until no colour splits. */
const refine = (rows: readonly MaskedRow[], colours: Colours): Colours => {
  const uses = new Map<string, string[]>();
  for (const row of rows) {
    const key = maskedRowKey(row, ({ id }) => colours.get(id!));
    for (const { id, name } of row.cells)
      if (id !== undefined) uses.getOrInsertComputed(id, () => []).push(`${name} ${key}`);
  }

  const signatures = new Map([...uses].map(([id, texts]) => [id, texts.toSorted().join("\n")]));
  const ranks = new Map([...new Set(signatures.values())].toSorted().map((text, at) => [text, at]));
  const refined = new Map([...signatures].map(([id, text]) => [id, ranks.get(text)!]));
  return ranks.size === new Set(colours.values()).size ? refined : refine(rows, refined);
};
