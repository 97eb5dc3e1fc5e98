/** The trace that `validate` reports: the few steps of a long run that matter to its verdict. */
import type { Counterexample, Json, Step } from "./trace.ts";

/** Other steps may lie between two of an excerpt, so it cannot be replayed. */
export interface LogExcerpt extends Omit<Counterexample, "steps"> {
  readonly steps: readonly ExcerptStep[];
}

/** The action `turn` stands for a start of the node, or for a step that only compares its state. */
export interface ExcerptStep extends Step {
  /** Null if the step is not logged. */
  readonly at: { readonly file: string; readonly line: number } | null;
  /** `rejected`: the log has the step, but the model cannot take it as logged. */
  readonly status: "taken" | "undone" | "rejected";
  /** The state of the node before the step. */
  readonly before: Json;
  /** The number of the step that sent the received message; null if it is not in the excerpt. */
  readonly cause: number | null;
}

export const isExcerptStep = (step: Step): step is ExcerptStep => "status" in step;
