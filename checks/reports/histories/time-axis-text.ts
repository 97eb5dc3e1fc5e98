/** Draws calls on a time axis with one line for each client: `ann  ├ write 3 ─┤`. */
import { clip } from "../render/terminal.ts";
import type { PlacedCall, TimeAxis } from "./time-axis.ts";

/** Minimum columns between two events on the time axis, so that adjacent calls do not touch. */
const MIN_GAP = 2;
/** Client names longer than this are truncated. */
const MAX_NAME_LENGTH = 16;

/**
 * Draws a timeline of calls. If their labels do not fit `width`, call numbers replace them. A
 * drawing that is still too wide wraps onto further lines.
 */
export const timeAxisText = (axis: TimeAxis, width: number, indent = ""): readonly string[] => {
  const clients = axis.clients.map(widen);
  const { calls } = axis;
  const nameWidth = Math.min(MAX_NAME_LENGTH, Math.max(...clients.map(({ length }) => length)));
  const available = width - indent.length - nameWidth - MIN_GAP;
  const drawings = [
    drawingOf(axis, ({ text }) => widen(text)),
    drawingOf(axis, (call) => String(call.index ?? calls.indexOf(call) + 1)),
  ] as const;
  const { lanes, columns } =
    drawings.find((drawing) => drawing.columns <= available) ?? drawings[1];
  const names = clients.map((client) => clip(client, nameWidth).padEnd(nameWidth + MIN_GAP));
  return Array.from({ length: Math.ceil(columns / available) }, (_, part) => [
    ...(part === 0 ? [] : [""]),
    ...lanes.map((lane, at) =>
      `${indent}${names[at]}${lane.slice(part * available, (part + 1) * available)}`
        .replaceAll(FILLER, "")
        .trimEnd(),
    ),
  ]).flat();
};

/** Chinese, Japanese and Korean characters, which take two columns of a terminal. */
const WIDE = /[\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\uff01-\uff60]/g;
/**
 * Placeholder for the second column of a wide character during layout. It cannot occur in labels,
 * whose control characters are escaped.
 */
const FILLER = "\0";

const widen = (text: string): string => text.replaceAll(WIDE, `$&${FILLER}`);

type LabelOf = (call: PlacedCall) => string;

interface TimeAxisText {
  readonly lanes: readonly string[];
  /** Width of the longest line of the drawing. */
  readonly columns: number;
}

const drawingOf = ({ clients, calls, moments }: TimeAxis, labelOf: LabelOf): TimeAxisText => {
  const columns = columnsOf(calls, moments, labelOf);
  const lanes = clients.map((client) =>
    laneText(
      calls.filter((call) => call.client === client),
      columns,
      labelOf,
    ),
  );
  return { lanes, columns: columns.at(-1)! + 1 };
};

/** Assigns each event on the time axis the leftmost column that leaves space for the labels. */
const columnsOf = (
  calls: readonly PlacedCall[],
  moments: number,
  labelOf: LabelOf,
): readonly number[] => {
  const columns = [0];
  for (let moment = 1; moment < moments; moment++) {
    const ends = calls
      .filter(({ to }) => to === moment)
      .map((call) => columns[call.from]! + `├ ${labelOf(call)} ┤`.length - 1);
    columns.push(Math.max(columns.at(-1)! + MIN_GAP, ...ends));
  }
  return columns;
};

const laneText = (
  calls: readonly PlacedCall[],
  columns: readonly number[],
  labelOf: LabelOf,
): string => {
  let line = "";
  for (const call of calls) {
    const { from, to, hasResponse } = call;
    const [fill, end] = hasResponse ? ["─", "┤"] : ["╌", " "];
    const label = `├ ${labelOf(call)} `;
    line = line.padEnd(columns[from]!) + label;
    line = line.padEnd(columns[to]!, fill) + end;
  }
  return line;
};
