/** Renders the verdicts of a parameter sweep (`bounds`) as a Markdown table for GitHub. */
import { capitalised } from "../../base/text.ts";
import { code, escaped, markdownTable } from "../render/markdown.ts";
import { type Grid, type GridTexts, gridTexts } from "./grid.ts";
import type { GridLayout } from "./layout.ts";

export const gridMarkdown = (drawn: Grid): string => {
  const grid = gridTexts(drawn);
  const title = escaped(`## ${grid.model}: ${grid.subject}`);
  return `${[title, ...partsOf(grid, `${grid.time}; ${grid.agreement}`)].join("\n\n")}\n`;
};

/**
 * Renders the table of verdicts without heading and run time, so that the text is the same on every
 * machine. Used by the generated protocol pages.
 */
export const gridBody = (drawn: Grid): string => {
  const grid = gridTexts(drawn);
  return partsOf(grid, capitalised(grid.agreement)).join("\n\n");
};

const partsOf = (grid: GridTexts, sentence: string): readonly string[] => {
  const parts = [
    [escaped(grid.bounds.join("; "))],
    tableOf(grid, ({ word }) => word),
    [escaped(grid.resilience ?? "")],
    grid.legend.map((line) => `- ${escaped(line)}`),
    [escaped(sentence)],
    grid.differing.map(({ place, difference }) => `- ${escaped(`${place}: ${difference}`)}`),
    ...grid.metrics.flatMap((metric) => [
      [escaped(`${capitalised(metric.title)}:`)],
      tableOf(metric, (value) => value),
    ]),
    failuresOf(grid),
  ];
  const filled = parts.filter((lines) => lines.some((line) => line !== ""));
  return filled.map((lines) => lines.join("\n"));
};

const tableOf = <C>(
  { rowAxes, columnAxis, columns, rows }: GridLayout<C>,
  textOf: (cell: C) => string,
): readonly string[] =>
  markdownTable(
    [...rowAxes, ...columns.map((value) => `${columnAxis} ${value}`)].map(escaped),
    rows.map(({ values, cells }) => [...values.map(String), ...cells.map(textOf)].map(escaped)),
    (column) => column < rowAxes.length,
  );

const failuresOf = ({ failures }: GridTexts): readonly string[] => {
  const lines = failures.map(
    ({ place, failure, command }) => `- ${escaped(`${place}: ${failure}`)}: ${code(command)}`,
  );
  return lines.length === 0 ? [] : ["Counterexamples:", "", ...lines];
};
