/**
 * Compares the times that follow the clock, such as the end of a subscription. They differ between
 * any two runs, but by no more than the runs take. A greater difference is one in the data.
 */
import type { MaskedCell, MaskedRow } from "./generated.ts";
import { TIMESTAMPS } from "./texts.ts";

/** The ms by which a time may vary between repeats of a serial run, beyond `RunClock.shift`. */
const STEADY_WITHIN = 2_000;
/** The ms to allow beyond the length of the runs, for times that are rounded or slightly random. */
const MARGIN = 60_000;

export interface RunClock {
  /** The ms by which all clocks of the run were set forward. */
  readonly shift: number;
  /** The ms that the run took. Infinite after a fault, which may have moved a clock. */
  readonly length: number;
}

interface TimedRows {
  readonly rows: readonly MaskedRow[];
  readonly clock: RunClock;
}

/** The latest timestamp in an otherwise ignored cell, minus the run's clock shift; else NaN. */
const unshifted = ({ isIgnored, json }: MaskedCell, { shift }: RunClock): number => {
  const times = (isIgnored && json.match(TIMESTAMPS))?.map((text) =>
    text.includes("-") ? Date.parse(text) : Number(text.padEnd(13, "0")),
  );
  return times ? Math.max(...times) - shift : NaN;
};

/** Lists the times of each column in ascending order. */
const timesByColumn = (runs: readonly TimedRows[]): ReadonlyMap<string, readonly number[]> => {
  const columns = new Map<string, number[]>();
  for (const { rows, clock } of runs)
    for (const cell of rows.flatMap(({ cells }) => cells)) {
      const time = unshifted(cell, clock);
      if (!Number.isNaN(time)) columns.getOrInsertComputed(cell.column, () => []).push(time);
    }
  for (const times of columns.values()) times.sort((a, b) => a - b);
  return columns;
};

/** Finds the columns whose times depend on more than the clock, in the repeats of a serial run. */
export const findUnsteadyColumns = (repeats: readonly TimedRows[]): readonly string[] => {
  const runs = repeats.map((run) => timesByColumn([run]));
  const recurs = (column: string, time: number, at: number): boolean =>
    runs.every((run) => Math.abs((run.get(column)?.[at] ?? Infinity) - time) <= STEADY_WITHIN);
  return runs
    .flatMap((run) => [...run])
    .filter(([column, times]) => !times.every((time, at) => recurs(column, time, at)))
    .map(([column]) => column);
};

/** Returns the rows of each run, with one placeholder for all the times that lie close together. */
export const clusterTimes = (runs: readonly TimedRows[], unsteady: ReadonlySet<string>) => {
  const tolerance = runs.reduce((sum, { clock }) => sum + clock.length, MARGIN);
  const starts = new Map<string, readonly number[]>();
  for (const [column, times] of timesByColumn(runs)) {
    const afterGaps = times.filter((time, at) => at > 0 && time - times[at - 1]! > tolerance);
    if (!unsteady.has(column)) starts.set(column, afterGaps);
  }

  return runs.map(({ rows, clock }): readonly MaskedRow[] => {
    const label = (cell: MaskedCell): MaskedCell => {
      const start = starts.get(cell.column)?.findLast((time) => time <= unshifted(cell, clock));
      return start === undefined ? cell : { ...cell, text: `${cell.text} from ${start}` };
    };
    return rows.map((row) => ({ ...row, cells: row.cells.map(label) }));
  });
};
