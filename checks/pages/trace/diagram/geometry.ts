/** Layout of the sequence diagram in pixels: nodes side by side, time downwards. */
import type { TraceView } from "../../../reports/trace/page-data.ts";
import { type Arrow, arrowOf } from "./arrows.ts";
import { type LaneLayout, layOutLanes } from "./lanes.ts";
import { type PlacedLabel, placeLabels } from "./placed-labels.ts";
import type { Places, Row } from "./places.ts";
import { routesOf } from "./routes.ts";
import { HEADING_HEIGHT, layOutRows, type StackedRow } from "./rows.ts";
import { type Span, spansOf } from "./spans.ts";

export interface Diagram extends Places, LaneLayout {
  readonly rows: readonly StackedRow[];
  readonly arrows: readonly Arrow[];
  readonly labels: readonly PlacedLabel[];
  readonly spans: readonly Span[];
  /** Vertical extent of the cycle of a lasso, in pixels; null if the trace has no cycle. */
  readonly loop: { readonly top: number; readonly bottom: number } | null;
}

/**
 * @param room the width that the diagram shares with the sentences of the steps.
 * @param minHeights the height that the sentence of each step needs.
 */
export const diagramOf = (
  view: TraceView,
  room = 880,
  minHeights: readonly number[] = [],
): Diagram => {
  const routes = routesOf(view);
  const layout = layOutLanes(view.trace, routes, room);
  const rows = layOutRows(view, routes, layout, minHeights);
  const arrows = routes.map((route) => arrowOf(route, layout, rows));
  const last = rows.at(-1)!;
  const places = { ...layout, rows, height: last.top + last.height };

  return {
    ...places,
    // Traitors' lies come last, so that they are drawn on top.
    arrows: arrows.toSorted((a, b) => Number(a.flight.lie) - Number(b.flight.lie)),
    labels: rows.flatMap((row) => placeLabels(row, arrows, layout)),
    spans: spansOf(places, view.trace),
    loop: loopOf(view, rows),
  };
};

const loopOf = ({ trace: { loop, steps } }: TraceView, rows: readonly Row[]): Diagram["loop"] => {
  if (loop === undefined || loop === steps.length) return null;
  const last = rows.at(-1)!;
  return { top: rows[loop + 1]!.top + HEADING_HEIGHT, bottom: last.top + last.height };
};
