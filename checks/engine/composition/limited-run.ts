/** Runs a compositional check within the limits on states, time and memory. */
import type { Host } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import type { CheckReport } from "../../results/report.ts";
import type { Limits } from "../search/limits.ts";
import type { Watching } from "../search/search.ts";
import type { Outcomes } from "./outcomes.ts";

export class LimitedRun {
  stopped: CheckReport["stopped"] = null;
  readonly #outcomes: Outcomes;
  readonly #maxStates: number;
  readonly #pacer: Pacer;

  constructor(
    outcomes: Outcomes,
    { maxStates, maxMemory, timeout }: Omit<Limits, "maxDepth">,
    host: Host,
    { signal, onProgress }: Watching,
  ) {
    this.#outcomes = outcomes;
    this.#maxStates = maxStates;
    const onPause = (seconds: number): void => {
      const { examined } = outcomes;
      const counts = { states: examined, generated: examined, depth: 0, frontier: 0 };
      onProgress?.({ ...counts, seconds, memory: host.memory() });
    };
    this.#pacer = new Pacer(host, { timeout, maxMemory, signal, onPause });
  }

  get seconds(): number {
    return this.#pacer.seconds;
  }

  /** Runs a generator to completion; returns null if a limit or an abort signal stops it. */
  async finish<T>(steps: Generator<undefined, T>): Promise<T | null> {
    for (;;) {
      const step = steps.next();
      if (this.#outcomes.examined > this.#maxStates) this.stopped ??= "states";
      else this.stopped ??= this.#pacer.exhausted();
      if (this.#pacer.shouldYield && (await this.#pacer.isOver()))
        this.stopped ??= this.#pacer.stopped;
      if (this.stopped !== null) return null;
      if (step.done === true) return step.value;
    }
  }
}
