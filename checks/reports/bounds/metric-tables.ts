/**
 * Tables of the metrics that a model computes from its parameters, shown below the verdict grid.
 */
import { listed } from "../../base/text.ts";
import { groupedBy } from "../../base/values.ts";
import type { Cell } from "../../results/bounds-report.ts";
import { metricText } from "../render/numbers.ts";
import { groupedOn, type Layout, layoutOf } from "./layout.ts";

export interface MetricTable extends Layout<string> {
  /** Table title: `chance to catch up, by confirmations and share`, `metrics by confirmations`. */
  readonly title: string;
}

/**
 * Returns one table for each of a model's metrics that depends on several swept parameters. Metrics
 * that depend on the same single parameter share a table. Empty for a model without metrics.
 */
export const metricTables = (
  cells: readonly Cell[],
  axes: readonly string[],
): readonly MetricTable[] => {
  const names = new Set(cells.flatMap(({ figures = {} }) => Object.keys(figures)));
  const figures = [...names].map((name) => ({ name, ...layoutOfMetric(name, cells, axes) }));
  const isLine = ({ rowAxes }: Layout<string>): boolean => rowAxes.length === 0;
  const groups = groupedBy(figures, (one) =>
    isLine(one) ? `by ${one.columnAxis}` : `of ${one.name}`,
  );
  return [...groups.values()].map((group) => {
    const { name, ...layout } = group[0]!;
    const { rowAxes, columnAxis } = layout;
    if (!isLine(layout))
      return { title: `${name}, by ${listed([...rowAxes, columnAxis])}`, ...layout };
    const rows = group.map((one) => ({ values: [one.name], cells: one.rows[0]!.cells }));
    return { ...layout, title: `metrics by ${columnAxis}`, rowAxes: ["metric"], rows };
  });
};

const layoutOfMetric = (
  name: string,
  cells: readonly Cell[],
  axes: readonly string[],
): Layout<string> => {
  const valueIn = ({ figures }: Cell): number | undefined => figures?.[name];
  const varying = axesOf(valueIn, cells, axes);
  const representatives = groupedOn(varying, cells).map(
    (group) => group.find((cell) => valueIn(cell) !== undefined) ?? group[0]!,
  );
  const { rows, ...layout } = layoutOf(representatives, varying);
  const textOf = (cell: Cell): string => {
    const value = valueIn(cell);
    return value === undefined ? "n/a" : metricText(value);
  };
  return {
    ...layout,
    rows: rows.map(({ values, cells: some }) => ({ values, cells: some.map(textOf) })),
  };
};

/** Drops the swept parameters on which a metric does not depend, but keeps at least one. */
const axesOf = (
  valueIn: (cell: Cell) => number | undefined,
  cells: readonly Cell[],
  axes: readonly string[],
): readonly string[] => {
  const isDeterminedBy = (some: readonly string[]): boolean =>
    groupedOn(some, cells).every((group) => {
      const values = group.map(valueIn).filter((value) => value !== undefined);
      return new Set(values).size < 2;
    });
  return axes.reduce((kept, axis) => {
    const others = kept.filter((other) => other !== axis);
    return others.length > 0 && isDeterminedBy(others) ? others : kept;
  }, axes);
};
