/** Describes the steps of a simulator trace, for the terminal, the HTML page and Mermaid. */
import { capitalised, counted, grouped } from "../../base/text.ts";
import type { Guarantee } from "../../histories/linearizability/history.ts";
import type { Json } from "../../results/trace.ts";
import type { StepMark, WorldConflict, WorldStep, WorldTrace } from "../../results/world-report.ts";
import { conflictText } from "../histories/history-wording.ts";
import { type ConflictView, timeAxisOf } from "../histories/time-axis.ts";
import { changesText } from "../trace/phrases.ts";

/**
 * Formats the virtual time of a step in whole milliseconds. Fractions are dropped, since they come
 * from `setImmediate` callbacks and serve only to order steps.
 */
export const timeText = ({ time }: WorldStep): string => `${grouped(Math.floor(time))} ms`;

/**
 * Describes for each step how it changes the values that the violated property observes. The entry
 * is null for a step that changes none of them.
 */
export const observedChanges = (
  { observed, steps }: WorldTrace,
  maxLength?: number,
): readonly (string | null)[] => {
  let before: Json = observed?.initial ?? {};
  return steps.map((step) => {
    if (observed === null || step.observed === undefined) return null;
    const text = changesText(before, step.observed, observed.arrays, maxLength);
    before = step.observed;
    return text;
  });
};

export const markText = ({ host, kind, text }: StepMark): string =>
  text === undefined ? `${host}: ${kind}` : `${host} ${text}`;

export const leftOutText = (steps: number): string => `${counted(steps, "step")} left out`;

/** Formats the size of a simulator trace: `14 steps in 11 ms, with 1 deviation`. */
export const sizeText = ({ steps }: WorldTrace, deviations: number): string => {
  const length = steps.reduce((sum, { skipped = 0 }) => sum + skipped + 1, 0);
  const last = steps.at(-1);
  const deviating =
    deviations === 0 ? "the fault-free run" : `with ${counted(deviations, "deviation")}`;
  return `${counted(length, "step")}${last ? ` in ${timeText(last)}` : ""}, ${deviating}`;
};

/** Builds the timeline and caption for the client calls that violate a consistency guarantee. */
export const conflictView = ({ guarantee, isFewest, calls }: WorldConflict): ConflictView => {
  const conflict = calls.map((call) => ({
    ...call,
    answer: call.end === null ? undefined : call.answer,
    line: 0,
  }));
  const sentence = conflictText({ guarantee: guarantee as Guarantee, conflict, isFewest });
  return { sentence: `${capitalised(sentence)}:`, axis: timeAxisOf(conflict) };
};
