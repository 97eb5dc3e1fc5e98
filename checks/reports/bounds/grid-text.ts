/** Renders the verdicts of a parameter sweep (`bounds`) as a table for a terminal. */
import { conclusionOf } from "../../results/conclusion.ts";
import { headLines } from "../render/summary-text.ts";
import { TONES } from "../render/summary.ts";
import { aligned, paint, paragraphs, wrapped } from "../render/terminal.ts";
import { type Grid, type GridTexts, gridTexts } from "./grid.ts";
import type { GridLayout } from "./layout.ts";

export const gridText = (drawn: Grid): string => {
  const grid = gridTexts(drawn);
  const parts = [
    headLines({ title: grid.model, subtitle: `: ${grid.subject}`, bounds: grid.bounds }),
    tableOf(grid, ({ verdict, word }) =>
      paint(verdict === "n/a" ? "faint" : TONES[conclusionOf(verdict)], word),
    ),
    grid.resilience === null ? [] : [paint("strong", wrapped("", grid.resilience, 2))],
    grid.legend.map((line) => wrapped("", line, 2)),
    [grid.time, ...agreementLines(grid)],
    ...grid.metrics.map((metric) => [
      paint("strong", metric.title),
      ...tableOf(metric, (value) => value),
    ]),
    failureLines(grid),
  ];
  return `${paragraphs(parts)}\n`;
};

const tableOf = <C>(
  { rowAxes, columnAxis, columns, rows }: GridLayout<C>,
  textOf: (cell: C) => string,
): readonly string[] => {
  const body = rows.map(({ values, cells }) => [...values.map(String), ...cells.map(textOf)]);
  const heads = [
    [...rowAxes.map(() => ""), columnAxis],
    [...rowAxes, ...columns.map(String)],
  ];
  const faint = heads.map((row) => row.map((cell) => paint("faint", cell)));
  return aligned([...faint, ...body]).map((line) => `  ${line}`);
};

const agreementLines = ({ agreement, differing }: GridTexts): readonly string[] =>
  differing.length === 0
    ? [agreement]
    : [
        paint("bad", agreement),
        ...differing.map(({ place, difference }) => wrapped("  ", `${place}: ${difference}`)),
      ];

const failureLines = ({ failures }: GridTexts): readonly string[] => {
  const rows = failures.map(({ place, failure, command }) => [
    `  ${place}`,
    failure ?? "",
    command,
  ]);
  return rows.length === 0 ? [] : [paint("strong", "counterexamples"), ...aligned(rows)];
};
