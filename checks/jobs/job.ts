/**
 * The job runner's interfaces. A command splits its work into a `JobBatch` of one `JobKind`, and
 * an `Executor` runs them: in this process, in forked processes, or through a queue.
 */
import { relative } from "node:path";
import type { SearchOptions } from "../analyses/simulate/guided/searcher.ts";
import { withSlashes } from "../base/host/paths.ts";
import type { Cancellation } from "../base/pacer.ts";
import type { Reads } from "../io/modules/reads.ts";
import type { CheckOptions, Progress, UnboundedChannel } from "../results/report.ts";
import type { SimulateOptions } from "../results/simulate-report.ts";
import type { Job as SearchPart } from "../sim/search/searcher.ts";
import type { Settings } from "../sim/search/settings.ts";

/** All that another process needs to run a job. Queues store it: see `QUEUE_FORMAT`. */
export type PortableJob = {
  /** The name of a catalogue model, or the path of a module. */
  readonly model: string;
  /** The digest of the loaded model, or the fingerprint of the world, where the job was made. */
  readonly digest: string;
  /** What the module has read there. */
  readonly reads?: Reads;
} & (
  | {
      readonly kind: "check";
      readonly options: Omit<CheckOptions, "signal" | keyof JobListener>;
    }
  | { readonly kind: "simulate"; readonly options: Omit<SimulateOptions, "signal" | "onRuns"> }
  | {
      readonly kind: "search";
      /** The same in all jobs that one process runs. */
      readonly options: SearchOptions;
      readonly index: number;
      /** In MiB; null for a share of what the machine has. */
      readonly maxMemory: number | null;
    }
  | {
      readonly kind: "world";
      readonly exported: string;
      readonly settings: Settings;
      /** Consecutive parts of the search. The result has their tallies, up to the first finding. */
      readonly jobs: readonly SearchPart[];
      /** The stamps of the source files, which only processes of one machine can compare. */
      readonly stamps?: string;
    }
);

export type JobOf<Kind extends PortableJob["kind"]> = Extract<PortableJob, { kind: Kind }>;

/** The name of a module in a job, which is the same on all operating systems. */
export const nameOfModule = (path: string): string => withSlashes(relative("", path));

/** The part of its machine that a job may use. */
export interface Share {
  /** The number of processes that share the cores and the memory. */
  readonly processes: number;
  /** This process's part of the batch's `maxMemory`. */
  readonly maxMemory?: number | undefined;
}

export type JobListener = Pick<CheckOptions, "onProgress" | "onPile">;

/** Runs a job. Resolves to null if it exceeds its share of the memory, and so must run alone. */
export type RunJob<Job, Value> = (
  job: Job,
  context: Share & JobListener & { readonly signal: AbortSignal },
) => Promise<Value | null>;

export interface JobKind<Job extends PortableJob, Value> {
  /**
   * Whether the jobs are short parts of one search: each may run twice at once, and a limit that
   * stops one stops the batch. Otherwise each runs once, and an interrupt starts no further one.
   */
  readonly isRepeatable: boolean;
  /** Loads a job's module in a worker; null if that gives another model or world than the job's. */
  readonly load: (job: Job) => Promise<RunJob<Job, Value> | null>;
  /** `final`: no later job is needed. `partial`: a limit or an interrupt has stopped the batch. */
  readonly statusOf: (value: Value) => "complete" | "final" | "partial";
  /** False if the value may depend on the moment or the machine, as after a timeout. */
  readonly isLasting: (value: Value) => boolean;
}

/** Numbered jobs, whose values depend on their index alone. */
export interface JobBatch<Value> {
  readonly kind: JobKind<never, Value>;
  /** The `model` of all jobs; null if they are of the whole catalogue. */
  readonly subject: string | null;
  readonly count: number;
  readonly jobAt: (index: number) => PortableJob;
  /** Runs the job of an index in this process, where its module is loaded already. */
  readonly runHere: RunJob<number, Value>;
  /** The value of a job without a result. It must not count as a pass. */
  readonly unfinished: (index: number, stopped: Cancellation) => Promise<Value>;
  readonly nameOf: (index: number, unfinished: Value) => string;
  readonly signal: AbortSignal;
  /** Why the values are no longer awaited; null while they are. */
  readonly stopped: () => Cancellation | null;
  /** The memory limit of all forked processes and this one together, in bytes. */
  readonly maxMemory?: number;
  /** Whether the batch has lasted long enough to fork workers. Default: after a second. */
  readonly isForkDue?: () => boolean;
  readonly onProgress?: (index: number, progress: Progress) => void;
  readonly onPile?: (index: number, pile: UnboundedChannel) => void;
  /** Called if values that a queue has kept from an earlier command rest on an assumption. */
  readonly onAssumption?: (text: string) => void;
}

/**
 * Yields the values of a batch by ascending index, up to a final or a partial one, as a sequential
 * run would. After a partial one, it may add those of later jobs that were complete by then.
 */
export type Executor = <Value>(batch: JobBatch<Value>) => AsyncGenerator<Value, void>;

/** Runs a job in this process with the whole machine, so that it cannot exceed its share. */
export const runAlone = async <Value>(batch: JobBatch<Value>, index: number): Promise<Value> =>
  (await batch.runHere(index, { processes: 1, signal: batch.signal }))!;
