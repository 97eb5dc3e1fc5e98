/**
 * Lays out the nodes of the state drawing, each as a "card": a box with one row for each field. The
 * cards lie on a ring that starts at the top, so that three nodes form a triangle. With less space
 * the cards show fewer rows, and if no ring fits they form a grid.
 */
import { overlap, type Box, type Point, type Size } from "./boxes.ts";
import type { Cast } from "./moment.ts";

/** The layout of all nodes. Multiply its sizes and coordinates by `scale` to get pixels. */
export interface Arrangement extends Size {
  readonly scale: number;
  /** The maximum number of state fields that a node's card shows. */
  readonly rows: number;
  /** The box of each node, by node id. It includes the space for an event label above the card. */
  readonly cards: ReadonlyMap<string, Box>;
}

/** The heights of the parts of a node's card, which must agree with stage.css. */
const TAB_HEIGHT = 18;
const HEADER_HEIGHT = 32;
const ROW_HEIGHT = 20;
const MAX_ROWS = 7;
const MARGIN = 6;
/** Below this width in pixels, at most two nodes fit side by side, and the drawing gets taller. */
export const NARROW = 560;

/** Minimum gaps between the nodes' cards, from best to worst. Message labels go into these gaps. */
const ROOMY = { width: 170, height: 84 };
const ENOUGH = { width: 96, height: 44 };
const TIGHT = { width: 14, height: 6 };

export const arrange = ({ nodes }: Cast, room: Size): Arrangement => {
  const rowsOf = (labels: Iterable<string>, { pinned }: Cast["nodes"][number]): number =>
    [...labels].reduce((sum, label) => sum + (pinned?.get(label) ?? 1), 0);
  const pinnedRows = Math.max(0, ...nodes.map((node) => rowsOf(node.pinned?.keys() ?? [], node)));
  const allRows = Math.max(0, ...nodes.map((node) => rowsOf(node.labels, node)));
  const maxRows = Math.max(pinnedRows, Math.min(MAX_ROWS, allRows));
  const heightWith = (rows: number): number => TAB_HEIGHT + HEADER_HEIGHT + ROW_HEIGHT * rows;

  const placeCards = (scale: number, size: Size, rows: number, width: number, placing: Placing) => {
    const card = { width, height: heightWith(rows) };
    const inner = {
      width: size.width - card.width - 2 * MARGIN,
      height: size.height - card.height - 2 * MARGIN,
    };
    const cards = placing(nodes.length, inner).map(({ x, y }, index): [string, Box] => {
      const node = nodes[index]!;
      const height = heightWith(Math.min(rows, rowsOf(node.labels, node)));
      // Shift cards with fewer rows outwards, so that the top and bottom cards touch the margin.
      const outwards = (y * (card.height - height)) / Math.max(1, inner.height);
      return [node.id, { x: size.width / 2 + x, y: size.height / 2 + y + outwards, width, height }];
    });
    return { ...size, scale, rows, cards: new Map(cards) };
  };

  /** Lays out `levels` rows of cards, and exceeds the available height if they need more. */
  const stackCards = (
    levels: number,
    wantedRows: number,
    gap: number,
    width: number,
    placing: Placing,
  ) => {
    const rows = Math.max(wantedRows, pinnedRows);
    const height = Math.max(room.height, levels * (heightWith(rows) + gap) - gap + 2 * MARGIN);
    return placeCards(1, { ...room, height }, rows, width, placing);
  };

  const tryRing = (scale: number, rows: number, width: number, gap: Size) => {
    const size = { width: room.width / scale, height: room.height / scale };
    const arranged = placeCards(scale, size, rows, width, ring);
    const fits = heightWith(rows) < size.height && isSpaced(arranged, gap);
    return fits && rows >= pinnedRows ? [arranged] : [];
  };

  const rowCountsDownTo = (minRows: number) =>
    Array.from(
      { length: maxRows - Math.min(maxRows, minRows) + 1 },
      (_, dropped) => maxRows - dropped,
    );

  if (room.width < NARROW && nodes.length <= 8) {
    const levels = nodes.length <= 2 ? nodes.length : Math.floor(nodes.length / 2) + 1;
    const width = Math.min(170, nodes.length <= 2 ? room.width : room.width / 2 - 30);
    // Four nodes form a square. A diamond would leave no space in the middle, where the arrows
    // cross.
    if (nodes.length === 4) return stackCards(2, Math.min(maxRows, 3), 190, width, corners);
    const rows = Math.min(maxRows, Math.max(2, 6 - levels));
    return stackCards(levels, rows, levels > 2 ? 56 : 92, width, twoColumns);
  }

  const narrowest = pinnedRows > 0 ? 150 : 132;
  const [fitting] = [
    ...[2, 1.7, 1.45, 1.3, 1.15].flatMap((scale) => tryRing(scale, maxRows, 184, ROOMY)),
    ...rowCountsDownTo(5).flatMap((rows) => tryRing(1.15, rows, 184, ENOUGH)),
    ...rowCountsDownTo(1).flatMap((rows) => tryRing(1, rows, 184, ENOUGH)),
    ...rowCountsDownTo(0).flatMap((rows) =>
      rows > Math.max(2, pinnedRows) ? [] : tryRing(1, rows, narrowest, TIGHT),
    ),
  ];

  if (fitting !== undefined) return fitting;
  const columns = Math.max(2, Math.floor(room.width / 170));
  const levels = Math.ceil(nodes.length / columns);
  const width = Math.min(narrowest, room.width / columns - 24);
  return stackCards(levels, Math.min(maxRows, 1), 12, width, grid(columns));
};

/** Computes the centres of `count` nodes, within a rectangle that is centred on the origin. */
type Placing = (count: number, within: Size) => readonly Point[];

const isSpaced = ({ cards }: Arrangement, gap: Size): boolean =>
  [...cards.values()].every((a, index, all) =>
    all.slice(0, index).every((b) => !overlap(a, b, gap)),
  );

const ring: Placing = (count, { width, height }) => {
  if (count === 1) return [{ x: 0, y: 0 }];
  const start = count === 2 ? Math.PI / 2 : 0;
  // Anticlockwise, so that the second and third of three nodes read from left to right.
  const angles = Array.from({ length: count }, (_, index) => start + (2 * Math.PI * index) / count);
  const widest = Math.max(...angles.map(Math.sin));
  const lowest = Math.max(...angles.map((angle) => -Math.cos(angle)));
  const reach = Math.min(width, 100 + 200 * count) / 2;
  return angles.map((angle) => ({
    x: (-reach * Math.sin(angle)) / widest,
    y: count === 2 ? 0 : height * ((1 - Math.cos(angle)) / (1 + lowest) - 0.5),
  }));
};

/**
 * A ring for narrow screens: all nodes but the top and bottom ones lie on the left or right edge.
 */
const twoColumns: Placing = (count, { width, height }) =>
  Array.from({ length: count }, (_, index) => ({
    x: index === 0 ? 0 : (Math.sign(2 * index - count) * width) / 2,
    y: count === 1 ? 0 : height * (Math.min(index, count - index) / Math.floor(count / 2) - 0.5),
  }));

const corners: Placing = (count, { width, height }) =>
  Array.from({ length: count }, (_, index) => ({
    x: (index < 2 ? -width : width) / 2,
    y: (index === 0 || index === 3 ? -height : height) / 2,
  }));

const grid =
  (columns: number): Placing =>
  (count, { width, height }) =>
    Array.from({ length: count }, (_, index) => ({
      x: width * ((index % columns) / (columns - 1) - 0.5),
      y: height * (Math.floor(index / columns) / Math.max(1, Math.ceil(count / columns) - 1) - 0.5),
    }));

/** Returns the visible box of a node's card, without the space for the event label above it. */
export const bodyOf = (card: Box): Box => ({
  ...card,
  y: card.y + TAB_HEIGHT / 2,
  height: card.height - TAB_HEIGHT,
});
