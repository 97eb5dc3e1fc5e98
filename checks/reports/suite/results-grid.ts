/**
 * Arranges the results of `check --all` for a Byzantine model as a Markdown table of node count by
 * traitor count. It looks like the table of `bounds`, but needs no further checks.
 */
import { cellFieldsOf } from "../../bounds/cells.ts";
import type { Cell } from "../../results/bounds-report.ts";
import type { CheckResult } from "../../results/check-all-report.ts";
import { tableTexts, verdictWord } from "../bounds/grid.ts";
import { confinementText } from "../check/adversary-text.ts";
import { cellCode, code, escapeMarkdown, markdownTable } from "../render/markdown.ts";

interface ResultCell extends Cell {
  readonly scenario: string;
}

/**
 * Returns a Markdown table of verdicts by node and traitor count; no lines if it would have fewer
 * than two cells.
 */
export const gridOfResults = (results: readonly CheckResult[]): readonly string[] => {
  const cells = results
    .flatMap(cellsOf)
    .toSorted((a, b) => a.nodes - b.nodes || a.traitors - b.traitors);
  const grid = tableTexts(cells, ["nodes", "traitors"], null);
  const columns = grid.columns.toSorted((a, b) => Number(a) - Number(b));
  if (grid.rows.length * columns.length < 2) return [];

  const roles = results.find(({ adversary }) => adversary?.roles)?.adversary?.roles;
  const legend = [...confinementText(roles?.map(({ role }) => role) ?? null), ...grid.legend];
  const heads = ["nodes", ...columns.map((traitors) => `traitors ${traitors}`)];
  const rows = grid.rows.map((row) => [
    row.values.join(),
    ...columns.map((traitors) => cellText(row.cells.filter((cell) => cell.traitors === traitors))),
  ]);
  return [
    ...markdownTable(heads, rows, (column) => column === 0),
    "",
    ...legend.map((line) => `- ${escapeMarkdown(line)}`),
    `- ${escapeMarkdown(grid.agreement)}`,
    ...grid.differing.map(
      ({ scenario, expected, verdict }) =>
        `  - ${code(scenario)}: expected ${expected}, actual ${verdict}`,
    ),
  ];
};

const cellsOf = (result: CheckResult): readonly ResultCell[] => {
  const { predicted, bug, verdict, parameters, scenario } = result;
  const { nodes, traitors } = parameters;
  if (predicted === undefined || bug !== null || verdict === "invalid-model") return [];
  // A sample without a violation neither confirms nor contradicts a prediction.
  if (verdict === "nothing-found") return [];
  if (typeof nodes !== "number" || typeof traitors !== "number") return [];
  const cellResult = cellFieldsOf(result);
  return [{ scenario, nodes, traitors, parameters, verdict, expected: predicted, ...cellResult }];
};

/**
 * Renders the verdicts for one node count and traitor count. Scenarios of that size may differ in
 * other bounds, so each is listed with its own verdict.
 */
const cellText = (cells: readonly ResultCell[]): string => {
  const [first, ...others] = cells;
  if (first === undefined) return "not checked";
  if (others.length === 0) return escapeMarkdown(verdictWord(first));
  return cells
    .map((cell) => `${cellCode(cell.scenario)} ${escapeMarkdown(verdictWord(cell))}`)
    .join("<br>");
};
