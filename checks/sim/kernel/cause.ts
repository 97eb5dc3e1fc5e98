/**
 * A *cause* is a value that one step passes on to the steps that follow from it without a wait: its
 * immediates, its I/O, and its timers of up to 1 ms. A consensus test uses it to tell which message a
 * node is answering.
 */
import type { LoopTask } from "./event-loop.ts";

export interface StepCause {
  readonly value: unknown;
  /** How many steps have passed it on. */
  readonly steps: number;
}

/** A polling loop would otherwise carry one cause for ever. */
const MAX_STEPS = 16;

/** The cause of a task that a step with the given cause schedules. */
export const inheritedCause = (
  cause: StepCause | null,
  task: LoopTask,
  delay: number,
): StepCause | null =>
  cause === null || cause.steps === MAX_STEPS || (task.kind === "timer" && delay > 1)
    ? null
    : { value: cause.value, steps: cause.steps + 1 };
