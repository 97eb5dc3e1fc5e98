/**
 * Runs the searches of a guided simulation in parallel. The main process searches itself, and forks
 * workers if the simulation lasts. Results and their order are the same as in a sequential run.
 */
import { modelDigest } from "../../analyses/check/identity.ts";
import type { Searches, SearchRunner } from "../../analyses/simulate/guided/guided.ts";
import { isOutOfMemory, type Searched } from "../../analyses/simulate/guided/searcher.ts";
import type { Loaded } from "../input/load-model.ts";
import { jobsOf, startWorker, type Worker } from "./start-worker.ts";

/**
 * The CPU seconds of searching after which workers are forked, unless `--jobs` asks for them. Each
 * has to load the model and fill its own memos, which would double the cost of most bugs.
 */
const WORKER_DELAY = 4;
/** No more processes are used than can have this many bytes each. */
const LEAST_SHARE = 2 ** 29;

/** @param requested the number of processes; by default, the number of cores. */
export const searchRunnerFor =
  (requested: number | undefined, loaded: Loaded, signal: AbortSignal): SearchRunner =>
  (searches) => {
    const jobs = Math.min(jobsOf(requested), Math.floor(searches.maxMemory / LEAST_SHARE));
    const delay = requested === undefined ? WORKER_DELAY : 0;
    return new SearchPool(searches, loaded, signal).results(jobs, delay);
  };

const cpuSeconds = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
};

class SearchPool {
  readonly #searches: Searches;
  readonly #loaded: Loaded;
  readonly #signal: AbortSignal;
  /** The running workers, each with the index of its search; -1 while it starts. */
  readonly #workers = new Map<Worker, number>();
  /** The complete results that are not yielded yet, by index. */
  readonly #results = new Map<number, Searched | { readonly error: unknown }>();
  /** The index of the result to be yielded next. */
  #awaited = 0;
  /** Searches from this index on are not needed, since an earlier one ends the simulation. */
  #end: number;
  /** The memory limit of each process, in bytes. */
  #share: number;
  /** The search of the main process. */
  #own = { index: -1, controller: new AbortController() };

  constructor(searches: Searches, loaded: Loaded, signal: AbortSignal) {
    this.#searches = searches;
    this.#loaded = loaded;
    this.#signal = signal;
    this.#end = searches.count;
    this.#share = searches.maxMemory;
  }

  async *results(jobs: number, delay: number): AsyncGenerator<Searched, void> {
    const forkAt = cpuSeconds() + delay;
    const forking = setInterval(() => {
      if (cpuSeconds() < forkAt) return;
      clearInterval(forking);
      this.#fork(Math.min(jobs, this.#end - this.#awaited));
    }, 20);
    try {
      while (this.#awaited < this.#end) {
        const stop = this.#results.has(this.#awaited) ? null : await this.#searchHere();
        if (stop !== null) return yield* [stop, ...this.#complete()];
        yield* this.#next();
      }
    } finally {
      clearInterval(forking);
      this.#endWorkers();
    }
  }

  /** Takes the awaited result, if it is complete. @throws the error that its search threw. */
  #next(): readonly Searched[] {
    const result = this.#results.get(this.#awaited);
    if (result === undefined) return [];
    if ("error" in result) throw result.error;
    this.#results.delete(this.#awaited++);
    return [result];
  }

  #complete(): readonly Searched[] {
    const inOrder = [...this.#results].toSorted(([a], [b]) => a - b);
    return inOrder.flatMap(([, result]) => ("error" in result ? [] : [result]));
  }

  /** The first search that is needed, and neither complete nor running; -1 if there is none. */
  #free(): number {
    const running = new Set([this.#own.index, ...this.#workers.values()]);
    for (let index = this.#awaited; index < this.#end; index++)
      if (!running.has(index) && !this.#results.has(index)) return index;
    return -1;
  }

  /**
   * Runs a search in this process. If none is free, it races a worker for the awaited one, and so
   * still notices a timeout, an interrupt or a worker that hangs.
   * @returns the partial result if the whole simulation must stop; otherwise null.
   */
  async #searchHere(): Promise<Searched | null> {
    const [index, controller] = [Math.max(this.#free(), this.#awaited), new AbortController()];
    const [signal, maxMemory] = [AbortSignal.any([this.#signal, controller.signal]), this.#share];
    this.#own = { index, controller };
    try {
      const searched = await this.#searches.run(index, { signal, maxMemory });
      if (searched.stopped === null) this.#receive(index, searched);
      else if (isOutOfMemory(searched) && maxMemory < this.#searches.maxMemory) this.#endWorkers();
      else if (!controller.signal.aborted) return searched;
    } catch (error) {
      this.#receive(index, { error });
    }
    this.#own = { index: -1, controller };
    return null;
  }

  #receive(index: number, result: Searched | { readonly error: unknown }): void {
    if (index < this.#awaited) return;
    this.#results.set(index, result);
    if ("error" in result || result.found !== null) this.#end = Math.min(this.#end, index + 1);
    if (this.#own.index === index || this.#own.index >= this.#end) this.#own.controller.abort();
  }

  #fork(jobs: number): void {
    if (jobs > 1) this.#share = this.#searches.maxMemory / jobs;
    const { module, model } = this.#loaded;
    for (let job = 1; job < jobs; job++) void this.#keepBusy(module ?? model.name);
  }

  /** The main process repeats the search of a worker that fails, and reports any error itself. */
  async #keepBusy(model: string): Promise<void> {
    const worker = startWorker(model);
    const { options } = this.#searches;
    this.#workers.set(worker, -1);
    const isReady = (await worker.started).kind === "ready";
    const expected = modelDigest(this.#loaded.model);
    for (let index = this.#free(); index >= 0; index = this.#free()) {
      if (!isReady || !this.#workers.has(worker)) break;
      this.#workers.set(worker, index);
      const request = { kind: "search", model, options, index, maxMemory: this.#share } as const;
      const reply = await worker.run(request, {});
      // The digest differs if the model's file changed before the worker loaded it.
      if (reply.kind !== "searched" || reply.digest !== expected) break;
      if (isOutOfMemory(reply.searched)) return this.#endWorkers();
      this.#receive(index, reply.searched);
    }
    this.#workers.delete(worker);
    worker.end();
  }

  /** Leaves all searches and all memory to the main process. */
  #endWorkers(): void {
    for (const worker of this.#workers.keys()) worker.end();
    this.#workers.clear();
    this.#share = this.#searches.maxMemory;
  }
}
