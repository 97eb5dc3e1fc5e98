/** Arranges the results of a parameter sweep (`bounds`) in rows and columns. */
import type { Cell } from "../../results/bounds-report.ts";

/** One value of a swept parameter: a number, or the name of an enumerated value. */
type AxisValue = number | string;

/** The results of a parameter sweep, laid out as a table of rows and columns. */
export interface GridLayout<C> {
  /** The model parameters that vary from row to row of the results table, usually `nodes`. */
  readonly rowAxes: readonly string[];
  /**
   * The model parameter that varies across the columns of the results table, usually `traitors`.
   */
  readonly columnAxis: string;
  readonly columns: readonly AxisValue[];
  /** The rows of the results table, each with the parameter values that label it. */
  readonly rows: readonly { readonly values: readonly AxisValue[]; readonly cells: readonly C[] }[];
}

/** Returns the value that a swept parameter has in one check of the sweep. */
export const valueOn = (axis: string, { nodes, traitors, parameters }: Cell): AxisValue => {
  const value = { ...parameters, nodes, traitors }[axis];
  return typeof value === "number" ? value : String(value);
};

/** Groups the results of a parameter sweep that agree on the given parameters. */
export const groupByAxes = <C extends Cell>(
  axes: readonly string[],
  cells: readonly C[],
): readonly (readonly C[])[] => [
  ...Map.groupBy(cells, (cell) => axes.map((name) => valueOn(name, cell)).join()).values(),
];

/**
 * Lays out the results of a parameter sweep as a table. The last parameter in `axes` varies across
 * the columns.
 */
export const layoutOf = <C extends Cell>(
  cells: readonly C[],
  axes: readonly string[],
): GridLayout<C> => {
  const rowAxes = axes.slice(0, -1);
  const columnAxis = axes.at(-1)!;
  return {
    rowAxes,
    columnAxis,
    columns: [...new Set(cells.map((cell) => valueOn(columnAxis, cell)))],
    rows: groupByAxes(rowAxes, cells).map((row) => ({
      values: rowAxes.map((name) => valueOn(name, row[0]!)),
      cells: row,
    })),
  };
};

export const mapCells = <C, D>(layout: GridLayout<C>, convert: (cell: C) => D): GridLayout<D> => {
  const { rowAxes, columnAxis, columns } = layout;
  const rows = layout.rows.map(({ values, cells }) => ({ values, cells: cells.map(convert) }));
  return { rowAxes, columnAxis, columns, rows };
};
