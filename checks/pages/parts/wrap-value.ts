/** Breaks a printed value or message into lines, for drawings in which the browser cannot wrap it. */

/** Counts the cells of a text in a monospace font. East Asian characters and emoji take two. */
export const monospaceCells = (text: string): number =>
  text.replace(/[\u2600-\ud7ff\uf900-\uffff]/g, "..").length;

/**
 * Returns lines of at most `columns` cells. A line ends between the outermost fields if it can, so
 * that `accepted: {ballot: 1, value: 1}` stays together. An ellipsis replaces lines beyond `maxLines`.
 */
export const wrapValue = (text: string, columns: number, maxLines: number): readonly string[] => {
  if (monospaceCells(text) <= columns) return text === "" ? [] : [text];
  if (maxLines === 1) return [`${text.slice(0, lineLengthOf(text, columns - 2))} …`];

  const length = lineLengthOf(text, columns);
  const rest = text.slice(length).trimStart();
  return [text.slice(0, length), ...wrapValue(rest, columns, maxLines - 1)];
};

/** A break between a name and its value is as bad as a break this many brackets deeper. */
const SPLIT_FIELD_COST = 3;

const lineLengthOf = (text: string, columns: number): number => {
  let best: { readonly length: number; readonly cost: number } | undefined;
  let length = 0;
  let cells = 0;
  let depth = 0;

  for (const character of text) {
    if (character === " " && cells >= columns / 4) {
      const cost = depth + (text[length - 1] === "," ? 0 : SPLIT_FIELD_COST);
      if (best === undefined || cost <= best.cost) best = { length, cost };
    }
    if ("{[(".includes(character)) depth++;
    if ("}])".includes(character)) depth--;
    cells += monospaceCells(character);
    if (cells > columns) break;
    length += character.length;
  }
  return best?.length ?? length;
};
