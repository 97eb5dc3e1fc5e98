/** Describes the steps of a world's trace, for the terminal, the page and Mermaid. */
import { capitalised, counted, grouped } from "../../base/text.ts";
import type { Guarantee } from "../../histories/linearizability/history.ts";
import type { Json } from "../../results/trace.ts";
import type { WorldConflict, WorldStep, WorldTrace } from "../../results/world-report.ts";
import { conflictText } from "../histories/history-report.ts";
import { type ConflictView, timeAxisOf } from "../histories/time-axis.ts";
import { changesText } from "../trace/phrases.ts";

/** Whole milliseconds: the fractions come from immediates, and only order the steps. */
export const timeText = ({ time }: WorldStep): string => `${grouped(Math.floor(time))} ms`;

/** For each step, how it changes the variables of the violated property; null if it does not. */
export const observedChanges = ({ observed, steps }: WorldTrace): readonly (string | null)[] => {
  let before: Json = observed?.initial ?? {};
  return steps.map((step) => {
    if (observed === null || step.observed === undefined) return null;
    const text = changesText(before, step.observed, observed.arrays);
    before = step.observed;
    return text;
  });
};

export const leftOutText = (steps: number): string => `${counted(steps, "step")} left out`;

/** The size of a trace: `14 steps in 11 ms, with 1 deviation`. */
export const sizeText = ({ steps }: WorldTrace, deviations: number): string => {
  const length = steps.reduce((sum, { skipped = 0 }) => sum + skipped + 1, 0);
  const last = steps.at(-1);
  const deviating =
    deviations === 0 ? "the fault-free run" : `with ${counted(deviations, "deviation")}`;
  return `${counted(length, "step")}${last ? ` in ${timeText(last)}` : ""}, ${deviating}`;
};

/** The conflicting calls of a history, as `linearize` shows them. */
export const conflictView = ({ guarantee, isFewest, calls }: WorldConflict): ConflictView => {
  const conflict = calls.map((call) => ({
    ...call,
    answer: call.end === null ? undefined : call.answer,
    line: 0,
  }));
  const sentence = conflictText({ guarantee: guarantee as Guarantee, conflict, isFewest });
  return { sentence: `${capitalised(sentence)}:`, axis: timeAxisOf(conflict) };
};
