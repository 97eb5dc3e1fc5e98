/**
 * Randomised conformance testing, for configurations too large to test exhaustively. The seed
 * determines the runs. A failing run is shrunk until no step can be removed.
 */
import * as fc from "fast-check";
import { Pacer } from "../../base/pacer.ts";
import type { Platform } from "../../base/host/host.ts";
import type { Instance } from "../../model/instance.ts";
import type { Implementation, Simulated } from "./implementation.ts";
import { hasDiverged, type RandomRun, type RandomRunResult } from "./random-run.ts";
import type { ConformResult } from "../../results/conform-report.ts";
import { randomActions } from "./random-actions.ts";
import { randomRounds } from "./random-rounds.ts";

export interface RandomOptions {
  readonly runs: number;
  readonly seed: number;
  readonly steps: number;
  /** The time limit, in seconds. */
  readonly timeout: number;
  readonly onRuns?: (done: number, seconds: number) => void;
}

type ConformOutcome = Pick<
  ConformResult,
  "verdict" | "states" | "pairs" | "nodes" | "stopped" | "difference" | "random"
>;

export const random = (
  instance: Instance,
  implementation: Implementation,
  options: RandomOptions,
  host: Platform,
  signal: AbortSignal | undefined,
): Promise<ConformOutcome> => {
  const run = <T>(randomRun: RandomRun<T>): Promise<ConformOutcome> =>
    new Runs(randomRun, implementation.simulation, options, host, signal).run();
  return instance.inRounds
    ? run(randomRounds(instance, implementation))
    : run(randomActions(instance, implementation));
};

class Runs<T> {
  readonly #randomRun: RandomRun<T>;
  readonly #simulation: Simulated | null;
  readonly #options: RandomOptions;
  readonly #pacer: Pacer;
  readonly #nodes = new Set<string>();
  /** The smallest failing run so far. */
  #best: RandomRunResult<T> | null = null;
  /** An error thrown by the model or the simulator, as opposed to the implementation. */
  #modelError: Error | null = null;
  #pairs = 0;
  #done = 0;

  constructor(
    randomRun: RandomRun<T>,
    simulation: Simulated | null,
    options: RandomOptions,
    host: Platform,
    signal?: AbortSignal,
  ) {
    this.#randomRun = randomRun;
    this.#simulation = simulation;
    this.#options = options;
    this.#pacer = new Pacer(host, {
      timeout: options.timeout,
      signal,
      onPause: (seconds) => options.onRuns?.(this.#done, seconds),
    });
  }

  async run(): Promise<ConformOutcome> {
    const { runs, seed, steps } = this.#options;
    await this.#check({ seed, numRuns: runs, endOnFailure: true }, (played) => this.#count(played));
    // Shrinking by fast-check takes thousands of runs, too many to simulate; `explain` shrinks too.
    if (this.#best !== null && this.#simulation === null)
      await this.#check({ seed, numRuns: 1, examples: [[this.#best.effective]] });
    const { stopped } = this.#pacer;
    const found = stopped === null ? "no-difference-found" : "budget-exceeded";
    return {
      verdict: this.#best === null ? found : "differs",
      states: null,
      pairs: this.#pairs,
      nodes: [...this.#nodes],
      stopped,
      random: { seed, runs, done: this.#done, steps },
      difference: await this.#difference(),
    };
  }

  /** Runs fast-check on generated values or, given `examples`, shrinks those examples. */
  async #check(
    parameters: fc.Parameters<[T]>,
    played: (run: RandomRunResult<T>) => void = () => {},
  ) {
    const property = fc.asyncProperty(
      this.#randomRun.valueOf(this.#options.steps),
      async (value) => {
        // On timeout, stop fast-check: a failure ends generation, and passing ends shrinking.
        if (await this.#pacer.isOver()) return this.#best !== null;
        const run = await this.#play(value);
        if (run === null) return false;
        played(run);
        if (run.cores.found !== null) this.#best = run;
        return run.cores.found === null;
      },
    );
    await fc.check(property, { ...parameters, unbiased: true });
    if (this.#modelError !== null) throw this.#modelError;
  }

  /**
   * Executes a run and saves any exception, which fast-check would otherwise treat as a failing
   * test.
   */
  async #play(value: T): Promise<RandomRunResult<T> | null> {
    const play = (): RandomRunResult<T> => this.#randomRun.play(value);
    try {
      return this.#simulation === null ? play() : await this.#simulation.resolve(play, hasDiverged);
    } catch (error) {
      this.#modelError ??= error instanceof Error ? error : new Error(String(error));
      return null;
    }
  }

  #count({ cores }: RandomRunResult<T>): void {
    this.#done++;
    this.#pairs += cores.pairs;
    for (const one of cores.interrupted) this.#simulation?.counts.add(...one);
    for (const node of cores.nodes) this.#nodes.add(node);
  }

  /** Reports the smallest failing run: shrunk if it reproduces, otherwise as found. */
  async #difference(): Promise<ConformOutcome["difference"]> {
    if (this.#best === null) return null;
    return (await this.#randomRun.explain(this.#best.effective)) ?? this.#best.difference();
  }
}
