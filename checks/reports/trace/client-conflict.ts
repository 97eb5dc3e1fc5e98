/** Explains a model's violation of linearizability or of a session guarantee. */
import type { Operation } from "../../histories/linearizability/history.ts";
import { print } from "../../model/schema/print.ts";
import type { ClientEvent, Counterexample } from "../../results/trace.ts";
import { timeAxisText } from "../histories/time-axis-text.ts";
import { type ConflictView, type TimeAxis, timeAxisOf } from "../histories/time-axis.ts";
import { wrapText } from "../render/terminal.ts";
import { clientEventText, isNamedCall } from "./client-text.ts";
import { type TracedCall, tracedCalls } from "./traced-calls.ts";

/**
 * Explains a trace that violates a consistency guarantee: a sentence on the offending client event,
 * and a timeline of the calls up to that event. Null if the trace violates some other property.
 */
export const clientConflictOf = ({ steps, why }: Counterexample): ConflictView | null => {
  // Recognise a consistency property by what it observes: the history variable, whose entry in
  // `seen` has no node.
  if (!why?.seen.some(({ node }) => node === null)) return null;

  const calls = tracedCalls(steps);
  const culprit = calls.find(({ to, last }) => to === steps.length && last.expected !== undefined);
  if (culprit === undefined) return null;

  const isInSession = ({ last }: TracedCall): boolean => last.version !== undefined;
  const shown = calls.filter(
    (call) =>
      call.start <= culprit.end! &&
      (isInSession(culprit)
        ? isInSession(call) && call.client === culprit.client
        : !isInSession(call)),
  );
  return { sentence: `${reasonText(culprit)}:`, axis: axisOf(shown) };
};

/** @param hasReason false if the ending of the report says why the calls conflict. */
export const clientConflictText = (
  trace: Counterexample,
  width: number,
  hasReason: boolean,
): readonly string[] => {
  const conflict = clientConflictOf(trace);
  if (conflict === null) return [];
  const heading = hasReason ? conflict.sentence : "the calls of the clients:";
  return [wrapText("  ", heading, 4, width), ...timeAxisText(conflict.axis, width, "    ")];
};

const reasonText = ({ to, last }: TracedCall): string => {
  const { event, call, expected = null } = last;
  const eventText = `${clientEventText(last)} in step ${to}`;
  if (!Array.isArray(expected))
    return `the session allows no version below ${print(expected)}, but ${eventText}`;

  const unexplained = `no order of the calls explains that ${eventText}`;
  if (event === "fail") return `${unexplained}; an earlier answer depends on its effect`;
  if (expected.length > 0)
    return `${unexplained}; it could return ${expected.map(print).join(" or ")}`;
  return `${unexplained}; ${call === undefined ? "no call is pending" : "it would still block"}`;
};

const REMARKS: Partial<Record<ClientEvent["event"], string>> = {
  fail: " (failed)",
  "give-up": " (given up)",
};

const axisOf = (calls: readonly TracedCall[]): TimeAxis => {
  const axis = timeAxisOf(calls.map(operationOf));
  const remarked = axis.calls.map((placed) => ({
    ...placed,
    text: placed.text + (REMARKS[calls[placed.line]!.last.event] ?? ""),
  }));
  return { ...axis, calls: remarked };
};

/**
 * Converts a call in a model's trace to an operation of a history, for drawing. A call from event i
 * to event j gets the interval from 2i to 2j + 1, so that a call that consists of a single event
 * still starts before it ends.
 * @param line the call's index, by which the caller finds the call again after the layout.
 */
const operationOf = ({ client, start, end, last }: TracedCall, line: number): Operation => {
  const { event, version, answer } = last;
  const call = last.call ?? { do: event, ...(version !== undefined && { version }) };
  return {
    client,
    key: null,
    call: isNamedCall(call) ? call : { do: "call", call },
    answer,
    start: 2 * start,
    end: end === null || event === "abandon" ? null : 2 * end + 1,
    line,
  };
};
