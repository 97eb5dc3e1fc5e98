/**
 * Builds the tables of a model's metrics for a parameter sweep. A metric is a number that the model
 * computes from its parameters alone, such as the probability that an attack succeeds.
 */
import { listed } from "../../base/text.ts";
import type { Cell } from "../../results/bounds-report.ts";
import { metricText } from "../render/numbers.ts";
import { type GridLayout, groupByAxes, layoutOf, mapCells } from "./layout.ts";

export interface MetricTable extends GridLayout<string> {
  /** Table title: `chance to catch up, by confirmations and share`, `metrics by confirmations`. */
  readonly title: string;
}

/**
 * Tabulates a model's metrics over a parameter sweep. A metric that depends on several swept
 * parameters gets its own table. Metrics that depend on the same single parameter share a table.
 * The result is empty for a model without metrics.
 */
export const metricTables = (
  cells: readonly Cell[],
  axes: readonly string[],
): readonly MetricTable[] => {
  const names = new Set(cells.flatMap(({ figures = {} }) => Object.keys(figures)));
  const metrics = [...names].map((name) => ({ name, ...layoutOfMetric(name, cells, axes) }));
  const isSingleRow = ({ rowAxes }: GridLayout<string>): boolean => rowAxes.length === 0;
  const groups = Map.groupBy(metrics, (metric) =>
    isSingleRow(metric) ? `by ${metric.columnAxis}` : `of ${metric.name}`,
  );

  return [...groups.values()].map((group) => {
    const { name, ...layout } = group[0]!;
    const { rowAxes, columnAxis } = layout;
    if (!isSingleRow(layout))
      return { title: `${name}, by ${listed([...rowAxes, columnAxis])}`, ...layout };
    const rows = group.map((metric) => ({ values: [metric.name], cells: metric.rows[0]!.cells }));
    return { ...layout, title: `metrics by ${columnAxis}`, rowAxes: ["metric"], rows };
  });
};

const layoutOfMetric = (
  name: string,
  cells: readonly Cell[],
  axes: readonly string[],
): GridLayout<string> => {
  const valueIn = ({ figures }: Cell): number | undefined => figures?.[name];
  const varying = relevantAxes(valueIn, cells, axes);
  const representatives = groupByAxes(varying, cells).map(
    (group) => group.find((cell) => valueIn(cell) !== undefined) ?? group[0]!,
  );
  return mapCells(layoutOf(representatives, varying), (cell) => {
    const value = valueIn(cell);
    return value === undefined ? "n/a" : metricText(value);
  });
};

/**
 * Of the parameters that vary in a sweep (`axes`), returns those that affect the number which
 * `valueIn` computes. They become the axes of that number's table, so at least one is returned.
 */
const relevantAxes = (
  valueIn: (cell: Cell) => number | undefined,
  cells: readonly Cell[],
  axes: readonly string[],
): readonly string[] => {
  const isDeterminedBy = (subset: readonly string[]): boolean =>
    groupByAxes(subset, cells).every((group) => {
      const values = group.map(valueIn).filter((value) => value !== undefined);
      return new Set(values).size < 2;
    });
  return axes.reduce((kept, axis) => {
    const others = kept.filter((other) => other !== axis);
    return others.length > 0 && isDeterminedBy(others) ? others : kept;
  }, axes);
};
