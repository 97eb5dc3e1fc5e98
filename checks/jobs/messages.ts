/** IPC messages between the main process and its workers. They must be serialisable. */
import type { Searched, SearchOptions } from "../analyses/simulate/guided/searcher.ts";
import type { CheckOutcome } from "../analyses/suite/runner.ts";
import type { Reads } from "../io/modules/reads.ts";
import type { CheckOptions, UnboundedChannel, Progress } from "../results/report.ts";
import type { SimulateOptions, SimulateReport } from "../results/simulate-report.ts";
import type { Job } from "../sim/search/searcher.ts";
import type { Settings } from "../sim/search/settings.ts";
import type { Tally } from "../sim/search/tally.ts";

export interface CheckRequest {
  readonly kind: "check";
  /** The name or the path by which the model can be loaded. */
  readonly model: string;
  readonly options: Omit<CheckOptions, "signal" | "onProgress" | "onPile">;
  /** The number of checks that run in parallel and share the memory. */
  readonly jobs: number;
}

/** One search of a guided simulation. */
export interface SearchRequest {
  readonly kind: "search";
  readonly model: string;
  /** The same in all requests to one worker. */
  readonly options: SearchOptions;
  readonly index: number;
  /** This worker's share of the memory, in bytes. */
  readonly maxMemory: number;
}

/** A whole simulation whose schedules are not guided. */
export interface SimulateRequest {
  readonly kind: "simulate";
  readonly model: string;
  readonly options: Omit<SimulateOptions, "signal" | "onRuns">;
}

export type ModelRequest = CheckRequest | SearchRequest | SimulateRequest;

/** A message to a worker: a request, or an interrupt from the user. */
export type ToWorker = ModelRequest | { readonly kind: "interrupt" };

/** The first message to the worker of a world. All further ones are jobs. */
export interface PrepareRequest {
  readonly kind: "prepare";
  readonly settings: Settings;
}

export interface JobRequest {
  readonly kind: "job";
  readonly job: Job;
}

export type ToWorldWorker = PrepareRequest | JobRequest;

/** Maps the display paths in a result to the source files that they stand for. */
type ShownFiles = readonly (readonly [path: string, file: string])[];

/** A message from a worker that has become idle: it has started, or finished a request. */
export type Reply = {
  /** All that the user's code has read in the worker, if that is recorded. */
  readonly reads?: Reads;
} & (
  | { readonly kind: "ready" }
  | { readonly kind: "searched"; readonly searched: Searched; readonly digest: string }
  | { readonly kind: "simulated"; readonly report: SimulateReport; readonly files: ShownFiles }
  | { readonly kind: "prepared"; readonly fingerprint: string; readonly stamps: string }
  | { readonly kind: "tallied"; readonly tally: Tally; readonly files: ShownFiles }
  | {
      readonly kind: "answer";
      /** Null if the check exceeded this worker's share of the memory. */
      readonly outcome: CheckOutcome | null;
      readonly files: ShownFiles;
    }
);

export type FromWorker =
  | { readonly kind: "progress"; readonly progress: Progress }
  | { readonly kind: "pile"; readonly pile: UnboundedChannel }
  | Reply;
