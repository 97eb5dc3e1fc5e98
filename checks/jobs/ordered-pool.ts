/**
 * Runs the numbered tasks of a simulation in parallel. The main process works too, and forks workers
 * if the simulation lasts. Results and their order are the same as in a sequential run.
 */
import type { Worker } from "./start-worker.ts";

/**
 * `final`: no later task is needed. `partial`: a limit or an abort cut the task short.
 * `out-of-memory`: the task exceeded its process's share of the memory.
 */
export type TaskStatus = "complete" | "final" | "partial" | "out-of-memory";

/** Tasks whose results depend on their index alone. `processes` is how many share the machine. */
export interface Tasks<Result> {
  readonly count: number;
  readonly runHere: (index: number, processes: number, signal: AbortSignal) => Promise<Result>;
  /** Forks a worker. `isReady` resolves to false if it cannot be used. */
  readonly fork: () => { readonly worker: Worker; readonly isReady: Promise<boolean> };
  /** Resolves to null if the worker failed, or its result cannot be trusted. */
  readonly runIn: (worker: Worker, index: number, processes: number) => Promise<Result | null>;
  readonly statusOf: (result: Result) => TaskStatus;
}

type Outcome<Result> = { readonly result: Result } | { readonly error: unknown };

/** How many tasks per process the main process may be ahead of the awaited one. */
const MAX_LEAD = 16;

export class OrderedPool<Result> {
  readonly #tasks: Tasks<Result>;
  /** The running workers, each with the index of its task; -1 while it starts. */
  readonly #workers = new Map<Worker, number>();
  /** The complete results that are not yielded yet, by index. */
  readonly #outcomes = new Map<number, Outcome<Result>>();
  /** The index of the result to be yielded next. */
  #awaited = 0;
  /** Tasks from this index on are not needed, since an earlier one ends the simulation. */
  #end: number;
  #processes = 1;
  /** The task of the main process. */
  #own = { index: -1, controller: new AbortController() };

  constructor(tasks: Tasks<Result>) {
    this.#tasks = tasks;
    this.#end = tasks.count;
  }

  /**
   * Yields results by ascending index, up to a final or a partial one. After a partial one, it adds
   * those of later tasks that were complete by then.
   * @param isDue whether the simulation has lasted long enough to fork workers.
   */
  async *results(processes: number, isDue: () => boolean): AsyncGenerator<Result, void> {
    const forking = setInterval(() => {
      if (!isDue()) return;
      clearInterval(forking);
      this.#processes = Math.max(1, Math.min(processes, this.#end - this.#awaited));
      for (let forked = 1; forked < this.#processes; forked++) void this.#keepBusy();
    }, 20);
    try {
      while (this.#awaited < this.#end) {
        const partial = this.#outcomes.has(this.#awaited) ? null : await this.#runHere();
        if (partial !== null) return yield* [partial, ...this.#complete()];
        yield* this.#next();
      }
    } finally {
      clearInterval(forking);
      this.#endWorkers();
    }
  }

  /** Takes the awaited result, if it is complete. @throws the error that its task threw. */
  #next(): readonly Result[] {
    const outcome = this.#outcomes.get(this.#awaited);
    if (outcome === undefined) return [];
    if ("error" in outcome) throw outcome.error;
    this.#outcomes.delete(this.#awaited++);
    return [outcome.result];
  }

  #complete(): readonly Result[] {
    const inOrder = [...this.#outcomes].toSorted(([a], [b]) => a - b);
    return inOrder.flatMap(([, outcome]) => ("error" in outcome ? [] : [outcome.result]));
  }

  /** The first task before `end` that is neither complete nor running; -1 if there is none. */
  #free(end: number = this.#end): number {
    const running = new Set([this.#own.index, ...this.#workers.values()]);
    for (let index = this.#awaited; index < end; index++)
      if (!running.has(index) && !this.#outcomes.has(index)) return index;
    return -1;
  }

  /**
   * Runs a task in this process. If none is free nearby, it races a worker for the awaited one, and
   * so still notices a timeout, an interrupt or a worker that hangs.
   * @returns the partial result if the whole simulation must stop; otherwise null.
   */
  async #runHere(): Promise<Result | null> {
    const [processes, controller] = [this.#processes, new AbortController()];
    const near = Math.min(this.#end, this.#awaited + MAX_LEAD * processes);
    const index = Math.max(this.#free(near), this.#awaited);
    this.#own = { index, controller };
    try {
      const result = await this.#tasks.runHere(index, processes, controller.signal);
      const status = this.#tasks.statusOf(result);
      if (status === "complete" || status === "final") this.#receive(index, { result });
      else if (status === "out-of-memory" && processes > 1) this.#endWorkers();
      else if (!controller.signal.aborted) return result;
    } catch (error) {
      this.#receive(index, { error });
    }
    this.#own = { index: -1, controller };
    return null;
  }

  #receive(index: number, outcome: Outcome<Result>): void {
    if (index < this.#awaited) return;
    this.#outcomes.set(index, outcome);
    if ("error" in outcome || this.#tasks.statusOf(outcome.result) === "final")
      this.#end = Math.min(this.#end, index + 1);
    if (this.#own.index === index || this.#own.index >= this.#end) this.#own.controller.abort();
  }

  /** The main process repeats the task of a worker that fails, and reports any error itself. */
  async #keepBusy(): Promise<void> {
    const { worker, isReady } = this.#tasks.fork();
    this.#workers.set(worker, -1);
    const isUsable = await isReady;
    for (let index = this.#free(); index >= 0; index = this.#free()) {
      if (!isUsable || !this.#workers.has(worker)) break;
      this.#workers.set(worker, index);
      const result = await this.#tasks.runIn(worker, index, this.#processes);
      if (result === null) break;
      if (this.#tasks.statusOf(result) === "out-of-memory") return this.#endWorkers();
      this.#receive(index, { result });
    }
    this.#workers.delete(worker);
    worker.end();
  }

  /** Leaves all tasks and all memory to the main process. */
  #endWorkers(): void {
    for (const worker of this.#workers.keys()) worker.end();
    this.#workers.clear();
    this.#processes = 1;
  }
}
