/**
 * Writes and places the labels of messages and partitions in the state drawing. Placement is
 * greedy: the most important label goes first, to the free spot nearest to its arrow ("wire") or
 * partition line ("wall"). A label that fits nowhere is shortened, and omitted if it still does not
 * fit.
 */
import { wrapValue } from "../parts/wrap-value.ts";
import type { Arrangement } from "./arrange.ts";
import { distance, overlap, widthOf, type Box, type Point, type Size } from "./boxes.ts";
import { MAX_LETTERS, messageFormsOf } from "./message-forms.ts";
import type { Moment, StageMessage } from "./moment.ts";
import type { Names } from "./names.ts";
import { pointAt, wallOf, wireOf, type Line } from "./wires.ts";

export interface Label {
  /** The label's lines of text. The first line is its title, such as the tag of a message. */
  readonly lines: readonly string[];
  readonly box: Box;
  /** The point on the message's arrow, or on the partition line, to which the label refers. */
  readonly anchor: Point;
}

export interface MessageLayout {
  readonly messages: readonly {
    readonly message: StageMessage;
    readonly wire: Line;
    readonly label: Label | null;
  }[];
  readonly walls: readonly {
    readonly isOneWay: boolean;
    readonly lines: readonly Line[];
    readonly label: Label | null;
  }[];
  /** How many messages got no label. Messages that were delivered in earlier steps do not count. */
  readonly unlabelled: number;
}

/** At most this many messages are drawn. More would hide the nodes, and make rendering slow. */
const MAX_MESSAGES = 48;
const MAX_QUIET_LABELS = 14;
const LINE_HEIGHT = 15;
const GAP = { width: 3, height: 3 };

/** Whether a message has no part in the current step: it is still in flight, or arrived earlier. */
export const isQuiet = ({ status }: StageMessage): boolean =>
  status === "waiting" || status === "read";

const STATUS_RANKS: Partial<Record<StageMessage["status"], number>> = {
  sent: 2,
  waiting: 3,
  read: 4,
};

/**
 * Returns the sort key for placing a message's label. Labels with a small key are placed first, and
 * get the best spots: those of traitors' lies, and of messages that this step delivers or loses.
 */
const rankOf = ({ status, lie }: StageMessage): number =>
  (STATUS_RANKS[status] ?? 1) - (lie ? 2.5 : 0);

export const drawingOf = (moment: Moment, stage: Arrangement, names: Names): MessageLayout => {
  const occupied = [...stage.cards.values()];
  const placeLabel = (
    forms: readonly (readonly string[])[],
    anchors: Line,
    reach: number,
    avoided: readonly Box[] = [],
  ) => {
    // Try every wording of the label near its arrow before going further out: a short label nearby
    // is clearer than a long label far away.
    for (const limit of new Set([Math.min(reach, NEAR), reach]))
      for (const lines of forms) {
        const label = findFreePlace(sizeOf(lines, stage), anchors, limit, stage, [
          ...occupied,
          ...avoided,
        ]);
        if (label === null) continue;
        occupied.push(label.box);
        return { ...label, lines };
      }
    return null;
  };

  const walls = moment.partitions.map(({ side, isOneWay }) => {
    const lines = wallOf(side, stage);
    const centre = { x: stage.width / 2, y: stage.height / 2 };
    const anchors = lines
      .flatMap(([a, b]) => [0.1, 0.3, 0.5, 0.7, 0.9].map((t) => between(a!, b!, t)))
      .toSorted((a, b) => distance(b, centre) - distance(a, centre));
    const text = isOneWay
      ? ["one-way cut", ...wrapValue(`from ${names.short(side.join(" "))}`, MAX_LETTERS, 1)]
      : ["partition"];
    return { isOneWay, lines, label: placeLabel([text], anchors, FAR) };
  });

  const known = moment.messages.filter(
    ({ from, to }) => stage.cards.has(from) && stage.cards.has(to),
  );
  const wired = known
    .toSorted((a, b) => rankOf(a) - rankOf(b))
    .slice(0, MAX_MESSAGES)
    .map((message) => ({ message, wire: wireOf(message.from, message.to, stage) }));
  let quietLabels = 0;

  const messages = wired.map(({ message, wire }) => {
    const isMinor = isQuiet(message) && !message.lie;
    if (isMinor && quietLabels++ >= MAX_QUIET_LABELS) return { message, wire, label: null };
    const share = isBlocked(message, moment) ? 0.2 : (PREFERRED_POSITIONS[message.status] ?? 0.5);
    const anchors = POSITIONS.toSorted((a, b) => Math.abs(a - share) - Math.abs(b - share)).map(
      (t) => pointAt(wire, t),
    );
    const reach = isMinor ? (message.status === "read" ? ON_WIRE : NEAR) : FAR;
    const forms = messageFormsOf(message, names, isMinor);
    // Keep the label of a traitor's lie away from other nodes' arrows, or those nodes would seem to
    // have sent the lie.
    const unambiguousLabel =
      message.lie && placeLabel(forms.slice(0, -1), anchors, NEAR, otherWires(message, wired));
    return { message, wire, label: unambiguousLabel || placeLabel(forms, anchors, reach) };
  });

  const needsLabel = ({ status }: StageMessage): boolean => status !== "read";
  const labelled = messages.filter(({ message, label }) => label !== null && needsLabel(message));
  return {
    messages,
    walls,
    unlabelled: moment.messages.filter(needsLabel).length - labelled.length,
  };
};

/**
 * Returns points that a message's label should not cover. They are sampled from every arrow that
 * does not run between that message's sender and receiver.
 */
const otherWires = (
  { from, to }: StageMessage,
  all: readonly { readonly message: StageMessage; readonly wire: Line }[],
): readonly Box[] =>
  all
    .filter(({ message }) => [message.from, message.to].some((end) => end !== from && end !== to))
    .flatMap(({ wire }) => wire.filter((_, index) => index % 4 === 0))
    .map(({ x, y }) => ({ x, y, width: 0, height: 0 }));

const isBlocked = ({ from, to, status }: StageMessage, { partitions }: Moment): boolean =>
  (status === "waiting" || status === "sent") &&
  partitions.some(
    ({ side, isOneWay }) =>
      side.includes(from) !== side.includes(to) && (!isOneWay || side.includes(from)),
  );

/** Where a message's label preferably lies on its arrow, from 0 (sender) to 1 (receiver). */
const PREFERRED_POSITIONS: Partial<Record<StageMessage["status"], number>> = {
  sent: 0.4,
  waiting: 0.4,
  delivered: 0.6,
  discarded: 0.6,
  read: 0.6,
};
const POSITIONS = [0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9];

const between = (a: Point, b: Point, share: number): Point => ({
  x: a.x + (b.x - a.x) * share,
  y: a.y + (b.y - a.y) * share,
});

/** Limits for the distance between a label and its arrow. Important labels may lie further away. */
const ON_WIRE = 14;
const NEAR = 44;
const FAR = 170;
const RADII = [0, ON_WIRE, 28, NEAR, 64, 88, 120, FAR];
const DIRECTIONS = [2, 6, 0, 4, 1, 3, 5, 7].map((eighth) => (eighth * Math.PI) / 4);

const findFreePlace = (
  size: Size,
  anchors: Line,
  reach: number,
  stage: Size,
  occupied: readonly Box[],
) => {
  const isInside = ({ x, y, width, height }: Box): boolean =>
    Math.abs(2 * x - stage.width) + width < stage.width &&
    Math.abs(2 * y - stage.height) + height < stage.height;
  for (const radius of RADII.filter((candidate) => candidate <= reach))
    for (const anchor of anchors)
      for (const angle of radius === 0 ? [0] : DIRECTIONS) {
        const x = anchor.x + radius * Math.cos(angle);
        const box = { ...size, x, y: anchor.y + radius * Math.sin(angle) };
        if (isInside(box) && !occupied.some((other) => overlap(box, other, GAP)))
          return { box, anchor };
      }

  return null;
};

const sizeOf = ([title = "", ...others]: readonly string[], stage: Size): Size => ({
  width: Math.min(
    Math.min(260, stage.width * 0.6),
    14 + Math.max(1.14 * widthOf(title), ...others.map(widthOf)),
  ),
  height: LINE_HEIGHT * (1 + others.length) + 7,
});
