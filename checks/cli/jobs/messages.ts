/** Messages between the processes of a run: data only, since functions do not pass. */
import type { CheckOptions, Pile, Progress } from "../../results/report.ts";
import type { Answer } from "../../analyses/suite/answering.ts";

export interface Question {
  readonly kind: "check";
  /** The name or the path by which the model can be loaded. */
  readonly model: string;
  readonly options: Omit<CheckOptions, "signal" | "onProgress" | "onPile">;
  /** The number of checks that run at once. */
  readonly jobs: number;
}

/** Sent to a worker: a check, or that the user has interrupted it. */
export type ToWorker = Question | { readonly kind: "interrupt" };

/** Sent by a worker when it waits for the next check. */
export type Reply =
  | { readonly kind: "ready" }
  | {
      readonly kind: "answer";
      /** Null if the check needs more than its part of the memory. */
      readonly answer: Answer | null;
      /** Files by the paths that the answer names. */
      readonly files: readonly (readonly [path: string, file: string])[];
    };

export type FromWorker =
  | { readonly kind: "progress"; readonly progress: Progress }
  | { readonly kind: "pile"; readonly pile: Pile }
  | Reply;
