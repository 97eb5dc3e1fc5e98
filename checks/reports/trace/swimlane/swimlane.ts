/**
 * Renders a trace as a swimlane diagram: a lane for each node, and a row with a sentence for each
 * step.
 */
import { nonEmptyTexts } from "../../../base/text.ts";
import type { Counterexample, Json, Step } from "../../../results/report.ts";
import { votesCountedAt } from "../../../semantics/explanation/counted-votes.ts";
import { downBy, pausedBy } from "../../../results/stopped-nodes.ts";
import { statesAlong } from "../../../semantics/explanation/step-effects.ts";
import { nodeRanges } from "../../render/node-ranges.ts";
import {
  withPlainSpaces,
  wrapToLines,
  wrapIndented,
  visibleLength,
  nonBreaking,
  paint,
  stripColours,
  type Style,
  REPORT_WIDTH,
  wrapText,
} from "../../render/terminal.ts";
import { LOOP_HEADING } from "../message-text.ts";
import { timeTexts } from "../time-text.ts";
import { tracedCalls } from "../traced-calls.ts";
import { headingOf, type Lanes, lanesFor } from "./lanes.ts";
import { drawInitialPartition, drawLanes, drawStep, type NodeStatuses } from "./marks.ts";

/** The text beside a step: a sentence, further clauses, and the source locations of its rules. */
export interface StepDescription {
  readonly sentence: string;
  readonly details: readonly string[];
  /** The entries of `details` that describe state changes. HTML pages omit these entries. */
  readonly changes?: readonly string[];
  readonly places: readonly string[];
  /** Extra lines to print at the end of the step's text, after its source locations. */
  readonly remarks?: readonly string[];
}

/** Describes a step. Returns null if nothing happens in it; the step is then left out. */
export type StepDescriber = (
  step: Step,
  before: Readonly<Record<string, Json>>,
  arrays: Counterexample["arrays"],
) => StepDescription | null;

/**
 * The trace fields that a swimlane diagram needs. `why` explains the violation, and lets the
 * diagram mark steps that did not contribute to it. If `why` is null, no step is marked.
 */
export type DrawnTrace = Pick<
  Counterexample,
  "initial" | "down" | "apart" | "arrays" | "steps" | "traitors" | "why" | "loop"
> &
  Partial<Pick<Counterexample, "sent">>;

/**
 * What the diagram of a simulator trace needs in addition: the virtual time of each step, and a
 * note wherever steps are left out. Steps are numbered from 1.
 */
export interface Timeline {
  readonly timeOf: (step: number) => string;
  /** Returns a note on the steps omitted between two shown steps; null if none are omitted. */
  readonly gapBetween: (earlier: number, later: number) => string | null;
}

interface Row {
  readonly number: number;
  readonly step: Step;
  /** The senders of the votes that the step counts besides its own message. */
  readonly voters: readonly string[];
  readonly description: StepDescription;
  readonly before: NodeStatuses;
  readonly after: NodeStatuses;
}

const IDLE_TURNS = "Turns in which nothing happens are left out.";

export const swimlane = (
  trace: DrawnTrace,
  describe: StepDescriber,
  width: number = REPORT_WIDTH,
  timeline?: Timeline,
): readonly string[] => {
  const rows = rowsOf(trace, describe);
  if (rows.length === 0) return [];

  const involved = rows.flatMap(({ step, voters }) => [...nodesIn(step), ...voters]);
  const all = [...new Set([...Object.keys(trace.initial), ...involved])];
  const active = new Set([...involved, ...(trace.apart ?? [])]);
  const drawn = all.filter((node) => active.has(node));
  const idle = all.filter((node) => !active.has(node));

  const elapsed = timeTexts(trace.steps);
  const times = rows.map(({ number }) => {
    const time = timeline?.timeOf(number) ?? elapsed?.[number - 1];
    return time === undefined ? "" : `  ${time}`;
  });
  // Reserve the width of the longest time label. In a simulator trace that is the last label. A
  // model's times can be fractional, so an earlier label (`t=0.5`) may be longer (than `t=1`).
  const margin = Math.max(...(timeline ? times.slice(-1) : times).map(({ length }) => length));
  const lanes = lanesFor(drawn, trace.steps.length, width, margin);

  const causalPast = trace.why === null ? null : new Set(trace.why.past);
  const hasUnrelatedSteps = rows.some(
    ({ number }) => causalPast !== null && !causalPast.has(number),
  );
  const remark = (text: string): string => wrapText("  ", text, 4, width);
  return [
    ...headingOf(lanes, trace.traitors, width),
    ...initialPartitionRow(trace, lanes),
    ...rows.flatMap((row, index) => {
      const gap = timeline?.gapBetween(rows[index - 1]?.number ?? 0, row.number) ?? null;
      const { round } = row.step;
      const isNewRound = round !== null && round !== rows[index - 1]?.step.round;
      const heading = nonEmptyTexts([
        gap !== null && headingAbove(row, gap, lanes, "faint"),
        isNewRound && headingAbove(row, `round ${round}`, lanes),
        row.number - 1 === trace.loop && headingAbove(row, LOOP_HEADING, lanes),
      ]);
      const isInCausalPast = causalPast === null || causalPast.has(row.number);
      return [...heading, ...linesOf(row, lanes, isInCausalPast, times[index]!.padStart(margin))];
    }),
    ...(idle.length === 0 ? [] : [wrapText("  others: ", idleText(idle, trace.down), 4, width)]),
    ...(rows.length < trace.steps.length && !timeline && !elapsed ? [remark(IDLE_TURNS)] : []),
    ...(hasUnrelatedSteps
      ? [remark("~ marks a step on which the outcome does not causally depend.")]
      : []),
    ...(rows.some(({ after }) => after.calling.size > 0) ? ["  ┃ marks a pending call."] : []),
  ];
};

/** Renders a row above the first step that shows the initial partition, if any. */
const initialPartitionRow = ({ apart }: DrawnTrace, lanes: Lanes): readonly string[] =>
  apart === undefined || lanes.nodes.length === 0
    ? []
    : [`${" ".repeat(lanes.start)}${drawInitialPartition(lanes, apart)}`.trimEnd()];

/** Lists the nodes that have no lane: idle ones, and those that are down throughout the trace. */
const idleText = (idle: readonly string[], down: readonly string[] = []): string => {
  const up = idle.filter((node) => !down.includes(node));
  const alwaysDown = idle.filter((node) => down.includes(node));
  const upText = nodeRanges(up);
  const downText = nodeRanges(alwaysDown);
  return nonEmptyTexts([upText && `${upText} (idle)`, downText && `${downText} (down)`]).join(", ");
};

/**
 * Builds a row for each step that has a description, and tracks which nodes are down, paused or in
 * a call before and after the step.
 */
const rowsOf = (trace: DrawnTrace, describe: StepDescriber): readonly Row[] => {
  const { arrays, steps } = trace;
  const states = statesAlong(trace);
  let after: NodeStatuses = { down: new Set(trace.down), paused: new Set(), calling: new Set() };
  const calls = tracedCalls(steps);

  return steps.flatMap((step, index) => {
    const number = index + 1;
    const pending = calls.filter(({ from, to }) => from <= number && number < (to ?? Infinity));
    const calling = new Set(pending.map(({ client }) => client));
    const description = describe(step, states[index]!, arrays);
    const before = after;
    after = { down: downBy(step, before.down), paused: pausedBy(step, before.paused), calling };
    const voters = votesCountedAt(trace, index).map(({ from }) => from);
    return description === null ? [] : [{ number, step, voters, description, before, after }];
  });
};

const nodesIn = ({ node, from, reads, side, partners }: Step): readonly string[] => [
  ...[node, from].filter((name) => name !== null),
  ...reads.map((read) => read.from),
  ...side,
  ...partners.map((partner) => partner.node),
];

const headingAbove = (row: Row, text: string, lanes: Lanes, style: Style = "strong"): string => {
  const title = paint(style, text);
  return lanes.isBelow
    ? `  ${title}`
    : `${" ".repeat(lanes.start)}${drawLanes(lanes, row.before)}${title}`;
};

const linesOf = (
  row: Row,
  lanes: Lanes,
  isInCausalPast: boolean,
  time: string,
): readonly string[] => {
  const { number, step, description, before, after } = row;
  const { start, isBelow } = lanes;
  const label = `${isInCausalPast ? " " : "~"}${number}${time}`.padStart(start - 1);
  const picture = `${label} ${drawStep(step, lanes, { ...before, calling: after.calling }, row.voters)}`;
  const continuation = `${" ".repeat(start)}${drawLanes(lanes, after)}`;

  const texts = [
    ...descriptionLines(description, lanes.textWidth),
    ...detailLines(description.remarks ?? [], lanes.textWidth),
  ];
  const lines = isBelow
    ? [picture, ...texts.map((line) => `      ${line}`)]
    : texts.map((line, index) => (index === 0 ? picture : continuation) + line);
  return lines.map((line) =>
    (isInCausalPast ? line : paint("faint", stripColours(line))).trimEnd(),
  );
};

const detailLines = (details: readonly string[], textWidth: number): readonly string[] =>
  details.flatMap((detail) => wrapIndented(detail, 2, textWidth));

const descriptionLines = (
  { sentence, details, places }: StepDescription,
  textWidth: number,
): readonly string[] => {
  const lines = [...wrapToLines(sentence, 2, textWidth), ...detailLines(details, textWidth)];
  const shown = places.map(nonBreaking).join(", ");
  const last = lines.at(-1) ?? "";
  if (shown === "") return lines;
  return visibleLength(last) + 2 + visibleLength(shown) <= textWidth
    ? [...lines.slice(0, -1), `${last}  ${paint("faint", withPlainSpaces(shown))}`]
    : [
        ...lines,
        ...wrapToLines(shown, 2, textWidth - 2).map((line) => `  ${paint("faint", line)}`),
      ];
};
