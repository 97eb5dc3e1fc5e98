/** Lays out the cells of a grid as rows and columns, by the values of its axes. */
import { groupedBy } from "../../base/grouped.ts";
import type { Cell } from "../../results/bounds-report.ts";

/** A parameter value on a grid axis: a number, or the name of an enumerated value. */
type AxisValue = number | string;

/** A parameter grid laid out as a table of rows and columns. */
export interface Layout<C> {
  /** The parameters that vary from row to row, usually `nodes`. */
  readonly rowAxes: readonly string[];
  /** The parameter that varies from column to column, usually `traitors`. */
  readonly columnAxis: string;
  readonly columns: readonly AxisValue[];
  /** Rows with their values of `rowAxes`. */
  readonly rows: readonly { readonly values: readonly AxisValue[]; readonly cells: readonly C[] }[];
}

export const valueOn = (axis: string, { nodes, traitors, parameters }: Cell): AxisValue => {
  const value = { ...parameters, nodes, traitors }[axis];
  return typeof value === "number" ? value : String(value);
};

/** Groups the grid cells that have the same values on the given axes. */
export const groupedOn = <C extends Cell>(
  axes: readonly string[],
  cells: readonly C[],
): readonly (readonly C[])[] => [
  ...groupedBy(cells, (cell) => axes.map((name) => valueOn(name, cell)).join()).values(),
];

/** Lays out grid cells as a table. The last of `axes` is the column axis. */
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
