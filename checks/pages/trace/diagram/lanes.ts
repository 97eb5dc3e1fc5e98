/**
 * The horizontal layout of a sequence diagram. A *lane* is the vertical line of a node. A *track*
 * lies between two lanes, and an arrow runs down it while its message is in flight.
 */
import type { Counterexample } from "../../../results/trace.ts";
import { LABEL_WIDTH, widestOf } from "./label.ts";
import type { Places } from "./places.ts";
import type { Route } from "./routes.ts";
import { symbolOf } from "./symbols.ts";

export interface LaneLayout extends Pick<Places, "lanes" | "gap"> {
  readonly width: number;
  /** The pixels between the vertical parts of two arrows that run side by side. */
  readonly pitch: number;
  /** The number of lines over which the nodes' names are staggered, so that they do not overlap. */
  readonly nameLines: number;
}

/** The width of the column of step numbers. All sizes are in pixels. */
export const GUTTER = 28;
/** The distance from a lane to its first track, which leaves room for symbols and arrowheads. */
export const CLEARANCE = 19;
export const MAX_NAME_WIDTH = 220;
/** The least width that the steps' sentences need beside the diagram. */
export const MIN_SENTENCE_WIDTH = 250;
const PITCH = { min: 3, max: 9 } as const;
const COMFORTABLE_GAP = 190;
/** The sentences stay beside the diagram as long as they leave the lanes this far apart. */
const TIGHT_GAP = 70;
/** Names are set in a larger font than labels. */
const NAME_SCALE = 12 / 11;

/**
 * Spreads the lanes until the labels fit between them, as far as `room` allows. If the sentences
 * would squeeze the lanes, the diagram takes all the room, and the reader scrolls to the sentences.
 */
export const layOutLanes = (
  { initial, traitors, steps }: Counterexample,
  routes: readonly Route[],
  room: number,
): LaneLayout => {
  const nodes = Object.keys(initial);
  const name = Math.min(MAX_NAME_WIDTH, widestOf(nodes) * NAME_SCALE + 12);
  const texts = [...routes, ...steps.map(symbolOf)].map(({ text }) => text);
  const label = Math.min(LABEL_WIDTH, widestOf(texts));
  const tracksAt = (lane: number, side: number): number =>
    routes
      .filter((route) => route.lane === lane && route.side === side)
      .reduce((count, { track }) => Math.max(count, track + 1), 0);
  const tracks = Math.max(1, ...nodes.map((_, lane) => tracksAt(lane, 1) + tracksAt(lane + 1, -1)));

  const left = Math.max(GUTTER + 22, name / 2 + 4);
  const margins = left + Math.max(22, name / 2 + 4);
  const gaps = Math.max(1, nodes.length - 1);
  const least = 2 * CLEARANCE + PITCH.min * tracks;
  const wanted = Math.max(COMFORTABLE_GAP, name, 2 * CLEARANCE + PITCH.max * tracks + label + 8);
  const besideSentences = (room - MIN_SENTENCE_WIDTH - margins) / gaps;
  const isAlone = besideSentences < Math.max(least, TIGHT_GAP);
  const gap = Math.floor(
    isAlone ? Math.max(least, (room - margins) / gaps) : Math.min(wanted, besideSentences),
  );

  return {
    lanes: nodes.map((node, index) => ({
      node,
      x: Math.round(left) + gap * index,
      isTraitor: traitors.includes(node),
    })),
    gap,
    width: Math.floor(Math.max(margins + gap * gaps, GUTTER + LABEL_WIDTH + 8, isAlone ? room : 0)),
    pitch: Math.min(PITCH.max, Math.floor((gap - 2 * CLEARANCE) / tracks)),
    nameLines: Math.ceil(Math.floor(name) / gap),
  };
};
