/** The table of the comparison with SPIN, and a summary of its ratios. */
import { grouped } from "../../checks/base/text.ts";
import { alignColumns, transpose } from "../../checks/reports/render/terminal.ts";
import { figureText } from "./benchmark.ts";

/** `cpuSeconds` and `bytes` are of the whole process, on one thread and without reductions. */
export interface SpinFigures {
  readonly cpuSeconds: number;
  readonly bytes: number;
  /** The elapsed time of each set of options; NaN if it does not work here. */
  readonly verdicts: readonly {
    readonly name: string;
    readonly seconds: number;
    readonly compileSeconds: number;
    readonly states: number;
  }[];
}

export interface EngineFigures {
  readonly build: string;
  readonly cpuSeconds: number;
  readonly bytes: number;
  /** Elapsed seconds. */
  readonly oneThread: number;
  readonly twoThreads: number;
  readonly verdictSeconds: number;
  readonly verdictStates: number;
  /** The main thread's CPU time if workers do all that they can, over that of one thread. */
  readonly serialShare: number;
}

export interface Row {
  readonly name: string;
  readonly states: number;
  readonly generated: number;
  readonly spin: SpinFigures | undefined;
  /** One for each build. */
  readonly ours: readonly EngineFigures[];
}

export const comparisonTexts = (rows: readonly Row[]): readonly string[] =>
  rows[0]!.ours.flatMap((_, at) => {
    const ratios = rows.map((row) => ratiosOf(row, row.ours[at]!));
    const all = (key: keyof (typeof ratios)[number]) => ratios.map((ratio) => ratio[key]);
    return [
      ...tableOf(rows, at),
      `verdict, the least ratio: ${ratioText(Math.min(...all("verdict")))}`,
      `verdict, the geometric mean: ${ratioText(geometricMean(all("verdict")))}`,
      `bytes a state over SPIN's, the largest: ${ratioText(Math.max(...all("bytes")))}`,
      "",
    ];
  });

/** The figures of one protocol, in a table for each build and without a summary. */
export const protocolTexts = (row: Row): readonly string[] =>
  row.ours.flatMap((_, at) => [...tableOf([row], at), ""]);

/** @param at the index of the build. */
const tableOf = (rows: readonly Row[], at: number): readonly string[] => {
  const cells = rows.map((row) => cellsOf(row, row.ours[at]!));
  const columns = cells.map((one, index) => [rows[index]!.name, ...Object.values(one)]);
  return alignColumns(
    transpose([[rows[0]!.ours[at]!.build, ...Object.keys(cells[0]!)], ...columns]),
  );
};

const ratioText = (ratio: number): string =>
  Number.isNaN(ratio) ? "not measured" : figureText(ratio);

const geometricMean = (ratios: readonly number[]): number =>
  ratios.reduce((product, ratio) => product * ratio, 1) ** (1 / ratios.length);

const fastestOf = (spin: Row["spin"]) =>
  spin?.verdicts
    .filter(({ seconds }) => !Number.isNaN(seconds))
    .toSorted((a, b) => a.seconds - b.seconds)[0];

const ratiosOf = ({ spin }: Row, ours: EngineFigures) => ({
  equal: (spin?.cpuSeconds ?? NaN) / ours.cpuSeconds,
  verdict: (fastestOf(spin)?.seconds ?? NaN) / ours.verdictSeconds,
  threads: ours.oneThread / ours.twoThreads,
  serial: 100 * ours.serialShare,
  bytes: ours.bytes / (spin?.bytes ?? NaN),
});

const cellsOf = (row: Row, ours: EngineFigures): Readonly<Record<string, string>> => {
  const { states, generated, spin } = row;
  const ratios = ratiosOf(row, ours);
  const verdicts = (spin?.verdicts ?? []).map((verdict) => [
    `  SPIN, ${verdict.name}`,
    figureText(verdict.seconds) +
      (verdict.states < states ? `, ${grouped(verdict.states)} states` : ""),
  ]);
  return {
    states: grouped(states),
    transitions: grouped(generated),
    "equal states, one thread: times as fast as SPIN": figureText(ratios.equal),
    "  CPU seconds": figureText(ours.cpuSeconds),
    "  CPU seconds of SPIN": figureText(spin?.cpuSeconds ?? NaN),
    "verdict, all cores: times as fast as SPIN": figureText(ratios.verdict),
    "  states after reductions": grouped(ours.verdictStates),
    "  seconds": figureText(ours.verdictSeconds),
    ...Object.fromEntries(verdicts),
    "  not counted: spin and gcc": figureText(fastestOf(spin)?.compileSeconds ?? NaN),
    "two threads: times as fast as one": figureText(ratios.threads),
    "  seconds on one": figureText(ours.oneThread),
    "  seconds on two": figureText(ours.twoThreads),
    "  serial share, %": figureText(ratios.serial, 0),
    "bytes a state": figureText(ours.bytes / states, 0),
    "  of SPIN": figureText((spin?.bytes ?? NaN) / states, 0),
  };
};
