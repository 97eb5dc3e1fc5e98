/**
 * Builds the HTML page data for a parameter sweep (`bounds`): the table of verdicts, with a
 * counterexample for each violation.
 */
import type { Instance } from "../../model/instance.ts";
import type { Counterexample } from "../../results/report.ts";
import { strategiesText } from "../check/bounds-text.ts";
import { secondsText, statesText } from "../render/numbers.ts";
import type { BoundsPage, CellView, ScenesPage, TraceView } from "../render/page-document.ts";
import { excerptsIn, traceView } from "../trace/trace-page.ts";
import { type CellTexts, type Grid, gridTexts } from "./grid.ts";

/**
 * A counterexample from a parameter sweep, and the model with the parameter values that gave it.
 */
export interface Failure {
  readonly instance: Instance;
  readonly trace: Counterexample;
}

/**
 * Builds the HTML page data of a parameter sweep. Both lists are in the order of its checks.
 * @param failures the counterexample of each check; null if it found no violation.
 * @param cases the table of traitor behaviours of each check; null if it has none.
 */
export const pageOfGrid = (
  drawn: Grid,
  failures: readonly (Failure | null)[],
  cases: readonly (ScenesPage | null)[] = [],
): BoundsPage => {
  const grid = gridTexts(drawn);
  const traces = new Map(grid.cells.map((cell, at) => [cell, traceOf(cell, failures[at] ?? null)]));
  const casesByCell = new Map(grid.cells.map((cell, at) => [cell, cases[at] ?? null]));
  const differing = grid.differing.map(({ place, difference }) => `${place}: ${difference}`);
  return {
    kind: "bounds",
    title: `${grid.model}: ${grid.subject}`,
    bounds: grid.bounds,
    rowAxes: grid.rowAxes,
    columnAxis: grid.columnAxis,
    columns: grid.columns,
    rows: grid.rows.map(({ values, cells }) => ({
      values,
      cells: cells.map((cell) => ({
        ...cellView(cell),
        counterexample: traces.get(cell) ?? null,
        cases: casesByCell.get(cell) ?? null,
      })),
    })),
    resilience: grid.resilience,
    legend: grid.legend,
    summary: [grid.time, grid.agreement, ...differing],
    metrics: grid.metrics,
    excerpts: excerptsIn([...traces.values()].flatMap((trace) => trace ?? [])),
  };
};

const traceOf = (cell: CellTexts, failure: Failure | null): TraceView | null =>
  failure &&
  traceView(failure.trace, failure.instance, {
    title: "counterexample",
    end: `violates ${cell.property ?? "nothing"}`,
    isBad: true,
    commands: [cell.command],
  });

const cellView = (cell: CellTexts): Omit<CellView, "counterexample" | "cases"> => {
  const { verdict, place, word, difference } = cell;
  return { verdict, place, word, details: detailsOf(cell), difference };
};

const detailsOf = ({
  failure,
  method,
  states,
  seconds,
  strategies,
}: CellTexts): readonly string[] => [
  ...(failure === null ? [] : [failure]),
  ...(method === null ? [] : [`${statesText(states, method)} by ${method}`]),
  ...(strategies === null ? [] : [strategiesText(strategies)]),
  ...(method === null ? [] : [secondsText(seconds)]),
];
