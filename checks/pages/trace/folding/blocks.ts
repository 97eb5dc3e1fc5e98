/** How the steps of a trace are distributed over the rows of its sequence diagram. */
import type { TraceView } from "../../../reports/trace/page-data.ts";
import type { StateNote } from "../diagram/notes.ts";

/** The steps that share a row. */
export interface Block {
  /** Step numbers in ascending order, counted from 1. */
  readonly steps: readonly number[];
  /** What a folded row says in place of labels. Null for one step that is drawn with its labels. */
  readonly summary: Summary | null;
}

export interface Summary {
  /** Empty for a turn of a synchronous round in which nothing happens. */
  readonly text: string;
  readonly notes: readonly Note[];
  /** Whether the row stands for several rows for which there is no room. */
  readonly isStretch: boolean;
}

export interface Note {
  readonly kind: StateNote["kind"] | "lie";
  readonly text: string;
}

export const unfoldedBlock = (step: number): Block => ({ steps: [step], summary: null });

export const unfoldedBlocks = ({ steps }: TraceView): readonly Block[] =>
  steps.map((_, index) => unfoldedBlock(index + 1));

/** Whether a round or the cycle of a lasso begins with a step. No row extends across such a start. */
export const beginsSection = ({ trace: { steps, loop } }: TraceView, number: number): boolean =>
  number - 1 === loop || steps[number - 1]?.round !== steps[number - 2]?.round;

/** Prints step numbers, such as `1–6, 9`. */
export const stepRangesText = (steps: readonly number[]): string => {
  const firsts = steps.filter((step, index) => steps[index - 1] !== step - 1);
  const lasts = steps.filter((step, index) => steps[index + 1] !== step + 1);
  return firsts
    .map((first, index) => (first === lasts[index] ? first : `${first}–${lasts[index]}`))
    .join(", ");
};
