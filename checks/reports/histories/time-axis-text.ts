/** Draws calls on a time axis with one line for each client: `ann  ├ write 3 ─┤`. */
import type { PlacedCall, TimeAxis } from "./time-axis.ts";

/** Columns between two moments, so that the end of a call does not touch the next one. */
const APART = 2;
/** The longest name that is shown as a whole. */
const LONGEST_NAME = 16;

/**
 * @param width of the drawing. Where texts do not fit, the numbers of the calls stand for them.
 * What is still too wide goes on below.
 */
export const timeAxisText = (axis: TimeAxis, width: number): readonly string[] => {
  const clients = axis.clients.map(widened);
  const { calls } = axis;
  const nameWidth = Math.min(LONGEST_NAME, Math.max(...clients.map(({ length }) => length)));
  const room = width - nameWidth - APART;
  const drawings = [
    drawingOf(axis, ({ text }) => widened(text)),
    drawingOf(axis, (call) => String(calls.indexOf(call) + 1)),
  ] as const;
  const { lanes, columns } = drawings.find((drawing) => drawing.columns <= room) ?? drawings[1];
  const names = clients.map((client) => shortened(client, nameWidth).padEnd(nameWidth + APART));
  return Array.from({ length: Math.ceil(columns / room) }, (_, part) => [
    ...(part === 0 ? [] : [""]),
    ...lanes.map((lane, at) =>
      `${names[at]}${lane.slice(part * room, (part + 1) * room)}`.replaceAll(FILLER, "").trimEnd(),
    ),
  ]).flat();
};

/** Chinese, Japanese and Korean characters, which take two columns of a terminal. */
const WIDE = /[\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\uff01-\uff60]/g;
/** Stands for the second column while the drawing is laid out. Texts have no control characters. */
const FILLER = "\0";

const widened = (text: string): string => text.replaceAll(WIDE, `$&${FILLER}`);

type LabelOf = (call: PlacedCall) => string;

interface Drawing {
  readonly lanes: readonly string[];
  /** The width of the longest. */
  readonly columns: number;
}

const drawingOf = ({ clients, calls, moments }: TimeAxis, labelOf: LabelOf): Drawing => {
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

/** The column of each moment: as near as the labels allow. */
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
    columns.push(Math.max(columns.at(-1)! + APART, ...ends));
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
    const { from, to, isAnswered } = call;
    const [fill, end] = isAnswered ? ["─", "┤"] : ["╌", " "];
    const label = `├ ${labelOf(call)} `;
    line = line.padEnd(columns[from]!) + label;
    line = line.padEnd(columns[to]!, fill) + end;
  }
  return line;
};

const shortened = (name: string, length: number): string =>
  name.length > length ? `${name.slice(0, length - 1)}…` : name;
