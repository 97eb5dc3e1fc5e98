/** `replay`: runs a recorded trace against the current text of its model. */
import type { Model } from "../models/language/protocol.ts";
import { replayTrace } from "./semantics/traces/replay.ts";
import type { Trace } from "./semantics/traces/recorded.ts";
import { CannotHappen } from "./base/errors.ts";
import { storyOf } from "./reports/trace/story.ts";
import { harmless } from "./reports/text/terminal.ts";

export interface Replay {
  /** `cannot-happen`: the model has changed, and does not allow some step any more. */
  readonly outcome: "violates" | "holds" | "cannot-happen";
  readonly property: string;
  /** The number of actions; in rounds, of messages that loyal nodes read. */
  readonly length: number;
  /** The step that cannot happen, and why; null if all can. */
  readonly reason: string | null;
  /** The replayed trace in sentences; the reason, if it cannot happen. */
  readonly story: string;
}

/**
 * Replays a trace until its property is violated, or to its end.
 * @throws UsageError for a trace with names or values that the model does not have.
 */
export const replay = (model: Model, trace: Trace): Replay => {
  try {
    const { show, ...passed } = replayTrace(model, trace);
    const property = harmless(passed.property);
    const words =
      passed.outcome === "violates"
        ? { title: "counterexample", end: `violates ${property}` }
        : { title: "trace", end: `does not violate ${property}` };
    const inRounds = model.vocabulary.synchronous === true;
    return { ...passed, reason: null, story: storyOf(show(), words, inRounds) };
  } catch (error) {
    const { property, counterexample } = trace;
    if (!(error instanceof CannotHappen) || property === null) throw error;
    const { message: reason } = error;
    const length = lengthOf(counterexample.steps);
    return { outcome: "cannot-happen", property, length, reason, story: harmless(reason) };
  }
};

/** The length of the trace as recorded, since a replay that fails has none. */
const lengthOf = (steps: Trace["counterexample"]["steps"]): number =>
  steps.reduce((sum, { action, reads = [] }) => sum + (action === "turn" ? reads.length : 1), 0);
