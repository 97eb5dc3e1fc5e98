/**
 * The vertical layout of a sequence diagram. A step's row is a stack of bands: a heading, the
 * arrows that arrive, the step's symbol, its notes, and the arrows that end without arriving. Each
 * label has a band to itself, so it covers no other label and no arrowhead, however long it is.
 * A folded row has only the symbols of its steps, side by side.
 */
import { LOOP_HEADING } from "../../../reports/trace/message-text.ts";
import type { TraceView } from "../../../reports/trace/page-data.ts";
import type { Step } from "../../../results/trace.ts";
import type { Block } from "../folding/blocks.ts";
import { isCutShort, LABEL_WIDTH, type TextBlock, textBlockOf, textWidth } from "./label.ts";
import { CLEARANCE, GUTTER, type LaneLayout } from "./lanes.ts";
import { type StateNote, stateNotesOf, witnessNotesAt } from "./notes.ts";
import { type Row, xOf } from "./places.ts";
import type { Route } from "./routes.ts";
import { spansLanes, symbolOf } from "./symbols.ts";

export interface StackedRow extends Row {
  /** The steps that share this row. The initial state counts as step 0. */
  readonly block: Block;
  /** The height at which each arrow of this row crosses the lanes, and that of its label. */
  readonly crossings: readonly Crossing[];
  /** The size of the quorum that the step acts on; 0 if there is none. */
  readonly votes: number;
  /** The sides of the symbol (-1, 1) on which its label fits. If none, it is above or below. */
  readonly labelSides: readonly number[];
  readonly label: Band;
  readonly notes: readonly (Band & Pick<StateNote, "node" | "kind">)[];
}

/** A label that has its vertical place. `y` is its centre. */
export interface Band extends TextBlock {
  readonly y: number;
}

interface Crossing {
  /** The arrows that share a label: one message, a quorum, or a broadcast that stays in flight. */
  readonly routes: readonly Route[];
  /** The height of each of these arrows. */
  readonly heights: readonly number[];
  readonly label: Band;
}

/** Heights in pixels. `symbol` is the room above, and again below, the centre of a symbol. */
const BAND = { padding: 5, bare: 7, symbol: 11, idle: 8, vote: 9 } as const;
/** A short trace gets rows of up to `row` pixels, as long as together they fit into `total`. */
const ROOMY = { row: 50, total: 400 } as const;
/** The least heights of folded rows: the initial state, an idle turn, and any other. */
export const FOLDED_HEIGHT = { start: 6, idle: 8, row: 22 } as const;
export const QUORUM_RADIUS = 8;
export const HEADING_HEIGHT = 22;
/** The distance from the centre of a symbol to the label beside it. */
export const SYMBOL_MARGIN = 12;

const NO_LABEL = { lines: [], width: 0, height: 0 } as const;

/**
 * Returns a row for the initial state and one for each step. Those of one block coincide.
 * @param minHeights the height that the sentence of each block needs.
 */
export const layOutRows = (
  view: TraceView,
  blocks: readonly Block[],
  routes: readonly Route[],
  layout: LaneLayout,
  minHeights: readonly number[],
): readonly StackedRow[] => {
  const { steps, why, loop } = view.trace;
  const notes = [[], ...stateNotesOf(view)];
  const past = why && new Set([0, ...why.past]);
  const roomy = Math.min(ROOMY.row, Math.floor(ROOMY.total / steps.length));
  const initial: Block = { steps: [0], summary: blocks[0]?.summary ?? null };
  let bottom = 0;

  const factsOf = (number: number) => ({
    number,
    step: steps[number - 1] ?? null,
    isIdle: view.steps[number - 1]?.sentence === null,
    votes: view.steps[number - 1]?.quorum?.voters.length ?? 0,
  });
  const unfoldedBands = (number: number, start: number, minHeight: number) => {
    const facts = factsOf(number);
    const ending = routes.filter(({ row }) => row === number);
    const stepNotes = [...notes[number]!, ...witnessNotesAt(view, number)];
    const stackFrom = (y: number) => stackBands(facts, ending, stepNotes, layout, y);
    const least = Math.max(minHeight, facts.step === null || facts.isIdle ? 0 : roomy);
    const spare = Math.max(0, least - stackFrom(0).end);
    const bands = stackFrom(start + Math.floor(spare / 2));
    return { ...bands, end: bands.end + Math.ceil(spare / 2) };
  };
  const foldedBands = (block: Block, start: number, minHeight: number) => {
    const { start: first, idle, row } = FOLDED_HEIGHT;
    const isIdle = block.summary?.text === "";
    const height = block === initial ? first : isIdle ? idle : Math.max(row, minHeight);
    const y = start + Math.floor(height / 2);
    const label = { ...NO_LABEL, y };
    return { y, crossings: [], labelSides: [], label, notes: [], end: start + height };
  };

  const rows = [initial, ...blocks].flatMap((block, index) => {
    const number = block.steps[0]!;
    const step = steps[number - 1];
    const round = step?.round === steps[number - 2]?.round ? null : (step?.round ?? null);
    const heading = number - 1 === loop ? LOOP_HEADING : round === null ? null : `round ${round}`;
    const top = bottom;
    const start = top + (heading === null ? 0 : HEADING_HEIGHT);
    const minHeight = minHeights[index - 1] ?? 0;
    const { end, ...bands } =
      block.summary === null
        ? unfoldedBands(number, start, minHeight)
        : foldedBands(block, start, minHeight);
    bottom = end;

    const isPast = block.steps.some((other) => past?.has(other) ?? true);
    const shared = { block, top, height: bottom - top, isPast, ...bands };
    return block.steps.map((other) => ({
      ...shared,
      ...factsOf(other),
      ...(other === number ? { round, heading } : { round: null, heading: null }),
      ...(block.summary?.isStretch && { votes: 0 }),
    }));
  });
  return rows.toSorted((a, b) => a.number - b.number);
};

const stackBands = (
  { step, isIdle, votes }: Pick<StackedRow, "step" | "isIdle" | "votes">,
  routes: readonly Route[],
  stateNotes: readonly StateNote[],
  layout: LaneLayout,
  top: number,
) => {
  const symbol = step && symbolOf(step);
  const arriving = routes.filter((route) => step !== null && arrivesAt(step, route));
  const others = routes.filter((route) => !arriving.includes(route));
  const radius = isIdle || step === null ? BAND.idle : BAND.symbol;
  const crossings: Crossing[] = [];
  let end = top;
  const addBand = (block: TextBlock): Band => {
    const y = end + BAND.padding + block.height / 2;
    end += BAND.padding + block.height;
    return { ...block, y };
  };
  const addCrossing = (group: readonly Route[], lift = 0): void => {
    const label = addBand(wrapAlong(group, layout));
    end += lift + (label.height === 0 ? BAND.bare - BAND.padding : BAND.padding);
    const rises = group.map((route) => BAND.vote * votesBelow(route, group));
    end += Math.max(...rises);
    crossings.push({ routes: group, heights: rises.map((rise) => end - rise), label });
  };

  // The last arrow points at the symbol. Its label is lifted above any symbol larger than a dot.
  for (const group of groupByLabel(arriving))
    addCrossing(group, symbol?.shape === "dot" && votes === 0 ? 1 : 5);
  const block = textBlockOf([symbol?.text ?? ""]);
  const above = symbol !== null && spansLanes(symbol) ? addBand(block) : null;
  if (arriving.length === 0) end += above === null ? radius : BAND.bare;
  const y = end;
  end += radius;

  const labelSides =
    step === null || block.lines.length > 1 ? [] : freeSidesOf(step, arriving, layout);
  const isBeside = block.height === 0 || labelSides.length > 0;
  const label = above ?? (isBeside ? { ...block, y } : addBand(block));
  const notes = stateNotes.map(({ texts, ...note }) => ({
    ...note,
    ...addBand(textBlockOf(texts)),
  }));
  if (notes.length > 0) end += BAND.padding;

  for (const group of groupByLabel(others)) addCrossing(group);
  return { y, crossings, labelSides, label, notes, end: end + (others.length > 0 ? BAND.bare : 0) };
};

/** Votes from one side run in parallel. The farthest runs lowest, so that it crosses no other. */
const votesBelow = (route: Route, group: readonly Route[]): number =>
  route.isVote
    ? group
        .filter(({ side }) => side === route.side)
        .toSorted((a, b) => route.side * (a.lane - b.lane))
        .indexOf(route)
    : 0;

const wrapAlong = (group: readonly Route[], layout: LaneLayout): TextBlock => {
  const ends = group.flatMap(({ flight: { from, to } }) => [xOf(from, layout), xOf(to, layout)]);
  const length = Math.max(...ends) - Math.min(...ends) - 2 * CLEARANCE;
  const { text, remark } = group[0]!;
  // A remark takes a line of its own, so its label may be wider if the diagram has the room.
  const wide = remark === "" ? 0 : Math.min(2 * LABEL_WIDTH, layout.width / 2);
  return textBlockOf([text, remark], Math.max(LABEL_WIDTH, length, wide));
};

/** Whether an arrow is what triggers a step, as opposed to a message that the step leaves behind. */
const arrivesAt = (step: Step, { flight }: Route): boolean => {
  if (flight.ended === null || flight.sent === flight.ended) return false;
  const symbol = symbolOf(step);
  if (symbol.shape === "none") return symbol.text === "";
  return flight.to === step.node && !isCutShort(flight) && !spansLanes(symbol);
};

const freeSidesOf = (step: Step, arriving: readonly Route[], layout: LaneLayout): number[] => {
  const symbol = symbolOf(step);
  if (spansLanes(symbol)) return [];
  if (step.node === null) return [1];

  const taken = new Set(
    arriving.map(({ flight, side }) => (flight.from === flight.to ? side : -side)),
  );
  return [1, -1].filter((side) => {
    const edge = xOf(step.node, layout) + side * (SYMBOL_MARGIN + textWidth(symbol.text));
    return !taken.has(side) && edge >= GUTTER && edge <= layout.width - BAND.padding;
  });
};

const groupByLabel = (routes: readonly Route[]): readonly (readonly Route[])[] => {
  const groups = new Map<string | Route, Route[]>();
  for (const route of routes) {
    const key = route.flight.ended === null ? `${route.lane} ${route.text}` : route;
    groups.getOrInsertComputed(route.isVote ? "votes" : key, () => []).push(route);
  }
  return [...groups.values()];
};
