/** Lays out the results of a parameter sweep as rows and columns, by parameter values. */
import { groupedBy } from "../../base/values.ts";
import type { Cell } from "../../results/bounds-report.ts";

/** One value of a swept parameter: a number, or the name of an enumerated value. */
type AxisValue = number | string;

/** The results of a parameter sweep, laid out as a table of rows and columns. */
export interface Layout<C> {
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

export const valueOn = (axis: string, { nodes, traitors, parameters }: Cell): AxisValue => {
  const value = { ...parameters, nodes, traitors }[axis];
  return typeof value === "number" ? value : String(value);
};

/** Groups the results of a parameter sweep that agree on the given parameters. */
export const groupedOn = <C extends Cell>(
  axes: readonly string[],
  cells: readonly C[],
): readonly (readonly C[])[] => [
  ...groupedBy(cells, (cell) => axes.map((name) => valueOn(name, cell)).join()).values(),
];

/**
 * Lays out the results of a parameter sweep as a table. The last parameter in `axes` varies across
 * the columns.
 */
export const layoutOf = <C extends Cell>(
  cells: readonly C[],
  axes: readonly string[],
): Layout<C> => {
  const [rowAxes, columnAxis] = [axes.slice(0, -1), axes.at(-1)!];
  return {
    rowAxes,
    columnAxis,
    columns: [...new Set(cells.map((cell) => valueOn(columnAxis, cell)))],
    rows: groupedOn(rowAxes, cells).map((some) => ({
      values: rowAxes.map((name) => valueOn(name, some[0]!)),
      cells: some,
    })),
  };
};
