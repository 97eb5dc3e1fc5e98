/** Renders the verdicts of a parameter sweep (`bounds`) as a table for a terminal. */
import { conclusionOf } from "../../results/conclusion.ts";
import { headLines } from "../render/summary-text.ts";
import { TONES } from "../render/summary.ts";
import { alignColumns, paint, paragraphs, wrapText } from "../render/terminal.ts";
import { type Grid, type GridTexts, gridTexts } from "./grid.ts";
import { type GridLayout, mapCells } from "./layout.ts";

export const gridText = (sweep: Grid, verbose = false): string => {
  const grid = gridTexts(sweep);
  const verdicts = mapCells(grid, ({ verdict, word }) =>
    paint(verdict === "n/a" ? "faint" : TONES[conclusionOf(verdict)], word),
  );

  const parts = [
    headLines({ title: grid.model, subtitle: `: ${grid.subject}`, bounds: grid.bounds }),
    tableOf(verdicts),
    grid.legend.map((line) => wrapText("", line, 2)),
    verbose ? [grid.time] : [],
    ...grid.metrics.map((metric) => [paint("strong", metric.title), ...tableOf(metric)]),
    failureLines(grid),
  ];
  return `${paragraphs(parts)}\n`;
};

const tableOf = ({ rowAxes, columnAxis, columns, rows }: GridLayout<string>): readonly string[] => {
  const body = rows.map(({ values, cells }) => [...values.map(String), ...cells]);
  const heads = [
    [...rowAxes.map(() => ""), columnAxis],
    [...rowAxes, ...columns.map(String)],
  ];
  const faint = heads.map((row) => row.map((cell) => paint("faint", cell)));
  return alignColumns([...faint, ...body]).map((line) => `  ${line}`);
};

const failureLines = ({ failures }: GridTexts): readonly string[] => {
  const rows = failures.map((cell) => [`  ${cell.place}`, cell.failure ?? "", cell.command]);
  return rows.length === 0 ? [] : [paint("strong", "counterexamples"), ...alignColumns(rows)];
};
