/** Formats text for terminals: colours, columns, line breaks, and escaped control characters. */
import { columns, styled, unstyled } from "../../base/host/terminal.ts";
import { sanitize } from "../../base/text.ts";

const styles = {
  good: ["bold", "green"],
  bad: ["bold", "red"],
  doubtful: ["bold", "yellow"],
  strong: ["bold"],
  faint: ["dim"],
} as const;
export type Style = keyof typeof styles;

export const paint = (style: Style, text: string): string => styled(styles[style], text);

export { sanitize };

/** JSON encoding of `Infinity`, which is the value of an unlimited budget. */
export const UNLIMITED = "unlimited";

/**
 * Serialises a document as JSON. Escapes characters that a terminal could act on, as JSON allows.
 */
export const jsonText = (document: unknown, indent = 0): string => {
  const text = JSON.stringify(
    document,
    (_, part: unknown) => (part === Infinity ? UNLIMITED : part),
    indent,
  );
  const escaped = text.replace(
    /[\u007f-\u009f\u200b-\u200f\u2028-\u202e\u2060-\u2069\ufeff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
  return `${escaped}\n`;
};

export const widthMax: number = Math.max(60, Math.min(100, columns));

/** Strips ANSI colour codes. */
export const plain = unstyled;

export const lengthOf = (text: string): number => plain(text).length;

/** Aligns rows below a faint heading. */
export const headedTable = (
  heads: readonly string[],
  rows: readonly (readonly string[])[],
): readonly string[] => aligned([heads.map((head) => paint("faint", head)), ...rows]);

/** Aligns the cells of rows in columns. The last cell of a row is not padded. */
export const aligned = (rows: readonly (readonly string[])[], gap = "  "): readonly string[] => {
  const widths: number[] = [];
  for (const row of rows)
    for (const [column, cell] of row.slice(0, -1).entries())
      widths[column] = Math.max(widths[column] ?? 0, lengthOf(cell));
  return rows.map((row) =>
    row
      .map((cell, column) =>
        column === row.length - 1 ? cell : cell + " ".repeat(widths[column]! - lengthOf(cell)),
      )
      .join(gap)
      .trimEnd(),
  );
};

/** Aligns rows, and pads each to where one more column would start. */
export const rowStarts = (rows: readonly (readonly string[])[]): readonly string[] =>
  aligned(rows.map((row) => [...row, "|"])).map((line) => line.slice(0, -1));

/** Turns columns of lines into rows. A column that has ended gives empty cells. */
export const transpose = (lists: readonly (readonly string[])[]): readonly string[][] =>
  Array.from({ length: Math.max(...lists.map(({ length }) => length)) }, (_, at) =>
    lists.map((lines) => lines[at] ?? ""),
  );

/** Limits a text to `width` columns, the ellipsis included. */
export const clip = (text: string, width: number): string =>
  text.length <= width ? text : `${text.slice(0, width - 1)}…`;

/** The first `most` items, then one that counts the others, if there are any. */
export const firstFew = (
  items: readonly string[],
  most: number,
  others = (count: number) => `… ${count} more`,
): readonly string[] =>
  items.length <= most ? items : [...items.slice(0, most), others(items.length - most)];

/** No-break space: `wrapped` breaks no line here, and turns it into a plain space. */
export const NO_BREAK_SPACE = "\u00a0";

export const nonBreaking = (text: string): string => text.replaceAll(" ", NO_BREAK_SPACE);
/**
 * Maximum length of a phrase that line wrapping keeps unbroken. Longer phrases would leave large
 * gaps at the ends of lines.
 */
const SHORT = 56;

/** Replaces the spaces in a short text by no-break spaces, so that it is not wrapped. */
export const unbrokenIfShort = (text: string): string =>
  text.length <= SHORT ? nonBreaking(text) : text;

export const breakable = (text: string): string => text.replaceAll(NO_BREAK_SPACE, " ");

/**
 * Wraps a text at spaces. Continuation lines are indented by `hang`, by default to the end of
 * `start`.
 */
export const wrapped = (
  start: string,
  text: string,
  hang: number = lengthOf(start),
  width: number = widthMax,
): string => {
  const lines: string[] = [];
  let line = start;
  let empty = true;
  for (const word of text.split(" ")) {
    if (!empty && lengthOf(line) + 1 + lengthOf(word) > width) {
      lines.push(line.trimEnd());
      line = " ".repeat(hang);
      empty = true;
    }
    if (empty && word === "") continue;
    line += empty ? word : ` ${word}`;
    empty = false;
  }
  return breakable([...lines, line].join("\n"));
};

/** Wraps a text into lines of at most `width` columns, and also breaks words that are too long. */
export const folded = (text: string, hang: number, width: number): readonly string[] => {
  const most = width - hang;
  const words = text.split(" ").flatMap((word) => {
    if (lengthOf(word) <= most) return [word];
    const loose = breakable(plain(word)).split(" ");
    return loose.flatMap((part) => chunksOf(part, most));
  });
  return wrapped("", words.join(" "), hang, width).split("\n");
};

/** Like `folded`, for a text that is indented by two columns. */
export const indented = (text: string, hang: number, width: number): readonly string[] =>
  folded(text, hang, width - 2).map((line) => `  ${line}`);

/** Like `wrapped`, but also breaks words that are too long. */
export const hanging = (start: string, text: string): string =>
  start +
  folded(text, 0, Math.max(20, widthMax - start.length)).join(`\n${" ".repeat(start.length)}`);

/** Joins blocks of lines by empty lines, and leaves out those that are empty. */
export const paragraphs = (parts: readonly (readonly string[])[]): string =>
  parts
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.join("\n"))
    .join("\n\n");

const chunksOf = (word: string, most: number): readonly string[] => {
  const chunks: string[] = [];
  for (const character of word) {
    const last = chunks.at(-1);
    if (last !== undefined && last.length + character.length <= most)
      chunks[chunks.length - 1] = last + character;
    else chunks.push(character);
  }
  return chunks;
};

/**
 * Report fields that hold model values. They are skipped here, since `print` escapes them and
 * double escaping would change them.
 */
const VALUES: ReadonlySet<string> = new Set(["payload", "state", "before", "value", "observed"]);
/** Report fields that map names to model values. Only the keys are escaped here. */
const NAMED_VALUES: ReadonlySet<string> = new Set(["parameters", "initial", "chosen", "arrays"]);

/**
 * Returns a copy of a report, a trace or any part of one, with all strings escaped except for
 * values of the model. Call it before anything of a report is written to a terminal or a page.
 */
export const sanitizeReport = <T>(report: T): T => sanitizePart(report, true, true) as T;

/** Escapes every string in a value, keys included: models choose their names freely. */
export const sanitizeDeep = <T>(value: T): T => sanitizePart(value, false, true) as T;

const sanitizePart = (part: unknown, keepsValues: boolean, isDeep: boolean): unknown => {
  if (typeof part === "string") return sanitize(part);
  if (Array.isArray(part)) return part.map((item) => sanitizePart(item, keepsValues, true));
  if (typeof part !== "object" || part === null) return part;
  const entries = Object.entries(part).map(([name, item]) => [
    sanitize(name),
    keepsValues && (!isDeep || VALUES.has(name))
      ? item
      : sanitizePart(item, keepsValues, !NAMED_VALUES.has(name)),
  ]);
  return Object.fromEntries(entries);
};
