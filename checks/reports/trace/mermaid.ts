/**
 * Renders a trace as a Mermaid sequence diagram. A message is drawn at the step where it arrives.
 */
import { match } from "ts-pattern";
import { counted, grouped, sanitize } from "../../base/text.ts";
import type { Instance } from "../../model/instance.ts";
import { longestWithin } from "../../model/schema/truncate.ts";
import { faultStep, isFaultAction, isFaultOn } from "../../results/faults.ts";
import { isWorldStep, isWorldTrace } from "../../results/narrowing.ts";
import type { Counterexample, Json, Read, Step } from "../../results/report.ts";
import type { Message } from "../../results/trace.ts";
import type { WorldStep } from "../../results/world-report.ts";
import { circumstancesOf } from "../../semantics/explanation/circumstances.ts";
import { votesCountedAt } from "../../semantics/explanation/counted-votes.ts";
import { flightsOf } from "../../semantics/explanation/flights.ts";
import { quorumsAlong } from "../../semantics/explanation/quorums.ts";
import { changedBy, interruptedText } from "../../semantics/explanation/step-effects.ts";
import { withPlainSpaces, clip } from "../render/terminal.ts";
import { leftOutText, observedChanges, timeText } from "../world/world-steps.ts";
import { clientTexts } from "./client-text.ts";
import { inFlightTexts, vanishedTexts } from "./in-flight-text.ts";
import { shortMessageText } from "./message-text.ts";
import { changesText, sideEffectsOf } from "./phrases.ts";
import { reuseRemark, votersText } from "./quorum-text.ts";
import {
  chosenTexts,
  actionPhrase,
  outcomeRemark,
  sentenceOf,
  stepWordsOf,
  storeRemark,
} from "./steps-text.ts";
import { expiriesOf, timeTexts } from "./time-text.ts";

/** Maximum length of a changed value or of a simulator's event, to keep the diagram readable. */
const MAX_TEXT = 80;

/** Maximum number of characters in a diagram: Mermaid's default limit. */
const MAX_DIAGRAM = 50_000;

/**
 * Renders a trace as Mermaid text, with an optional title. `end` is the closing note, such as
 * "violates agreement".
 * @param instance lets the diagram name quorums, and show where traitors got their signatures.
 */
export const mermaidText = (
  trace: Counterexample,
  title: string | null,
  end: string,
  instance?: Instance,
): string => {
  const nodes = Object.keys(trace.initial);
  const ids = new Map(nodes.map((node, index) => [node, `p${index}`]));
  const chart: Chart = {
    id: (node) => ids.get(node ?? "") ?? "p0",
    all: nodes.length > 1 ? `p0,p${nodes.length - 1}` : "p0",
    before: { ...trace.initial },
    arrays: trace.arrays,
  };

  const roleOf = (node: string): string => (trace.traitors.includes(node) ? " (traitor)" : "");
  const head = [
    ...(title === null ? [] : [`title ${escapeMermaid(title)}`]),
    ...nodes.map((node, index) => `participant p${index} as ${escapeMermaid(node)}${roleOf(node)}`),
    ...chosenTexts(trace.chosen).map((text) => noteOver(chart.all, withPlainSpaces(text))),
    ...(trace.down ?? []).map((node) => noteOver(chart.id(node), "initially down")),
    ...(trace.apart === undefined
      ? []
      : [noteOver(chart.all, `${trace.apart.join(", ")} initially partitioned from all others`)]),
    ...inFlightTexts(trace.sent, nodes.length, shortMessageText).map((text) =>
      noteOver(chart.all, `initially in flight ${withPlainSpaces(text)}`),
    ),
  ];

  const steps = stepsOf(trace, chart, instance);
  const textWith = (count: number): string => {
    // If the diagram is too long, omit steps from the middle: start and end are more informative.
    const half = Math.floor(count / 2);
    const omitted = steps.length - count;
    const body =
      omitted === 0
        ? loopedFrom(trace.loop ?? Infinity, steps, chart.all)
        : [
            ...boxedByRound(steps.slice(0, half), chart.all),
            noteOver(chart.all, elisionText(omitted)),
            ...boxedByRound(steps.slice(half + omitted), chart.all),
          ];
    const lines = [...head, ...body, noteOver(chart.all, end)];
    return ["sequenceDiagram", ...lines.map((line) => `  ${line}`), ""].join("\n");
  };
  return longestWithin(steps.length, ({ length }) => length <= MAX_DIAGRAM, textWith);
};

const elisionText = (omitted: number): string =>
  `${counted(omitted, "step")} left out here: ` +
  `Mermaid draws ${grouped(MAX_DIAGRAM)} characters at most. All are in trace.html and trace.json`;

interface Chart {
  readonly id: (node: string | null) => string;
  /** The first and the last participant, for notes that span all. */
  readonly all: string;
  /** State of each node before the current step; updated after each step. */
  readonly before: Record<string, Json>;
  readonly arrays: Counterexample["arrays"];
}

/** The Mermaid lines that draw one step. */
interface StepLines {
  readonly round: number | null;
  readonly lines: readonly string[];
}

/** Renders the steps of a trace, skipping those with nothing to draw. */
const stepsOf = (
  trace: Counterexample,
  chart: Chart,
  instance?: Instance,
): readonly StepLines[] => {
  const changes = isWorldTrace(trace) ? observedChanges(trace) : [];
  const times = timeTexts(trace.steps);
  const quorums = instance && quorumsAlong(instance, trace);
  const circumstances = instance && circumstancesOf(instance, trace.steps);
  const reused = circumstances
    ? flightsOf(trace, circumstances).filter(({ usedIn }) => usedIn)
    : [];

  return trace.steps.flatMap((step, index): readonly StepLines[] => {
    if (isWorldStep(step))
      return [
        { round: null, lines: worldStepLines(step, index + 1, changes[index] ?? null, chart) },
      ];
    const label = `${index + 1}.${times === null ? "" : ` ${times[index]}:`}`;
    const arrowOf = (message: Message, remark = ""): string =>
      arrow(
        chart.id(message.from),
        "->>",
        chart.id(message.to),
        `${label} ${shortMessageText(message)}${remark}`,
      );
    const quorum = quorums?.[index];
    const voters = quorum ? [votersText(quorum, step.node, trace.traitors)] : [];
    const lines = [
      ...votesCountedAt(trace, index, circumstances?.isSignedVote).map((vote) => arrowOf(vote)),
      ...modelStepLines(step, label, [...voters, ...changesOf(step, chart)], chart),
      ...reused
        .filter(({ sent }) => sent === index + 1)
        .map((flight) => arrowOf(flight, ` ${reuseRemark(flight)}`)),
    ];
    for (const { node, state } of changedBy(step)) chart.before[node] = state;
    return lines.length === 0 ? [] : [{ round: step.round, lines }];
  });
};

/** Renders a step of a simulator trace: an arrow for a message, and otherwise a note. */
const worldStepLines = (
  step: WorldStep,
  number: number,
  changes: string | null,
  chart: Chart,
): readonly string[] => {
  const { node, from, message, text, deviations, notes, skipped } = step;
  const shorten = (line: string): string => clip(line, MAX_TEXT);
  const labelOf = (content: string): string => `${number}. ${timeText(step)}: ${shorten(content)}`;
  const details = [
    ...deviations,
    ...notes,
    ...(changes === null ? [] : [withPlainSpaces(changes)]),
  ];
  const participant = node === null ? chart.all : chart.id(node);
  const gap = skipped === undefined ? [] : [noteOver(chart.all, leftOutText(skipped))];

  if (from === null) return [...gap, noteOver(participant, labelOf(text), ...details.map(shorten))];
  const arrival = arrow(chart.id(from), "->>", participant, labelOf(message?.tag ?? ""));
  return [...gap, arrival, ...noteOverIfAny(participant, details.map(shorten))];
};

/** Joins the lines of all steps, with a Mermaid `loop` box around the cycle of a lasso. */
const loopedFrom = (loop: number, steps: readonly StepLines[], all: string): readonly string[] => {
  if (loop >= steps.length) return boxedByRound(steps, all);
  const repeated = steps.slice(loop).flatMap(({ lines }) => lines);
  return [
    ...boxedByRound(steps.slice(0, loop), all),
    "loop forever",
    ...repeated.map((line) => `  ${line}`),
    "end",
  ];
};

/** Joins the lines of all steps, with a box around each round. */
const boxedByRound = (steps: readonly StepLines[], all: string): readonly string[] =>
  [...Map.groupBy(steps, ({ round }) => String(round))].flatMap(([round, group]) => {
    const lines = group.flatMap((step) => step.lines);
    if (round === "null") return lines;
    const inside = [noteOver(all, `round ${round}`), ...lines].map((line) => `  ${line}`);
    return ["rect rgba(127, 127, 127, 0.12)", ...inside, "end"];
  });

/**
 * Renders a step of a model's trace as Mermaid arrows and notes. Returns no lines for a node's turn
 * in a synchronous round if the node receives and changes nothing.
 */
const modelStepLines = (
  step: Step,
  label: string,
  clauses: readonly string[],
  chart: Chart,
): readonly string[] => {
  const { action, from, message, reads, partners } = step;
  const content = message === null ? "something" : shortMessageText(message);
  const participant = chart.id(step.node);
  const note = (ids: string, doing: string) => [noteOver(ids, `${label} ${doing}`, ...clauses)];
  const arrival = (head: string, remark: string): string =>
    arrow(
      chart.id(from),
      head,
      participant,
      `${label} ${content}${remark}${withPlainSpaces(outcomeRemark(step))}`,
    );
  const readArrow = (read: Read): string =>
    arrow(chart.id(read.from), read.message === null ? "-x" : "->>", participant, readText(read));

  if (step.notice || step.storeFault?.brokenWatch) return note(participant, actionPhrase(step));
  if (action === "drop") return [arrival("-x", " (dropped)")];
  if (isFaultOn(action, "connection"))
    return note(`${participant},${chart.id(partners[0]?.node ?? null)}`, sentenceOf(step));
  if (isFaultAction(action)) {
    const { sentence, note: describe = sentence } = faultStep(action);
    const text = describe(stepWordsOf(step, content, `${content} from ${from}`));
    const ids = isFaultOn(action, "sides") ? chart.all : participant;
    return note(ids, text + outcomeRemark(step));
  }

  return match(action)
    .with("deliver", () => [
      arrival("->>", step.lie ? " (LIE)" : storeRemark(step)),
      ...noteOverIfAny(participant, clauses),
    ])
    .with("turn", () => [...reads.map(readArrow), ...noteOverIfAny(participant, clauses)])
    .with("discard", () => [arrival("-x", " (discarded)")])
    .with("timer", "request", "joint", "resume", () =>
      note(participant, actionPhrase(step, shortMessageText)),
    )
    .with("heal", () => note(chart.all, "all links are restored"))
    .with("elapse", "stabilise", () => note(chart.all, sentenceOf(step)))
    .exhaustive();
};

const readText = ({ message, lie, truth }: Read): string => {
  const content = message === null ? "nothing" : shortMessageText(message);
  if (!lie) return content;
  return `${content} (LIE: a loyal node would say ${truth === null ? "nothing" : shortMessageText(truth)})`;
};

const changesOf = (step: Step, { before, arrays }: Chart): readonly string[] => {
  const { unsent, vanished = [] } = step;
  const changes = changedBy(step).flatMap(({ node, state }) => {
    const text = changesText(before[node] ?? null, state, arrays?.[node], MAX_TEXT);
    return text === null ? [] : [withPlainSpaces(node === step.node ? text : `${node}: ${text}`)];
  });
  const lost = (unsent ?? []).map((send) => `${shortMessageText(send)} to ${send.to}`);
  const crash = lost.length === 0 ? "crashes" : `crashes before it sends ${lost.join(", ")}`;
  return [
    // Counted votes have arrows, so the note need not list them.
    ...sideEffectsOf({ ...step, counted: [] }).map(withPlainSpaces),
    ...expiriesOf(step, before, arrays),
    ...changes,
    ...clientTexts(step, MAX_TEXT),
    ...(unsent === null
      ? []
      : [step.interrupted ? withPlainSpaces(interruptedText(step.interrupted)) : crash]),
    ...vanishedTexts(vanished, Object.keys(before).length, shortMessageText).map(withPlainSpaces),
  ];
};

/** Renders a Mermaid note over one participant, or over a range of participants. */
const noteOver = (ids: string, ...lines: readonly string[]): string =>
  `Note over ${ids}: ${lines.map(escapeMermaid).join("<br/>")}`;

const noteOverIfAny = (ids: string, lines: readonly string[]): readonly string[] =>
  lines.length === 0 ? [] : [noteOver(ids, ...lines)];

const arrow = (from: string, head: string, to: string, text: string): string =>
  `${from}${head}${to}: ${escapeMermaid(text)}`;

/**
 * Escapes text for Mermaid: characters that could end a statement, or begin a comment, a directive
 * or markup, are replaced by their character codes.
 */
export const escapeMermaid = (text: string): string =>
  sanitize(text)
    .replace(
      /[^\p{L}\p{M}\p{N} .,:…()[\]{}'_=/!?-]/gu,
      (character) => `#${character.codePointAt(0)!};`,
    )
    .replace(/^(\s*(?:no)?wrap):/, "$1#58;");
