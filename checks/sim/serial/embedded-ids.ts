/**
 * Renames the ids of sequences where no column is known to hold them: within a text such as
 * `INV-0007`, in a call or a key, or in a column whose rows refer to different tables.
 *
 * A *site* is the place of a number among the values of one column that have the same text around
 * their numbers. Two runs agree if each site can be read either as data or as the ids of one
 * sequence, so that all rows are equal up to renaming. A backtracking search finds such a reading.
 * A count can equal an id by accident, but it stays small in a run whose sequences give large ids.
 */
import { MIN_SKIPPED_IDS } from "../postgres/sequences.ts";
import { bareValue, columnValuesOf } from "./cells.ts";
import { isNamedLikeId, type MaskedCell, type MaskedRow } from "./generated.ts";
import type { SerialCall } from "./refusals.ts";
import { haveSameForm } from "./renaming.ts";
import { isReply } from "./replies.ts";
import { wordTest } from "./texts.ts";

type Rows = readonly MaskedRow[];

const MAX_READINGS = 500;
/** The index in `Site.numbers` of the runs whose sequences were advanced to give large ids. */
const LARGE = 2;
const DATA = "";
/** Marks numbers as ids from Redis or an outside service, which may be issued in any order. */
const FOREIGN = "*";

const isQuantity = wordTest("n count amount total quantity qty balance price stock score position");

interface Site {
  readonly column: string;
  readonly isExternal: boolean;
  readonly isInReply: boolean;
  /** The numbers at this site in each of the two runs, and in the runs with large ids. */
  readonly numbers: readonly [number[], number[], number[]];
}

interface SplitRow extends MaskedRow {
  readonly cells: readonly (MaskedCell & { readonly site?: Site })[];
}

/** The columns in which some request has replaced or removed a value. */
export const findOverwrittenColumns = (calls: readonly SerialCall[]): ReadonlySet<string> =>
  new Set(
    calls.flatMap(({ before, after }) => {
      const kept = columnValuesOf(after);
      return [...columnValuesOf(before)].flatMap(([column, values]) =>
        [...values].some(([value, count]) => (kept.get(column)?.get(value) ?? 0) < count)
          ? column
          : [],
      );
    }),
  );

/**
 * Returns the columns whose ids must be renamed for two runs to agree; null if that is not enough.
 * @param withLargeIds the rows of serial runs whose sequences have skipped values.
 * @param overwritten the columns whose values a request replaces.
 */
export const findEmbeddedIds = (
  runs: readonly [Rows, Rows],
  withLargeIds: Rows,
  overwritten: ReadonlySet<string>,
): readonly string[] | null => {
  const sites = new Map<string, Site>();
  const ids = [...runs, withLargeIds].map(
    (rows) => new Set(rows.flatMap(({ cells }) => cells.map(({ id }) => id))),
  );
  const sources = new Set([...ids[0]!].flatMap((id) => /^(.+) \d+$/.exec(id ?? "")?.[1] ?? []));
  // An overwritten text may hold a counter, so its number is an id only with a label: `order 7`.
  const nouns = [...sources].flatMap((source) => /([a-z]+?)s?\.\w+$/i.exec(source)?.[1] ?? []);
  const labelled = new RegExp(
    `(?<=(?:${["(?:\\b|_)id", ...nouns].join("|")})(?:id)?\\W{1,4})\\d+`,
    "gi",
  );
  const patternOf = (column: string): RegExp => (overwritten.has(column) ? labelled : /\d+/g);
  const split = runs.map((rows, run) => rows.map((row) => splitRow(row, run, sites, patternOf)));
  for (const row of withLargeIds) splitRow(row, LARGE, sites, patternOf);

  const readingsOf = ({ numbers, isExternal, isInReply }: Site): readonly string[] => {
    const actual = numbers[0].toSorted((a, b) => a - b);
    const serial = numbers[1].toSorted((a, b) => a - b);
    if (actual.length + serial.length === 0) return [DATA];
    const isPermuted = actual.join() === serial.join();
    const isConsecutive = actual.every((number, at) => number - (actual[at - 1] ?? number) <= 1);
    const hasIds = (source: string, run: number): boolean =>
      numbers[run]!.some((number) => ids[run]!.has(`${source} ${number}`));
    // A number that grows when the sequences are advanced is no count, even if no column holds it.
    const greatest = Math.max(actual.at(-1) ?? 0, serial.at(-1) ?? 0);
    const hasGrown = numbers[LARGE].some((number) => number > greatest + MIN_SKIPPED_IDS);
    const fitting = [...sources].filter((source) =>
      numbers.every(
        (list, run) => list.length === 0 || (run === LARGE && hasGrown) || hasIds(source, run),
      ),
    );
    const confirmed = fitting.filter((source) =>
      numbers[LARGE].every((number) => ids[LARGE]!.has(`${source} ${number}`)),
    );
    const isSent = isExternal || isInReply;
    if (isSent && numbers[LARGE].length > 0 && confirmed.length > 0) return confirmed;
    return [
      ...(isPermuted ? [DATA] : []),
      ...fitting,
      ...(isExternal && isPermuted && isConsecutive && new Set(actual).size > 1 ? [FOREIGN] : []),
    ];
  };

  const chosen = new Map<Site, string>();
  const read = (cell: SplitRow["cells"][number], run: number): MaskedCell => {
    const reading = cell.site === undefined ? DATA : (chosen.get(cell.site) ?? FOREIGN);
    const id = `${reading} ${Number(cell.text)}`;
    if (reading === FOREIGN) return { ...cell, text: "any" };
    return ids[run]!.has(id) ? { ...cell, text: "new", id } : cell;
  };

  let tried = 0;
  const choose = ([site, ...rest]: readonly Site[]): boolean => {
    if (++tried > MAX_READINGS) return false;
    const readRuns = split.map((rows, run) =>
      rows.map((row) => ({ ...row, cells: row.cells.map((cell) => read(cell, run)) })),
    );
    if (!haveSameForm(readRuns)) return false;
    if (site === undefined) return true;

    for (const reading of readingsOf(site)) {
      chosen.set(site, reading);
      if (choose(rest)) return true;
    }
    chosen.delete(site);
    return false;
  };

  for (const site of sites.values()) {
    const readings = readingsOf(site);
    if (readings.length === 0) return null;
    if (readings.length === 1) chosen.set(site, readings[0]!);
  }
  if (!choose([...sites.values()].filter((site) => !chosen.has(site)))) return null;
  return [...chosen].flatMap(([{ column }, reading]) => (reading === DATA ? [] : column));
};

/** Gives each number that may be an id a cell of its own, and adds it to its site. */
const splitRow = (
  row: MaskedRow,
  run: number,
  sites: Map<string, Site>,
  patternOf: (column: string) => RegExp,
): SplitRow => {
  const isExternal = row.origin !== undefined;
  // The words of a row, such as `entity: "order"`, may say which table its reference means.
  const words = row.cells.flatMap(({ text }) => (/^"\D+"$/.test(text) ? text : []));

  const cells = row.cells.flatMap((cell) => {
    const { column, name, text } = cell;
    const isReference = isNamedLikeId(column);
    const isText = Number.isNaN(Number(bareValue(cell)));
    const mayHoldIds = isReference || isText || (isExternal && !isQuantity(name));
    if (!mayHoldIds || /\d{16}/.test(text)) return cell;

    const template = text.replaceAll(patternOf(column), "#");
    const numbers = (text.match(patternOf(column)) ?? []).map((digits, at) => {
      const key = JSON.stringify([column, template, at, isReference && !isExternal && words]);
      const site = sites.getOrInsertComputed(key, (): Site => ({
        column,
        isExternal,
        isInReply: isReply(row.table),
        numbers: [[], [], []],
      }));
      site.numbers[run]!.push(Number(digits));
      return { ...cell, name: `${name} #${at}`, text: digits, site };
    });
    return [{ ...cell, text: template }, ...numbers];
  });
  return { ...row, cells };
};
