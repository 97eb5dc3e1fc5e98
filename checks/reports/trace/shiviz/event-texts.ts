/** Renders the events of a ShiViz log: one line each, which names the step. */
import { counted } from "../../../base/text.ts";
import { printShort } from "../../../model/schema/truncate.ts";
import type { Counterexample, Json, Read, Step } from "../../../results/trace.ts";
import { changedBy } from "../../../semantics/explanation/step-effects.ts";
import { liesText } from "../../render/numbers.ts";
import { breakable, plain, sanitize, sanitizeReport } from "../../render/terminal.ts";
import { messageText } from "../message-text.ts";
import { describeAction } from "../steps-text.ts";
import { nodeRanges } from "../swimlane/lanes.ts";
import type { StepDescription } from "../swimlane/swimlane.ts";
import { turnDescriber } from "../turns-text.ts";

/** Descriptions of the ShiViz events that one trace step produces. */
export interface EventTexts {
  readonly text: string;
  /** Log entries for the traitors whose messages are received in this step. */
  readonly said: readonly { readonly traitor: string; readonly text: string }[];
  /** One log entry for each other participant in an atomic step of several nodes. */
  readonly joined: readonly string[];
}

/** Maximum printed length of a node's initial state. */
const MAX_STATE = 240;
/** Maximum number of messages to list in one log entry; the rest are only counted. */
const MAX_LISTED = 6;

export const startText = (trace: Counterexample, node: string): string => {
  const sent = trace.sent
    .filter(({ from }) => from === node)
    .map((message) => `${messageText(message)} to ${message.to} is in flight`);
  const isDown = trace.down?.includes(node) === true;
  const start = trace.traitors.includes(node)
    ? `${node} is a traitor`
    : `${node} is ${isDown ? "down: " : ""}${printShort(trace.initial[node] ?? null, MAX_STATE)}`;
  return lineOf("initial state", [start, ...partitionText(trace, node), ...sent].join("; "));
};

const partitionText = (
  { apart = [], initial }: Counterexample,
  node: string,
): readonly string[] => {
  if (!apart.includes(node)) return [];
  const others = Object.keys(initial).filter((one) => !apart.includes(one));
  return [`partitioned from ${nodeRanges(others)}`];
};

/**
 * Returns a stateful function that describes each step of the trace; call it in step order. That
 * function returns null if a node does nothing in its step of a synchronous round.
 */
export const eventDescriber = (
  trace: Counterexample,
): ((step: Step, index: number) => EventTexts | null) => {
  const shown = sanitizeReport(trace);
  const before: Record<string, Json> = { ...shown.initial };
  const describeTurn = turnDescriber();
  return (step, index) => {
    const safe = shown.steps[index]!;
    const description =
      step.action === "turn"
        ? describeTurn(safe, before, shown.arrays)
        : describeAction(safe, before, shown.arrays);
    for (const { node, state } of changedBy(safe)) before[node] = state;
    if (description === null) return null;
    const number = `step ${index + 1}`;
    return {
      text: lineOf(number, joinedText(description)),
      said: traitorEventsOf(step, trace.traitors, number),
      joined: step.partners.map(({ node }) =>
        lineOf(number, `${node} takes part in the joint step of ${step.node ?? "nobody"}`),
      ),
    };
  };
};

/** Joins a description into one line, without the double space that marks a lie on a terminal. */
const joinedText = ({ sentence, details }: Pick<StepDescription, "sentence" | "details">): string =>
  [sentence, ...details]
    .map((part) => breakable(plain(part)).trim().replace("  << LIE:", " << LIE:"))
    .join("; ");

const traitorEventsOf = (
  { node, reads }: Step,
  traitors: readonly string[],
  number: string,
): EventTexts["said"] =>
  traitors.flatMap((traitor) => {
    const said = reads.filter(({ from, message }) => from === traitor && message !== null);
    if (said.length === 0) return [];
    const text = `${traitor} says ${saidText(said)} to ${node ?? "nobody"}`;
    return [{ traitor, text: lineOf(number, text) }];
  });

const saidText = (reads: readonly Read[]): string => {
  const lies = reads.filter(({ lie }) => lie).length;
  if (reads.length > MAX_LISTED)
    return `${counted(reads.length, "message")}, with ${liesText(lies)},`;
  return reads
    .flatMap(({ message, lie }) =>
      message === null ? [] : [`${messageText(message)}${lie ? " (a lie)" : ""}`],
    )
    .join(", ");
};

/**
 * Renders one line. ShiViz takes a word followed by braces for a host with its clock, so `about`
 * must have two words: then no node name can make the line look like that.
 */
const lineOf = (about: string, what: string): string => sanitize(`${about}: ${what}`);
