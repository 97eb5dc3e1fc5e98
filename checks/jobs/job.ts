/**
 * The job runner's interfaces. A command splits its work into a `JobBatch` of one `JobKind`, and
 * an `Executor` runs them: in this process, in forked processes, or through a queue.
 */
import { relative } from "node:path";
import type { SearchOptions } from "../analyses/simulate/guided/searcher.ts";
import { withSlashes } from "../base/host/paths.ts";
import type { Cancellation } from "../base/pacer.ts";
import type { Reads } from "../io/modules/reads.ts";
import type { CheckOptions, Progress } from "../results/check-options.ts";
import type { UnboundedChannel } from "../results/report.ts";
import type { MigratorRecordings } from "../sim/app/migrations.ts";
import type { Job as SearchPart } from "../sim/search/searcher.ts";
import type { Settings } from "../sim/search/settings.ts";

/**
 * A job as plain data, with all that another process needs to run it. Queues store jobs, so a
 * change of this type needs a new `QUEUE_FORMAT`.
 */
export type PortableJob = {
  /** The name of a catalogue model, or the path of a module. */
  readonly model: string;
  /**
   * Identifies the model or simulated world as the job's creator loaded it. A worker that computes
   * a different digest refuses the job.
   */
  readonly digest: string;
  /**
   * Digests of the files and environment variables that the user's module read when it was loaded
   * by the process that created the job.
   */
  readonly reads?: Reads;
} & (
  | {
      readonly kind: "check";
      readonly options: Omit<CheckOptions, "signal" | keyof JobListener>;
    }
  | {
      readonly kind: "search";
      /**
       * The options of the search. They must be equal in all jobs that one process runs, because
       * the process sets up the search once and reuses it.
       */
      readonly options: SearchOptions;
      readonly index: number;
      /** The memory limit in MiB. With null, a worker uses its share of its machine's memory. */
      readonly maxMemory: number | null;
    }
  | {
      readonly kind: "world";
      readonly exported: string;
      readonly settings: Settings;
      /** What the migrators of the world's applications have done; absent if there are none. */
      readonly migrators?: MigratorRecordings;
      /** The command of the Go program that the search has built. Absent in a queue. */
      readonly program?: readonly string[] | undefined;
      /**
       * Consecutive parts of the simulator's search, each a set of runs. The job stops after the
       * first part that finds a violation or a problem, or reaches a limit.
       */
      readonly jobs: readonly SearchPart[];
      /**
       * File-system timestamps of the sources, with which a worker detects an edit. Absent in a
       * queue, since they cannot be compared across machines.
       */
      readonly stamps?: string;
    }
);

export type JobOf<Kind extends PortableJob["kind"]> = Extract<PortableJob, { kind: Kind }>;

/** Returns a module's portable name: its path from the working directory, with forward slashes. */
export const nameOfModule = (path: string): string => withSlashes(relative("", path));

/** The share of a machine's cores and memory that a job may use. */
export interface MachineShare {
  /** The number of processes that share the cores and the memory. */
  readonly processes: number;
  /** The memory limit of this process in bytes: the batch's limit divided among the processes. */
  readonly maxMemory?: number | undefined;
}

export type JobListener = Pick<CheckOptions, "onProgress" | "onPile">;

/** Runs a job. Resolves to null if it exceeds its share of the memory, and so must run alone. */
export type RunJob<Job, Value> = (
  job: Job,
  context: MachineShare & JobListener & { readonly signal: AbortSignal },
) => Promise<Value | null>;

/** Describes one type of job, such as a check: how a worker runs it, and what its result means. */
export interface JobKind<Job extends PortableJob, Value> {
  /**
   * Whether two processes may run the same job. True for jobs that are short parts of one search; a
   * limit that stops one such job stops them all. False for independent jobs, such as whole checks.
   * After an interrupt, the independent jobs that are running still report their results, and no
   * new job starts.
   */
  readonly isRepeatable: boolean;
  /**
   * Loads a job's module in a worker, and returns the function that runs jobs on it. Returns null
   * if the loaded model or world does not match the job's digest.
   */
  readonly load: (job: Job) => Promise<RunJob<Job, Value> | null>;
  /**
   * Classifies a job's result. `complete`: the batch continues. `final`: no later job is needed, as
   * after a violation. `partial`: a limit or an interrupt has stopped the job, and so the batch.
   */
  readonly statusOf: (value: Value) => "complete" | "final" | "partial";
  /**
   * Whether a queue may reuse this result for a later command. False if it depends on timing or on
   * the machine, as a timeout does.
   */
  readonly isLasting: (value: Value) => boolean;
}

/** A list of independent jobs. A job's result depends only on its index, not on where it runs. */
export interface JobBatch<Value> {
  readonly kind: JobKind<never, Value>;
  /** The model name or module path that all jobs share; null if they span the model catalogue. */
  readonly subject: string | null;
  readonly count: number;
  readonly jobAt: (index: number) => PortableJob;
  /** Runs the job with a given index in this process, which has already loaded the job's module. */
  readonly runHere: RunJob<number, Value>;
  /** Builds a placeholder result for a job that was cancelled or lost. It must not be a pass. */
  readonly unfinished: (index: number, stopped: Cancellation) => Promise<Value>;
  /**
   * Returns a job's name for the user, to warn that the job has produced no result.
   * @param unfinished the placeholder that stands in for the missing result.
   */
  readonly nameOf: (index: number, unfinished: Value) => string;
  readonly signal: AbortSignal;
  /** Returns why the batch was cancelled (a timeout or an interrupt), or null if it was not. */
  readonly stopped: () => Cancellation | null;
  /** The memory limit of all forked processes and this one together, in bytes. */
  readonly maxMemory?: number;
  /** Whether the batch has lasted long enough to fork workers. Default: after a second. */
  readonly isForkDue?: () => boolean;
  readonly onProgress?: (index: number, progress: Progress) => void;
  readonly onPile?: (index: number, pile: UnboundedChannel) => void;
  /**
   * Called if a queue reuses the results of an earlier command, and cannot verify that the model's
   * inputs are unchanged. The text completes "assuming that".
   */
  readonly onAssumption?: (text: string) => void;
}

/**
 * Runs a batch of jobs, and yields their results in index order, as a sequential run would. It
 * stops after a result whose `statusOf` is `final` or `partial`. After a partial result, it may
 * still yield the results of later jobs that had already finished.
 */
export type Executor = <Value>(batch: JobBatch<Value>) => AsyncGenerator<Value, void>;

/** Runs a job in this process with all cores and memory, so that it always gives a result. */
export const runAlone = async <Value>(batch: JobBatch<Value>, index: number): Promise<Value> =>
  (await batch.runHere(index, { processes: 1, signal: batch.signal }))!;
