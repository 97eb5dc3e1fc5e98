/** Decides when a search starts and releases its worker threads. */
import { onTermination } from "../../base/host/host.ts";
import type { CheckOptions, WorkerUsage } from "../../results/report.ts";
import { Coordinator, tuning, type SearchParts } from "./coordinator.ts";

/**
 * Whether workers can expand any state. Synchronous rounds have no memo of sends; lists of forgeries
 * and urgent steps are looked up by code that reads the model.
 */
const isDivisible = ({ tables, observers }: SearchParts): boolean =>
  !tables.instance.inRounds &&
  !tables.lists.hasForgeryLists &&
  tables.urgent === null &&
  observers.every((one) => !one.stepping || one.shareSteps !== undefined);

export class Threading {
  readonly #parts: SearchParts;
  /** The number of threads that are yet to be started, and after how many seconds. */
  #wanted = 0;
  #after = 0;
  #coordinator: Coordinator | null = null;

  constructor(parts: SearchParts) {
    this.#parts = parts;
  }

  /** Null unless worker threads have been started. */
  get usage(): WorkerUsage | null {
    return this.#coordinator?.usage ?? null;
  }

  /** Runs a part of the search, in which `startIfDue` may start threads, and releases them. */
  async during(
    { workers = 1, workersAfter = 0 }: Pick<CheckOptions, "workers" | "workersAfter">,
    search: () => Promise<void>,
  ): Promise<void> {
    const { expander } = this.#parts;
    this.#wanted = isDivisible(this.#parts) ? workers - 1 : 0;
    this.#after = workersAfter;
    // The largest arrays move to shared memory while they are small.
    if (this.#wanted > 0) expander.store.share();
    const release = (): void => {
      forget();
      if (expander.lookahead !== null) this.#coordinator!.close();
    };
    const forget = onTermination(release);
    try {
      await search();
      expander.lookahead?.recall();
    } finally {
      release();
    }
  }

  /** Call it between the expansions of two states. */
  startIfDue(seconds: number): void {
    const { size } = this.#parts.expander.store;
    if (this.#wanted < 1 || seconds < this.#after || size >> tuning.chunkBits === 0) return;
    this.#coordinator = Coordinator.start(this.#parts, this.#wanted);
    this.#wanted = 0;
  }
}
