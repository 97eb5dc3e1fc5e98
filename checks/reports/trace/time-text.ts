/** Describes time and its faults in the trace of a model. Time has no unit but the model's own. */
import { counted, grouped, listed } from "../../base/text.ts";
import type { Counterexample, Json, Step } from "../../results/trace.ts";
import { changedBy } from "../../semantics/explanation/step-effects.ts";
import { sanitize } from "../render/terminal.ts";
import { valueDifferences } from "./differences.ts";

export const durationText = (units: number): string => `${counted(units, "unit")} of time`;

export const elapseText = ({ duration = 0 }: Step): string =>
  `${durationText(duration)} ${duration === 1 ? "passes" : "pass"}`;

/** Describes a drift, after the name of its node. */
export const driftText = (step: Step): string =>
  step.duration === undefined
    ? `has a fast clock, which gains ${durationText(step.drift ?? 0)}`
    : `has a slow clock, which stands still while ${elapseText(step)}`;

/** Names the countdowns that reach 0 as clocks advance: `client1.lease runs out`. */
export const expiriesOf = (
  step: Step,
  before: Readonly<Record<string, Json>>,
  arrays: Counterexample["arrays"],
): readonly string[] => {
  if (step.action !== "elapse" && step.action !== "drift") return [];
  const names = changedBy(step).flatMap((one) =>
    valueDifferences(before[one.node] ?? null, one.state, arrays?.[one.node])
      .filter(({ after }) => after === 0)
      .map(({ path }) => `${one.node}.${sanitize(path)}`),
  );
  return names.length === 0 ? [] : [`${listed(names)} ${names.length > 1 ? "run" : "runs"} out`];
};

export const timeIn = (steps: readonly Step[]): number =>
  steps.reduce((sum, { duration = 0 }) => sum + duration, 0);

/** The time at the end of each step, such as `t=3`; null if no time passes in the trace. */
export const timeTexts = (steps: readonly Step[]): readonly string[] | null => {
  let time = 0;
  const texts = steps.map(({ duration = 0 }) => `t=${grouped((time += duration))}`);
  return time === 0 ? null : texts;
};
