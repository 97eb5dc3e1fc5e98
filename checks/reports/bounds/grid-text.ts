/** Renders the verdicts of a parameter sweep (`bounds`) as a table for a terminal. */
import type { Cell } from "../../results/bounds-report.ts";
import { aligned, paint, wrapped, type Style } from "../render/terminal.ts";
import { gridTexts, type Grid } from "./grid.ts";
import type { GridLayout } from "./layout.ts";

type GridTexts = ReturnType<typeof gridTexts>;

export const gridText = (drawn: Grid): string => {
  const grid = gridTexts(drawn);
  const parts = [
    [
      `${paint("strong", grid.model)}: ${grid.subject}`,
      wrapped("bounds  ", grid.bounds.join("; ")),
    ],
    tableOf(grid, ({ verdict, word }) => paint(styleOf[verdict], word)),
    grid.resilience === null ? [] : [paint("strong", wrapped("", grid.resilience, 2))],
    grid.legend.map((line) => wrapped("", line, 2)),
    [grid.time, ...agreementLines(grid)],
    ...grid.figures.map((metric) => [
      paint("strong", metric.title),
      ...tableOf(metric, (value) => value),
    ]),
    failureLines(grid),
  ];
  const filled = parts.filter((lines) => lines.length > 0);
  return `${filled.map((lines) => lines.join("\n")).join("\n\n")}\n`;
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

const styleOf: Readonly<Record<Cell["verdict"], Style>> = {
  "holds-within-bounds": "good",
  violated: "bad",
  "budget-exceeded": "doubtful",
  vacuous: "doubtful",
  "n/a": "faint",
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
