/**
 * Lays out the runs of an indistinguishability proof side by side, or stacked if the terminal is
 * too narrow.
 */
import type { SceneView } from "../render/page-document.ts";
import { paint, transpose, widthMax, wrapped } from "../render/terminal.ts";

/** A text, and the indentation of its continuation lines once it is wrapped. */
interface Line {
  readonly text: string;
  readonly hang: number;
}
/** The lines that show what one node has received, in each run of an indistinguishability proof. */
type Block = readonly (readonly Line[])[];

/** Maximum height of a table in lines, so that its header stays on screen. */
const MAX_HEIGHT = 40;
/** Maximum number of lines into which a text may wrap within its column. */
const MAX_LINES = 2;
const BETWEEN = " | ";

export const scenesShown = (chain: readonly SceneView[]): readonly string[] => {
  const titles = chain.map((scene) => scene.titles);
  const readings = chain[0]!.readings.map((_, at) => chain.map((scene) => readingOf(scene, at)));
  return sideBySide(titles, readings) ?? stacked(titles, readings);
};

const readingOf = ({ traitors, readings }: SceneView, at: number): readonly Line[] => {
  const { node, lines, twin } = readings[at]!;
  if (lines === null)
    return [{ text: `${node}${traitors.includes(node) ? " is a traitor" : ""}`, hang: 2 }];

  const marks = twin === null ? [] : [`  = same as in scene ${twin}`];
  return [
    { text: `${node} reads`, hang: 2 },
    ...[...marks, ...lines.map((line) => `  ${line}`)].map((text) => ({ text, hang: 4 })),
  ];
};

/**
 * Lays out runs side by side, a column each; null if a column would be too narrow or the table too
 * tall.
 */
const sideBySide = (
  titles: readonly (readonly string[])[],
  readings: readonly Block[],
): readonly string[] | null => {
  const columns = titles.length;
  const width = Math.floor((widthMax - BETWEEN.length * (columns - 1)) / columns);
  const fitting = readings.map((block) =>
    block.map((lines) => lines.map((line) => fit(line, width))),
  );
  const lengths = fitting.flat(3).map(({ length }) => length);
  const heights = fitting.flat(2).map(({ length }) => length);
  if (lengths.some((length) => length > width)) return null;
  if (heights.some((height) => height > MAX_LINES)) return null;
  const heads = titles.map((title, at) => [
    `scene ${at + 1}`,
    ...title.flatMap((text) => fit({ text, hang: 2 }, width)),
  ]);
  const rowsOf = (lists: readonly (readonly string[])[]) =>
    transpose(lists).map((row) => row.map((text) => text.padEnd(width)));
  const table = [
    ...rowsOf(heads).map((row) => row.map((text) => paint("strong", text))),
    ...fitting.flatMap((block) => rowsOf(block.map((lines) => ["", ...lines.flat()]))),
  ];
  return table.length > MAX_HEIGHT ? null : table.map((row) => row.join(BETWEEN).trimEnd());
};

const stacked = (
  titles: readonly (readonly string[])[],
  readings: readonly Block[],
): readonly string[] =>
  titles.flatMap((title, scene) => {
    const head = fit({ text: `scene ${scene + 1}: ${title.join("; ")}`, hang: 2 }, widthMax);
    const lines = readings.flatMap((block) => block[scene]!);
    return [
      ...(scene === 0 ? [] : [""]),
      ...head.map((line) => paint("strong", line)),
      ...lines.flatMap(({ text, hang }) => fit({ text: `  ${text}`, hang: hang + 2 }, widthMax)),
    ];
  });

const fit = ({ text, hang }: Line, width: number): readonly string[] => {
  const indent = /^ */.exec(text)![0];
  return wrapped(indent, text.slice(indent.length), hang, width).split("\n");
};
