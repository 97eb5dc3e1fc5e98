/**
 * A process pool for checks. The main process runs checks itself, and forks workers if the run
 * lasts. Results and their order are the same as in a sequential run.
 */
import type { Model } from "../../models/language/protocol.ts";
import { modelDigest } from "../analyses/check/identity.ts";
import { nameOf } from "../analyses/suite/model-checks.ts";
import {
  runWithMemoryShare,
  runSuiteCheck,
  interruptedOutcome,
  runSequentially,
  type CheckOutcome,
  type CheckRunner,
  type SuiteCheck,
} from "../analyses/suite/runner.ts";
import { host } from "../base/host/host.ts";
import { shownFiles } from "../base/host/paths.ts";
import type { Loaded } from "../io/loaders/load-model.ts";
import { adoptReads } from "../io/modules/reads.ts";
import { printError } from "../io/process/print-error.ts";
import { print } from "../model/schema/print.ts";
import { progressLine } from "../reports/render/progress.ts";
import type { Progress } from "../results/report.ts";
import type { Reply } from "./messages.ts";
import { jobsOf, startWorker, type Worker } from "./start-worker.ts";
import { coresForEach, withThreads } from "./workers.ts";

/**
 * The delay before forking workers. They take most of a second to start, so short runs skip them.
 */
const WORKER_DELAY_MS = 1_000;

/** How many checks run in parallel, and on how many threads each. By default they fill the cores. */
export interface CoreFlags {
  readonly jobs?: number;
  readonly workers?: number;
}

/** Returns a check runner for these models: a process pool, or sequential if there is one job. */
export const runnerFor = (
  { jobs: requested, workers }: CoreFlags,
  subjects: readonly Loaded[],
): CheckRunner => {
  const jobs = jobsOf(requested ?? coresForEach(workers ?? 1));
  const names = new Map(subjects.map(({ model, module }) => [model, module ?? model.name]));
  return (given, signal) => {
    const checks = given.map(({ model, options }) => ({
      model,
      options: { ...options, ...(workers && { workers }) },
    }));
    const parallel = Math.min(jobs, checks.length);
    return parallel < 2
      ? runSequentially(
          checks.map((check) => oneOf(1, check)),
          signal,
        )
      : new Pool(checks, { jobs: parallel, names, signal }).outcomes();
  };
};

const oneOf = (searches: number, { model, options }: SuiteCheck): SuiteCheck => ({
  model,
  options: withThreads(options, searches),
});

interface PoolOptions {
  /** The number of parallel checks; at least 2. */
  readonly jobs: number;
  /** The name or path by which a worker loads each model. */
  readonly names: ReadonlyMap<Model, string>;
  readonly signal: AbortSignal | undefined;
}

/**
 * A deferred result of one check; resolves to null if an interrupt came before the check started.
 */
class Slot {
  resolve!: (outcome: CheckOutcome | null) => void;
  reject!: (error: unknown) => void;
  readonly outcome = new Promise<CheckOutcome | null>((resolve, reject) => {
    this.resolve = resolve;
    this.reject = reject;
  });

  constructor() {
    // The promise may reject before it is awaited; avoid an unhandled rejection.
    this.outcome.catch(() => undefined);
  }
}

class Pool {
  readonly #checks: readonly SuiteCheck[];
  readonly #conditions: PoolOptions;
  readonly #slots: readonly Slot[];
  /** Aborted once the caller has stopped reading check results from the process pool. */
  readonly #closed = new AbortController();
  readonly #signal: AbortSignal;
  readonly #workers = new Set<Worker>();
  /** One promise per running worker, resolved when that worker has no more checks to run. */
  readonly #working: Promise<void>[] = [];
  /** The index of the next check to start. */
  #next = 0;
  /** The index of the check whose result is to be yielded next. */
  #awaited = 0;
  /** Checks that a worker failed to complete, to be rerun in the main process. */
  readonly #retries: number[] = [];
  /** Checks that exceeded their share of the memory, to be rerun alone at the end. */
  readonly #oversized: number[] = [];

  constructor(checks: readonly SuiteCheck[], conditions: PoolOptions) {
    this.#checks = checks;
    this.#conditions = conditions;
    this.#slots = checks.map(() => new Slot());
    const { signal } = conditions;
    this.#signal = AbortSignal.any([this.#closed.signal, ...(signal ? [signal] : [])]);
  }

  async *outcomes(): AsyncGenerator<CheckOutcome, void> {
    const joining = setTimeout(() => this.#startWorkers(), WORKER_DELAY_MS);
    this.#signal.addEventListener("abort", () => {
      for (const worker of this.#workers) worker.interrupt();
    });
    const work = this.#work();
    try {
      for (const { outcome } of this.#slots) {
        const found = await outcome;
        if (found === null) return;
        yield found;
        this.#awaited++;
      }
    } finally {
      clearTimeout(joining);
      this.#closed.abort();
      this.#endWorkers();
      await work;
    }
  }

  async #work(): Promise<void> {
    const { jobs } = this.#conditions;
    for (let at = this.#take(); at !== null; at = this.#take()) {
      await this.#runHere(at, () =>
        runWithMemoryShare(oneOf(jobs, this.#watched(at)), jobs, this.#signal),
      );
      // Small checks never yield to the event loop; yield here so that idle workers get work.
      await host.pause();
    }
    await Promise.all(this.#working);
    this.#endWorkers();
    const left = this.#closed.signal.aborted ? [] : [...this.#retries, ...this.#oversized];
    for (const at of left)
      await this.#runHere(at, () => runSuiteCheck(oneOf(1, this.#watched(at)), this.#signal));
    for (const { resolve } of this.#slots) resolve(null);
  }

  /** The index of the next check for the main process; null if none is left. */
  #take(): number | null {
    return this.#retries.shift() ?? this.#begin();
  }

  #begin(): number | null {
    return this.#signal.aborted || this.#next >= this.#checks.length ? null : this.#next++;
  }

  async #runHere(at: number, request: () => Promise<CheckOutcome | null>): Promise<void> {
    const { resolve, reject } = this.#slots[at]!;
    try {
      const outcome = await request();
      if (outcome === null) this.#oversized.push(at);
      else resolve(outcome);
    } catch (error) {
      reject(error);
      // Start no more checks: this error ends the run once the earlier results are yielded.
      this.#next = this.#checks.length;
    }
  }

  /**
   * Wraps one of several parallel checks so that it shows progress only while its result is the
   * next one to be reported.
   */
  #watched(at: number) {
    const { model, options } = this.#checks[at]!;
    const onProgress = (progress: Progress): void => {
      if (at === this.#awaited) options.onProgress?.(progress);
    };
    return { model, options: { ...options, onProgress } };
  }

  #startWorkers(): void {
    const left = this.#checks.slice(this.#next, this.#next + this.#conditions.jobs - 1);
    for (const { model } of left) {
      const worker = startWorker("worker", this.#conditions.names.get(model)!);
      this.#workers.add(worker);
      void worker.started.then(({ kind }) => {
        if (kind === "ready") this.#working.push(this.#keepBusy(worker));
      });
    }
  }

  #endWorkers(): void {
    for (const worker of this.#workers) worker.end();
    this.#workers.clear();
  }

  async #keepBusy(worker: Worker): Promise<void> {
    for (let at = this.#begin(); at !== null; at = this.#begin()) {
      const { model, options } = this.#watched(at);
      const { onProgress, onPile, ...data } = options;
      const { jobs, names } = this.#conditions;
      const request = { kind: "check", model: names.get(model)!, options: data, jobs } as const;
      const reply = await worker.run(request, { onProgress, ...(onPile && { onPile }) });
      if (reply.kind === "answer") this.#receive(at, reply);
      else if (reply.kind === "ended") return this.#handleExit(at, reply.signal);
    }
    worker.end();
  }

  #receive(at: number, { outcome, files, reads }: Extract<Reply, { kind: "answer" }>): void {
    adoptReads(reads);
    for (const [path, file] of files) shownFiles.set(path, file);
    if (outcome === null) this.#oversized.push(at);
    // If the model's file changed before the worker loaded it, rerun the check in this process.
    else if (outcome.report.digest !== modelDigest(this.#checks[at]!.model)) this.#retries.push(at);
    else this.#slots[at]!.resolve(outcome);
  }

  /**
   * Handles a check whose worker process died: the main process retries it, unless a signal killed
   * the worker.
   */
  async #handleExit(at: number, signal: string | null): Promise<void> {
    if (this.#closed.signal.aborted) return;
    if (signal === null) return void this.#retries.push(at);
    const check = this.#checks[at]!;
    const outcome = await interruptedOutcome(check);
    progressLine("").clear();
    printError(
      `${nameOfCheck(check, outcome)}: no result: its worker process was killed by ${signal}; ` +
        "--jobs 1 needs less memory",
    );
    this.#slots[at]!.resolve(outcome);
  }
}

/** Names a check in a message, with the parameters that tell the cells of a grid apart. */
export const nameOfCheck = ({ options }: SuiteCheck, { report }: CheckOutcome): string => {
  const values = Object.entries(options.parameters ?? {});
  return [nameOf(report), ...values.map(([name, value]) => `${name} ${print(value)}`)].join(", ");
};
