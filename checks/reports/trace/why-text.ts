/**
 * Renders the summary below a trace: the violated property and since which step, faults, lies,
 * final states, and each node's causal past.
 */
import { groupedBy } from "../../base/collections.ts";
import { listed } from "../../base/text.ts";
import { isWitnessKind } from "../../model/kinds.ts";
import { print } from "../../model/schema/print.ts";
import { printShort } from "../../model/schema/truncate.ts";
import type { Counterexample, Why } from "../../results/report.ts";
import {
  downAfter,
  finalStates,
  isPartitionedAfter,
  pausedBy,
} from "../../semantics/explanation/step-effects.ts";
import { firstFew, folded, indented, NO_BREAK_SPACE } from "../render/terminal.ts";
import { clientConflictText } from "./client-conflict.ts";
import { inFlightTexts, noticeTexts } from "./in-flight-text.ts";
import { livenessTexts } from "./liveness-text.ts";
import { refinementText } from "./refinement-view.ts";
import { nodeRanges } from "./swimlane/lanes.ts";
import {
  causalPastTexts,
  faultTexts,
  lieTexts,
  MAX_LISTED,
  timelineText,
} from "./why-sentences.ts";

/**
 * Maximum printed length of a value that the property observes, and of a final state in a
 * synchronous model. The JSON output has them in full.
 */
const MAX_STATE = 400;

/** @param end the coloured outcome of the trace, such as `violates atomicity`. */
export const endText = (
  trace: Counterexample,
  end: string,
  inRounds: boolean,
  width: number,
): readonly string[] => {
  const { why } = trace;
  const loyal = trace.traitors.length === 0 ? "the nodes" : "the loyal nodes";
  const states = statesText(trace, inRounds, width);
  const faultsAndLies = faultsAndLiesText(trace, inRounds, width);
  if (why === null) return [`${end}, with ${loyal} in these states:`, ...states, ...faultsAndLies];
  return [
    ...outcomeText(why, end, width),
    ...clientConflictText(trace, width),
    ...refinementText(trace, width),
    ...livenessTexts(trace).flatMap((one) => below(one, width)),
    ...truthsText(why, width),
    ...faultsAndLies,
    "",
    `final states of ${loyal}:`,
    ...states,
  ];
};

/**
 * Renders the property that a trace violates or satisfies, and the final values that it observes.
 */
export const outcomeText = (why: Why, end: string, width: number): readonly string[] => [
  ...folded(`${end}${sourceText(why)}${involvedText(why)}`, 2, width),
  ...seenText(why, width),
];

const sourceText = ({ source }: Why): string => (source === null ? "" : ` (${source})`);

const involvedText = ({ nodes, kind, seen }: Why): string => {
  const verb = isWitnessKind(kind) ? "met by" : "involving";
  const who = nodes.length === 0 ? "" : `, ${verb} ${listed(nodes)}`;
  return `${who}${seen.length === 0 ? "" : ":"}`;
};

const seenText = ({ seen }: Why, width: number): readonly string[] =>
  table(
    seen.map(({ node, value }) => [node ?? "history variable", printShort(value, MAX_STATE)]),
    width,
  );

const truthsText = ({ truths, property }: Why, width: number): readonly string[] => {
  const items = truths.filter(
    (truth) => truth.property === property || truth.holds.includes(!truth.holds[0]),
  );
  if (items.length === 0) return [];
  return [
    "",
    "properties, step by step:",
    ...table(
      items.map((truth) => [truth.property, timelineText(truth.holds, truth.kind)]),
      width,
    ),
  ];
};

/** Maximum number of faults, and of lies, to list; the swimlane diagram shows all. */
const MAX_FAULTS = 12;

const faultsAndLiesText = (
  { steps }: Counterexample,
  inRounds: boolean,
  width: number,
): readonly string[] => {
  const block = (title: string, items: readonly string[]): readonly string[] =>
    items.length === 0
      ? []
      : ["", title, ...firstFew(items, MAX_FAULTS).flatMap((one) => below(one, width))];
  return [
    ...block("faults:", faultTexts(steps)),
    ...(inRounds ? block("lies:", lieTexts(steps)) : []),
  ];
};

const statesText = (trace: Counterexample, inRounds: boolean, width: number): readonly string[] => {
  const { traitors, why } = trace;
  const down = downAfter(trace);
  const paused = trace.steps.reduce<ReadonlySet<string>>(
    (is, step) => pausedBy(step, is),
    new Set(),
  );
  const states = Object.entries(finalStates(trace)).map(([node, state]) => {
    const isTraitor = traitors.includes(node);
    const text = isTraitor ? "(traitor)" : inRounds ? printShort(state, MAX_STATE) : print(state);
    const standing = down.has(node) ? " (down)" : paused.has(node) ? " (paused)" : "";
    return [node, text + standing] as const;
  });
  const groups = [...groupedBy(states, ([, text]) => text).values()].filter(
    (rows) => rows.length > MAX_LISTED,
  );
  const inGroups = new Set(groups.flat());
  return [
    ...table(
      states.filter((row) => !inGroups.has(row)),
      width,
    ),
    ...groups.flatMap((rows) =>
      below(`${nodeRanges(rows.map(([node]) => node))}: ${rows[0]![1]}`, width),
    ),
    ...(isPartitionedAfter(trace) ? ["  (the network is partitioned)"] : []),
    ...noticeTexts(trace.notices ?? []).flatMap((one) => below(one, width)),
    ...inFlightTexts(trace.pending, states.length).flatMap((one) =>
      below(`in flight ${one}`, width),
    ),
    ...(why === null ? [] : causalPastTexts(trace, why).flatMap((one) => below(one, width))),
  ];
};

const below = (text: string, width: number): readonly string[] => indented(text, 4, width);

/** Aligns texts in a column beside their names. A name that is too long takes a line of its own. */
const table = (
  rows: readonly (readonly [name: string, text: string])[],
  width: number,
): readonly string[] => {
  const widest = Math.max(0, ...rows.map(([name]) => name.length));
  const column = Math.min(widest, Math.floor(width / 2));
  const hang = column + 4;
  return rows.flatMap(([name, text]) => {
    const items = folded(text.replaceAll(": ", `:${NO_BREAK_SPACE}`), 0, width - hang);
    const [first = "", ...others] = items.map((line) => " ".repeat(hang) + line);
    return name.length > column
      ? [`  ${name}`, first, ...others]
      : [`  ${name.padEnd(column)}${first.slice(hang - 2)}`, ...others];
  });
};
