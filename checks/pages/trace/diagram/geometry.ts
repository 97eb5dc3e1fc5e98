/** Layout of the sequence diagram in pixels: nodes side by side, time downwards. */
import type { TraceView } from "../../../reports/trace/page-data.ts";
import { type Block, unfoldedBlocks } from "../folding/blocks.ts";
import { delayedFlightsOf } from "../folding/key-steps.ts";
import { type Arrow, arrowOf } from "./arrows.ts";
import { foldedLanesOf, type LaneLayout, layOutLanes } from "./lanes.ts";
import { type PlacedLabel, placeLabels } from "./placed-labels.ts";
import type { Places, Row } from "./places.ts";
import { routesOf } from "./routes.ts";
import { HEADING_HEIGHT, layOutRows, type StackedRow } from "./rows.ts";
import { type Span, spansOf } from "./spans.ts";

export interface Diagram extends Places, LaneLayout {
  readonly rows: readonly StackedRow[];
  /** The rows of the steps from top to bottom. */
  readonly blocks: readonly Block[];
  /** Whether all rows are folded. */
  readonly isFolded: boolean;
  readonly arrows: readonly Arrow[];
  readonly labels: readonly PlacedLabel[];
  readonly spans: readonly Span[];
  /** Vertical extent of the cycle of a lasso, in pixels; null if the trace has no cycle. */
  readonly loop: { readonly top: number; readonly bottom: number } | null;
}

/**
 * @param room the width that the diagram shares with the sentences of the steps.
 * @param minHeights the height that the sentence of each block needs.
 */
export const diagramOf = (
  view: TraceView,
  room = 880,
  minHeights: readonly number[] = [],
  blocks: readonly Block[] = unfoldedBlocks(view),
): Diagram => {
  const folded = blocks.filter(({ summary }) => summary !== null);
  const isFolded = folded.length > 0 && folded.length === blocks.length;
  const routes = routesOf(view, folded);
  const layout = isFolded
    ? foldedLanesOf(view.trace, room)
    : layOutLanes(view.trace, routes, room, folded.length > 0);
  const rows = layOutRows(view, blocks, routes, layout, minHeights);
  const delayed = delayedFlightsOf(view);
  const arrows = routes.map((route) => arrowOf(route, layout, rows, delayed.has(route.flight)));
  const last = rows.at(-1)!;
  const places = { ...layout, rows, height: last.top + last.height };

  return {
    ...places,
    blocks,
    isFolded,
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
