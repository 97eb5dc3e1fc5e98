/**
 * Starts the worker threads of a search once it has run long enough, and releases them afterwards.
 */
import { borrowThread, onTermination } from "../../base/host/host.ts";
import { shared } from "../../base/memory/sharing.ts";
import type { CheckOptions, WorkerUsage } from "../../results/check-options.ts";
import type { Expander } from "../expand/expander.ts";
import { ThreadCoordinator, type ThreadTuning } from "./coordinator.ts";

export class Threading {
  readonly #expander: Expander;
  readonly #tuning: ThreadTuning;
  #threadsToStart = 0;
  #startAfterSeconds = 0;
  #coordinator: ThreadCoordinator | null = null;
  #isActive = false;

  /** @param seconds returns the time since the search began. */
  constructor(expander: Expander, tuning: ThreadTuning, seconds: () => number) {
    this.#expander = expander;
    this.#tuning = tuning;
    expander.supply.beforeChunk = () => {
      if (this.#threadsToStart > 0 && seconds() >= this.#startAfterSeconds) this.#start();
    };
  }

  /** Statistics of the worker threads, for progress reports; null if none has been started. */
  get usage(): WorkerUsage | null {
    return this.#coordinator?.usage ?? null;
  }

  /**
   * Runs `work`, during which worker threads are started on demand to expand states, and releases
   * them at the end. A nested call uses the threads of the outer call.
   */
  async during<T>(
    { workers = 1, workersAfter = 0 }: Pick<CheckOptions, "workers" | "workersAfter">,
    work: () => Promise<T>,
  ): Promise<T> {
    if (this.#isActive) return work();

    const { store, supply, lookahead } = this.#expander;
    this.#threadsToStart = workers - 1;
    this.#startAfterSeconds = workersAfter;
    this.#isActive = true;
    // Moving the store to shared memory copies it, so that is done while it is still small.
    if (this.#threadsToStart > 0) store.share(shared);

    const release = (): void => {
      unregister();
      this.#threadsToStart = 0;
      this.#isActive = false;
      if (supply.workers !== null) this.#coordinator!.close();
    };
    const unregister = onTermination((sparesSearch) => {
      if (!sparesSearch) release();
    });

    try {
      const result = await work();
      lookahead.recall();
      return result;
    } finally {
      release();
    }
  }

  #start(): void {
    // `borrowThread` returns null where no thread can be started, as in a browser.
    const borrowed = Array.from({ length: this.#threadsToStart }, borrowThread);
    const threads = borrowed.filter((thread) => thread !== null);
    this.#coordinator =
      threads.length === 0 ? null : new ThreadCoordinator(this.#expander, threads, this.#tuning);
    this.#threadsToStart = 0;
  }
}
