/**
 * The horizontal layout of a sequence diagram. A *lane* is the vertical line of a node. A *track*
 * lies between two lanes, and an arrow runs down it while its message is in flight.
 */
import type { Counterexample } from "../../../results/trace.ts";
import { shortNames } from "../../stage/names.ts";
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
  readonly nameHeight: number;
}

/** The width of the column of step numbers. All sizes are in pixels. */
export const GUTTER = 28;
/** The distance from a lane to its first track, which leaves room for symbols and arrowheads. */
export const CLEARANCE = 19;
export const MAX_NAME_WIDTH = 220;
/** The least width that the steps' sentences need beside the diagram. */
export const MIN_SENTENCE_WIDTH = 250;
export const MIN_FOLDED_SENTENCE_WIDTH = 160;
/** Folded rows have no labels, so their lanes take only a `share` of the width. */
const FOLDED = { share: 0.38, minGap: 24, maxGap: 120, maxNameLines: 2 } as const;
const PITCH = { min: 3, max: 9 } as const;
const COMFORTABLE_GAP = 190;
/** The sentences stay beside the diagram as long as they leave the lanes this far apart. */
const TIGHT_GAP = 70;
/** Names are set in a larger font than labels. */
const NAME_SCALE = 12 / 11;

type Cast = Pick<Counterexample, "initial" | "traitors">;

/**
 * Spreads the lanes until the labels fit between them, as far as `room` allows. If the sentences
 * would squeeze the lanes, the diagram takes all the room, and the reader scrolls to the sentences.
 * @param hasFoldedRows whether to keep the lanes where folded rows have them, if the labels fit.
 */
export const layOutLanes = (
  trace: Counterexample,
  routes: readonly Route[],
  room: number,
  hasFoldedRows: boolean,
): LaneLayout => {
  const nodes = Object.keys(trace.initial);
  const texts = [...routes, ...trace.steps.map(symbolOf)].map(({ text }) => text);
  const label = Math.min(LABEL_WIDTH, widestOf(texts));
  const tracksAt = (lane: number, side: number): number =>
    routes
      .filter((route) => route.lane === lane && route.side === side)
      .reduce((count, { track }) => Math.max(count, track + 1), 0);
  const tracks = Math.max(1, ...nodes.map((_, lane) => tracksAt(lane, 1) + tracksAt(lane + 1, -1)));

  const { name, margins, gaps } = measuresOf(nodes, GUTTER);
  const least = 2 * CLEARANCE + PITCH.min * tracks;
  const wanted = Math.max(COMFORTABLE_GAP, name, 2 * CLEARANCE + PITCH.max * tracks + label + 8);
  const besideSentences = (room - MIN_SENTENCE_WIDTH - margins) / gaps;
  const isAlone = besideSentences < Math.max(least, hasFoldedRows ? 0 : TIGHT_GAP);
  const widest = hasFoldedRows ? Math.max(least, foldedLanesOf(trace, room).gap) : wanted;
  const gap = Math.floor(
    isAlone ? Math.max(least, (room - margins) / gaps) : Math.min(widest, besideSentences),
  );

  const layout = lanesAt(trace, nodes, gap, GUTTER);
  return {
    ...layout,
    width: Math.floor(Math.max(layout.width, GUTTER + LABEL_WIDTH + 8, isAlone ? room : 0)),
    pitch: Math.min(PITCH.max, Math.floor((gap - 2 * CLEARANCE) / tracks)),
  };
};

/** Lays out the lanes of a diagram whose rows are all folded. Crowded names are abbreviated. */
export const foldedLanesOf = (cast: Cast, room: number): LaneLayout => {
  const layoutWith = (names: readonly string[]): LaneLayout => {
    const { margins, gaps } = measuresOf(names, 0);
    const gap = Math.floor((room * FOLDED.share - margins) / gaps);
    return lanesAt(cast, names, Math.max(FOLDED.minGap, Math.min(FOLDED.maxGap, gap)), 0);
  };
  const nodes = Object.keys(cast.initial);
  const layout = layoutWith(nodes);
  // Only plain words are recognised by their initials.
  const arePlain = nodes.every((node) => /^[a-z][\w-]*$/.test(node));
  return layout.nameLines <= FOLDED.maxNameLines || !arePlain
    ? layout
    : layoutWith([...shortNames(nodes).values()]);
};

/** The height of the header that has the nodes' names. */
export const namesHeightOf = ({ nameLines, nameHeight }: LaneLayout): number =>
  nameLines * nameHeight + 13;

const measuresOf = (names: readonly string[], gutter: number) => {
  const name = Math.min(MAX_NAME_WIDTH, widestOf(names) * NAME_SCALE + 12);
  const left = Math.max(gutter + 22, name / 2 + 4);
  const margins = left + Math.max(22, name / 2 + 4);
  return { name, left, margins, gaps: Math.max(1, names.length - 1) };
};

const lanesAt = (
  { initial, traitors }: Cast,
  names: readonly string[],
  gap: number,
  gutter: number,
): LaneLayout => {
  const { name, left, margins, gaps } = measuresOf(names, gutter);
  return {
    lanes: Object.keys(initial).map((node, index) => ({
      node,
      name: names[index]!,
      x: Math.round(left) + gap * index,
      isTraitor: traitors.includes(node),
    })),
    gap,
    width: Math.floor(margins + gap * gaps),
    pitch: 0,
    nameLines: Math.ceil(Math.floor(name) / gap),
    nameHeight: traitors.length > 0 ? 32 : 19,
  };
};
