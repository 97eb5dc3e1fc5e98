/** Turns the routes of messages into lines in pixels. */
import type { Flight } from "../../../semantics/explanation/in-flight.ts";
import type { Point } from "../../stage/boxes.ts";
import { isCutShort } from "./label.ts";
import { CLEARANCE, type LaneLayout } from "./lanes.ts";
import { xOf } from "./places.ts";
import type { Route } from "./routes.ts";
import { QUORUM_RADIUS, type StackedRow } from "./rows.ts";
import { symbolOf } from "./symbols.ts";

export interface Arrow {
  readonly flight: Flight;
  /** The corners of the line, from the sender to the tip. */
  readonly points: readonly Point[];
  /** Whether the message's step is in the causal past of the trace's outcome. */
  readonly isPast: boolean;
  /** Whether a traitor sends the message, outside synchronous rounds. It need not be a lie. */
  readonly isOfTraitor: boolean;
  readonly isDelayed: boolean;
}

/** An arrow leaves its sender diagonally by this many pixels, to pass below an arriving head. */
const DEPARTURE = 10;
/** How many pixels before the receiver's lane an arrow ends. */
const TIP = { dot: 6, fault: 9, quorum: QUORUM_RADIUS + 1, traitor: 2, undelivered: 13 } as const;

export const arrowOf = (
  route: Route,
  layout: LaneLayout,
  rows: readonly StackedRow[],
  isDelayed: boolean,
): Arrow => {
  const { flight, side, track } = route;
  const row = rows[route.row]!;
  const { isPast, step, votes } = row;
  const crossing = row.crossings.find(({ routes }) => routes.includes(route));
  const y = crossing?.heights[crossing.routes.indexOf(route)] ?? row.y;
  const isOfTraitor = step?.round === null && layout.lanes[route.lane]?.isTraitor === true;
  const x = xOf(flight.from, layout);
  const isLoop = flight.from === flight.to;
  const arrives = flight.ended !== null && flight.fate !== "silence" && !isCutShort(flight);
  const radius = step !== null && symbolOf(step).shape === "fault" ? TIP.fault : TIP.dot;
  const reach = flight.usedIn ? TIP.traitor : votes > 0 ? TIP.quorum : radius;
  const distance = arrives ? reach : TIP.undelivered;
  const tip = { x: xOf(flight.to, layout) + (isLoop ? side : -side) * distance, y };
  const arrow = { flight, isPast, isOfTraitor, isDelayed };

  // A traitor's lie has no sending step, so it starts on the traitor's lane.
  if (flight.sent === null) return { ...arrow, points: [{ x, y }, tip] };

  const start = rows[flight.sent]!.y;
  if (crossing === undefined && !isLoop) {
    const from = { x, y: start };
    const to = { x: xOf(flight.to, layout), y };
    const bystanders = rows
      .filter(({ step, isIdle, y: at }) => step?.node && !isIdle && at > start && at < y)
      .map(({ step, y: at }) => ({ x: xOf(step?.node ?? null, layout), y: at }));
    const bends = bendsAround(bystanders, from, to);
    const departure = rows[flight.sent]!.votes > 0 ? QUORUM_RADIUS : TIP.dot - 1;
    const first = towards(from, bends[0] ?? to, departure);
    return { ...arrow, points: [first, ...bends, towards(to, bends.at(-1) ?? from, distance)] };
  }

  const trackX = x + side * (CLEARANCE + track * layout.pitch);
  // An arrow leaves a quorum's symbol at its rim, so as not to cover the number of votes.
  const rim = rows[flight.sent]!.votes > 0 ? QUORUM_RADIUS / Math.SQRT2 : 0;
  const points = [
    { x: x + side * rim, y: start + rim },
    { x: x + side * DEPARTURE, y: start + DEPARTURE },
    { x: trackX, y: start + DEPARTURE },
    { x: trackX, y },
    tip,
  ];
  return { ...arrow, points };
};

const towards = (from: Point, to: Point, distance: number): Point => {
  const share = distance / Math.hypot(to.x - from.x, to.y - from.y);
  return { x: from.x + (to.x - from.x) * share, y: from.y + (to.y - from.y) * share };
};

/** A slanted arrow that would come nearer than `least` to a symbol passes it at `wanted` pixels. */
const DETOUR = { least: 9, wanted: 13 } as const;

/** Returns the points at which a line bends, so that it does not seem to end at a symbol on its way. */
const bendsAround = (symbols: readonly Point[], from: Point, to: Point): readonly Point[] => {
  const length = Math.hypot(to.x - from.x, to.y - from.y);
  const normal = { x: (from.y - to.y) / length, y: (to.x - from.x) / length };
  return symbols
    .filter(({ x }) => (x - from.x) * (to.x - x) > 0)
    .flatMap(({ x, y }) => {
      const offset = (from.x - x) * normal.x + (from.y - y) * normal.y;
      const shift = offset < 0 ? -DETOUR.wanted : DETOUR.wanted;
      return Math.abs(offset) < DETOUR.least
        ? { x: x + shift * normal.x, y: y + shift * normal.y }
        : [];
    })
    .toSorted((a, b) => Math.abs(a.x - from.x) - Math.abs(b.x - from.x));
};
