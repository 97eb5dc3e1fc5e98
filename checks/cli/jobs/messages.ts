/** IPC messages between the main process and its workers. They must be serialisable. */
import type { CheckOptions, UnboundedChannel, Progress } from "../../results/report.ts";
import type { CheckOutcome } from "../../analyses/suite/runner.ts";

export interface CheckRequest {
  readonly kind: "check";
  /** The name or the path by which the model can be loaded. */
  readonly model: string;
  readonly options: Omit<CheckOptions, "signal" | "onProgress" | "onPile">;
  /** The number of checks that run in parallel and share the memory. */
  readonly jobs: number;
}

/** A message to a worker: a check to run, or an interrupt from the user. */
export type ToWorker = CheckRequest | { readonly kind: "interrupt" };

/** A message from a worker that has become idle: it has started, or finished a check. */
export type Reply =
  | { readonly kind: "ready" }
  | {
      readonly kind: "answer";
      /** Null if the check exceeded this worker's share of the memory. */
      readonly outcome: CheckOutcome | null;
      /** Maps the display paths in the report to the source files that they stand for. */
      readonly files: readonly (readonly [path: string, file: string])[];
    };

export type FromWorker =
  | { readonly kind: "progress"; readonly progress: Progress }
  | { readonly kind: "pile"; readonly pile: UnboundedChannel }
  | Reply;
