/**
 * Folds a trace until it fits into its frame. A broadcast or a quorum always takes one row. As room
 * gets scarce, routine rows lose their notes, then the fields of their messages, and then merge.
 */
import type { TraceView } from "../../../reports/trace/page-data.ts";
import type { Size } from "../../stage/boxes.ts";
import { FOLDED_HEIGHT, HEADING_HEIGHT } from "../diagram/rows.ts";
import { beginsSection, type Block, type Summary } from "./blocks.ts";
import { groupsOf } from "./groups.ts";
import { delayedFlightsOf, groundworkOf, keyStepsOf, recordedStepsOf } from "./key-steps.ts";
import { type Detail, stretchSummary, summariser } from "./summaries.ts";

const FULL: Detail = { maxRecord: 150, hasPlainNotes: true, hasSends: true };
const NOTED: Detail = { maxRecord: 90, hasPlainNotes: true, hasSends: false };
const BRIEF: Detail = { maxRecord: 60, hasPlainNotes: false, hasSends: false };
const BARE: Detail = { ...BRIEF, maxRecord: 32 };

/** The detail of the rows of each rank, from the most generous to the tersest. */
const LEVELS: readonly Readonly<Record<Rank, Detail>>[] = [
  { routine: NOTED, key: FULL, main: FULL },
  { routine: BRIEF, key: FULL, main: FULL },
  { routine: BRIEF, key: { ...FULL, ...BRIEF, hasSends: true }, main: FULL },
  { routine: BARE, key: { ...BRIEF, hasSends: true }, main: { ...FULL, maxRecord: 90 } },
];

/** The `main` row is that of the faulty step. */
type Rank = "routine" | "key" | "main";

interface Row extends Block {
  readonly summary: Summary;
  readonly rank: Rank;
}

/**
 * @param room the width of the sentences, and the height of all rows.
 * @param mayMerge whether routine rows may be merged into stretches.
 */
export const fitBlocks = (view: TraceView, room: Size, mayMerge = true): readonly Block[] => {
  const groups = groupsOf(view);
  const groundwork = groundworkOf(view).union(recordedStepsOf(view));
  const keySteps = keyStepsOf(view).union(groundwork);
  const summaryOf = summariser(view);
  const delayed = new Set(Array.from(delayedFlightsOf(view), ({ ended }) => ended));

  const isDelayed = ({ steps }: Block): boolean => steps.some((step) => delayed.has(step));

  const rowsAt = (level: (typeof LEVELS)[number]): readonly Row[] =>
    groups.map((steps) => {
      const isKey = steps.some((step) => keySteps.has(step));
      const rank = steps[0] === view.faultyStep?.step ? "main" : isKey ? "key" : "routine";
      return { steps, rank, summary: summaryOf(steps, level[rank]) };
    });
  const heightOf = ({ steps, summary }: Row): number => {
    const marks =
      Number(steps[0] === view.faultyStep?.step) +
      Number(!summary.isStretch && isDelayed({ steps, summary }));
    const hasHeading =
      beginsSection(view, steps[0]!) && (steps[0]! > 1 || view.trace.steps[0]?.round !== null);
    return estimatedHeight(summary, marks, room.width) + (hasHeading ? HEADING_HEIGHT : 0);
  };
  const fits = (rows: readonly Row[]): boolean =>
    rows.reduce((sum, row) => sum + heightOf(row), 0) <= room.height;

  let rows: readonly Row[] = [];
  for (const level of LEVELS) if (fits((rows = rowsAt(level)))) return rows;
  if (!mayMerge) return rows;

  // The steps that the faulty step builds on normally keep their rows. On a phone, each row wraps
  // to several lines, so these may be merged too, or the run would not fit on the screen.
  const unmergeable = room.width < MAX_PHONE_WIDTH ? new Set<number>() : groundwork;
  const order = mergeOrder(view, rows, isDelayed, unmergeable);
  const mergedUpTo = (count: number) => merged(view, rows, new Set(order.slice(0, count)));
  const stride = Math.ceil(order.length / MAX_TRIES);
  for (let count = stride; count < order.length; count += stride)
    if (fits(mergedUpTo(count))) return mergedUpTo(count);
  return mergedUpTo(order.length);
};

/** A column of sentences below this width, in pixels, is taken to be on a phone. */
const MAX_PHONE_WIDTH = 260;

/** The most layouts that are tried for a long trace. */
const MAX_TRIES = 60;

/**
 * Lists the rows that may be merged, those farthest from a key row first. A delayed message counts
 * as near. If the faulty step is known, the other key rows follow, except for the last, for
 * those with an `unmergeable` step, and for those that set what the property reads.
 */
const mergeOrder = (
  { faultyStep, trace }: TraceView,
  rows: readonly Row[],
  isDelayed: (row: Row) => boolean,
  unmergeable: ReadonlySet<number>,
): readonly Row[] => {
  const keyIndices = rows.flatMap(({ rank }, index) => (rank === "routine" ? [] : [index]));
  const distanceOf = (index: number): number =>
    keyIndices.reduce((least, key) => Math.min(least, Math.abs(key - index)), Infinity);
  const routine = rows
    .map((row, index) => ({ row, distance: isDelayed(row) ? 1 : distanceOf(index) }))
    .filter(({ row }) => row.rank === "routine")
    .toSorted((a, b) => b.distance - a.distance)
    .map(({ row }) => row);
  const isNeeded = (step: number): boolean =>
    unmergeable.has(step) || (trace.why?.fields ?? []).some(({ since }) => since === step);
  const keys = (faultyStep ? rows.slice(0, -1) : []).filter(
    ({ rank, steps }) => rank === "key" && !steps.some(isNeeded),
  );
  return [...routine, ...keys];
};

/** Replaces each sequence of two or more chosen rows with a stretch. */
const merged = (view: TraceView, rows: readonly Row[], chosen: ReadonlySet<Row>): Row[] => {
  const runs: Row[][] = [];
  for (const row of rows) {
    const run = runs.at(-1);
    const continues = run && chosen.has(run[0]!) && chosen.has(row);
    if (continues && !beginsSection(view, row.steps[0]!)) run.push(row);
    else runs.push([row]);
  }
  return runs.map((run) => {
    if (run.length === 1) return run[0]!;
    const steps = run.flatMap((row) => row.steps).toSorted((a, b) => a - b);
    return { steps, rank: "routine", summary: stretchSummary(view, steps) };
  });
};

/** Sizes in pixels, for the widest common font. They match `.sentences` in the style sheet. */
const TEXT = { character: 6.5, line: 16, indent: 70, padding: 6, note: 14, mark: 110 } as const;

/** @param marks the number of remarks that follow the text, such as `faulty step`. */
const estimatedHeight = ({ text, notes }: Summary, marks: number, width: number): number => {
  if (text === "") return FOLDED_HEIGHT.idle;
  const length = notes.reduce(
    (sum, note) => sum + note.text.length * TEXT.character + TEXT.note,
    text.length * TEXT.character + marks * TEXT.mark,
  );
  const lines = Math.ceil(length / Math.max(TEXT.mark, width - TEXT.indent));
  return Math.max(FOLDED_HEIGHT.row, lines * TEXT.line + TEXT.padding);
};
