/** Moves each label sideways to the place where it hides the fewest vertical lines. */
import type { Arrow } from "./arrows.ts";
import { GUTTER, type LaneLayout } from "./lanes.ts";
import { xOf } from "./places.ts";
import type { Route } from "./routes.ts";
import { type Band, type StackedRow, SYMBOL_MARGIN } from "./rows.ts";
import { spansLanes, symbolOf } from "./symbols.ts";

export interface PlacedLabel extends Band {
  /** The CSS classes: the fate of a message, `lie`, the shape of a symbol, or the kind of a note. */
  readonly kind: string;
  readonly isPast: boolean;
  readonly left: number;
}

/** The pixels between the positions that are tried, and between a label and a line. */
const STRIDE = 3;
/** How many pixels a label may move away from its symbol, so as not to cover an arrow. */
const MAX_DETOUR = 36;
/** A note that is further off centre than this would seem to belong to a neighbouring node. */
const MAX_NOTE_SHIFT = 48;
const HEAD_LENGTH = 10;

export const placeLabels = (
  row: StackedRow,
  arrows: readonly Arrow[],
  layout: LaneLayout,
): readonly PlacedLabel[] => {
  const { step, crossings, isPast } = row;
  const place = (band: Band, kind: string, lefts: readonly number[]) =>
    band.height === 0
      ? []
      : [{ ...band, kind, isPast, left: clearestOf(lefts, band, arrows, layout) }];

  const ofArrows = crossings.flatMap(({ routes, label }) => {
    const lengthOf = ({ flight: { from, to } }: Route): number =>
      Math.abs(xOf(to, layout) - xOf(from, layout));
    const route = routes.toSorted((a, b) => lengthOf(a) - lengthOf(b)).at(-1)!;
    const { flight, side } = route;
    const arrow = arrows.find((other) => other.flight === flight)!;
    const lefts = positionsAlong(arrow, side, label.width);
    return place(label, flight.lie && !route.isVote ? "lie" : flight.fate, lefts);
  });
  if (step === null) return ofArrows;

  const symbol = symbolOf(step);
  const { width } = row.label;
  const ends = [step, ...(spansLanes(symbol) ? step.partners : [])];
  const x = Math.max(
    layout.lanes[0]?.x ?? 0,
    Math.min(...ends.map(({ node }) => xOf(node, layout))),
  );
  const sides = row.labelSides.length === 0 ? [1, -1] : row.labelSides;
  const lefts = offsetsUpTo(Math.min(MAX_DETOUR, layout.gap / 4)).flatMap((offset) =>
    sides.map((side) => leftOf(x, side, SYMBOL_MARGIN + offset, width)),
  );
  const ofNotes = row.notes.flatMap(({ node, kind, ...band }) =>
    place(band, `note ${kind}`, positionsAcross(xOf(node, layout), band.width)),
  );
  return [...ofArrows, ...place(row.label, `of-${symbol.shape}`, lefts), ...ofNotes];
};

/** Lists the left edges that an arrow's label may have, the preferred first. */
const positionsAlong = ({ flight, points }: Arrow, side: number, width: number): number[] => {
  const corner = points.at(-2)!.x;
  const tip = points.at(-1)!.x;
  const spare = flight.from === flight.to ? MAX_DETOUR : Math.abs(tip - corner) - width;
  const isAtHead = flight.from !== flight.to && flight.ended !== null && spare > 2 * HEAD_LENGTH;
  return offsetsUpTo(Math.max(0, spare)).map((offset) =>
    isAtHead
      ? leftOf(tip, -side, HEAD_LENGTH + offset, width)
      : leftOf(corner, side, STRIDE + offset, width),
  );
};

/** Lists the left edges at which a note lies on its node's lane, the most central first. */
const positionsAcross = (x: number, width: number): number[] =>
  offsetsUpTo(Math.max(0, Math.min(MAX_NOTE_SHIFT, width / 2 - HEAD_LENGTH))).flatMap((offset) =>
    [offset, -offset].map((shift) => x - width / 2 + shift),
  );

const offsetsUpTo = (max: number): number[] =>
  Array.from({ length: 1 + Math.floor(max / STRIDE) }, (_, index) => index * STRIDE);

/** Returns the left edge of a label that lies at `distance` on one side of `x`. */
const leftOf = (x: number, side: number, distance: number, width: number): number =>
  side > 0 ? x + distance : x - distance - width;

const clearestOf = (
  lefts: readonly number[],
  { y, width, height }: Band,
  arrows: readonly Arrow[],
  layout: LaneLayout,
): number => {
  const tracks = arrows.flatMap(({ points: [, , top, bottom] }) =>
    top && bottom?.x === top.x && top.y < y + height / 2 && bottom.y > y ? [top.x] : [],
  );
  // An arrow's line counts twice, since it is harder to follow behind a label than a node's line.
  const lines = [...tracks, ...tracks, ...layout.lanes.map(({ x }) => x)];
  const inside = lefts.map((left) =>
    Math.max(GUTTER, Math.min(layout.width - width - STRIDE, left)),
  );
  const costs = inside.map(
    (left) => lines.filter((x) => x > left - STRIDE && x < left + width + STRIDE).length,
  );
  return inside[costs.indexOf(Math.min(...costs))]!;
};
