/** Tells which nodes are down or paused along a trace, whether it is of a model or of a world. */
import { stopsNode } from "./faults.ts";
import type { Step } from "./report.ts";

/** Returns the nodes that are down after a step, given those that were down `before` it. */
export const downBy = (
  { action, node, unsent }: Step,
  before: ReadonlySet<string>,
): ReadonlySet<string> => {
  if (node === null) return before;
  if (isCrashStep({ action, unsent })) return new Set([...before, node]);
  return action === "restart" ? new Set([...before].filter((other) => other !== node)) : before;
};

/** Returns the nodes that are paused after a step. A crash ends a pause. */
export const pausedBy = (step: Step, before: ReadonlySet<string>): ReadonlySet<string> => {
  const { action, node } = step;
  if (action === "pause") return new Set([...before, node!]);
  const ends = action === "resume" || isCrashStep(step);
  return ends ? new Set([...before].filter((other) => other !== node)) : before;
};

/**
 * Whether a step takes its node down: by its action, or by a crash in the middle of another step.
 * Only in that case is `unsent`, the list of sends that the crash prevented, not null.
 */
export const isCrashStep = ({ action, unsent }: Pick<Step, "action" | "unsent">): boolean =>
  stopsNode(action) || unsent !== null;
