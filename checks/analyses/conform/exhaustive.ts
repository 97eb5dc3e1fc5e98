/**
 * Exhaustive conformance testing of every reachable (local state, event) pair. BFS order makes the
 * path to the first difference a shortest one.
 */
import { replayerOf } from "../../engine/states/path-replayer.ts";
import { tablesOf } from "../../engine/states/tables.ts";
import { Search, type SearchRunOptions } from "../../engine/search/search.ts";
import type { Platform } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import { limitsOf, memoryLimitOf } from "../../engine/search/limits.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckOptions, Counterexample, Progress } from "../../results/report.ts";
import { ActionsWalk, type TestCaseWalk } from "./actions-walk.ts";
import { Comparer } from "./comparer.ts";
import { reportDifference } from "./difference.ts";
import { type Implementation, isFound, type Simulated } from "./implementation.ts";
import { InterruptionRunner } from "./interruptions.ts";
import { TestCaseRunner, type Divergence, type TestCase } from "./test-case-runner.ts";
import type { ConformResult, Difference } from "../../results/conform-report.ts";
import { TurnsWalk } from "./turns-walk.ts";

type ConformOutcome = Pick<
  ConformResult,
  "verdict" | "states" | "pairs" | "nodes" | "stopped" | "memoryLimit" | "difference"
>;

/** Explores the model's state space, then tests the implementation in every state found. */
export const exhaustive = async (
  instance: Instance,
  implementation: Implementation,
  options: Pick<CheckOptions, "maxStates" | "maxMemory" | "timeout">,
  host: Platform,
  watching: SearchRunOptions,
): Promise<ConformOutcome> => {
  const { maxStates, maxMemory, timeout = Infinity } = options;
  const onPause = (): void => watching.onProgress?.(comparison.progress(host));
  const pacer = new Pacer(host, { timeout, signal: watching.signal, onPause });
  // Testing the implementation takes about as long as exploring the model, so each gets half of the
  // time.
  const bounds = { ...(maxStates && { maxStates }), ...(maxMemory && { maxMemory }) };
  const limits = limitsOf({ ...bounds, timeout: timeout / 2 }, host);
  const search = new Search(tablesOf(instance, false), [], limits, host);
  await search.run(watching);
  const comparison = new Comparison(search, implementation);
  const stopped = await comparison.run(pacer);
  const outcome = comparison.outcome(search.stopped ?? stopped);
  return { ...outcome, memoryLimit: memoryLimitOf(limits, outcome.stopped) };
};

class Comparison {
  readonly #search: Search;
  readonly #comparer: Comparer;
  readonly #runner: TestCaseRunner;
  readonly #simulation: Simulated | null;
  readonly #walk: TestCaseWalk;
  readonly #nodes = new Set<string>();
  #pairs = 0;
  /** The number of states still to compare, for progress reports. */
  #left = 0;
  #found: { readonly found: Divergence; readonly row: number } | null = null;

  constructor(search: Search, { adapter, simulation }: Implementation) {
    const { tables } = search;
    this.#simulation = simulation;
    this.#search = search;
    this.#comparer = new Comparer(tables, adapter);
    this.#runner = new TestCaseRunner(tables, this.#comparer);
    this.#walk = tables.instance.inRounds ? new TurnsWalk(search) : new ActionsWalk(search);
  }

  /**
   * Compares states in BFS order until a difference is found, none is left, or a limit is reached.
   * Returns the limit that was reached, or null.
   */
  async run(pacer: Pacer): Promise<ConformOutcome["stopped"]> {
    if (this.#search.stopped === "interrupt") return "interrupt";
    const [rows, simulation] = [this.#search.found.size, this.#simulation];
    for (let row = 0; row < rows; row++) {
      this.#left = rows - row;
      for (const testCase of this.#testCases(row)) {
        if (testCase !== null) {
          this.#pairs += testCase.expectations.length;
          this.#nodes.add(testCase.node.id);
          const run = (): Divergence | null => this.#runner.run(testCase);
          const found = simulation === null ? run() : await simulation.resolve(run, isFound);
          if (found !== null) return this.#stop(found, row);
        }
        if (pacer.shouldYield && (await pacer.isOver())) return pacer.stopped;
      }
    }
    const isInterruptible = simulation !== null && !this.#search.tables.instance.inRounds;
    return isInterruptible ? this.#interrupt(simulation, pacer) : null;
  }

  /** Visits the states again, to interrupt the events that agree with the model on their own. */
  async #interrupt(simulation: Simulated, pacer: Pacer): Promise<ConformOutcome["stopped"]> {
    const { tables, found: states } = this.#search;
    const walk = new ActionsWalk(this.#search);
    for (let row = 0; row < states.size; row++) {
      this.#left = states.size - row;
      for (const situation of walk.interruptions(row, simulation.overlaps)) {
        if (!this.#comparer.isCompared(situation.node)) continue;
        const runner = new InterruptionRunner(tables, this.#comparer, situation);
        for (const interruption of situation.interruptions) {
          const found = await simulation.resolve(() => runner.run(interruption), isFound);
          simulation.counts.add(interruption, runner.interleavings);
          if (found !== null) return this.#stop(found, row);
          if (await pacer.isOver()) return pacer.stopped;
        }
      }
      if (pacer.shouldYield && (await pacer.isOver())) return pacer.stopped;
    }
    return null;
  }

  #stop(found: Divergence, row: number): null {
    this.#found = { found, row };
    return null;
  }

  /**
   * Yields the conformance test cases of a state, then null, so that the timeout is checked even
   * for states without test cases.
   */
  *#testCases(row: number): Generator<TestCase | null> {
    for (const testCase of this.#walk.visit(row))
      if (this.#comparer.isCompared(testCase.node)) yield testCase;
    yield null;
  }

  outcome(stopped: ConformOutcome["stopped"]): Omit<ConformOutcome, "memoryLimit"> {
    const { instance } = this.#search.tables;
    const verdict = stopped === null ? "conforms-within-bounds" : "budget-exceeded";
    return {
      verdict: this.#found === null ? verdict : "differs",
      states: this.#search.states,
      pairs: this.#pairs,
      nodes: instance.nodes.map(({ id }) => id).filter((id) => this.#nodes.has(id)),
      stopped,
      difference: this.#difference(),
    };
  }

  #difference(): Difference | null {
    if (this.#found === null) return null;
    const { found, row } = this.#found;
    const trace = traceTo(this.#search, row, found.at);
    return reportDifference(this.#search.tables, this.#comparer, found, trace);
  }

  progress(host: Platform): Progress {
    const { states, generated, found, seconds } = this.#search;
    return {
      states,
      generated,
      depth: found.depth,
      frontier: this.#left,
      seconds,
      memory: host.memory(),
    };
  }
}

/** Returns the trace of the first `actions` steps on the path to an explored state. */
const traceTo = (search: Search, row: number, actions: number): Counterexample => {
  const path = search.found.pathTo(row);
  return replayerOf(search.tables, []).traceOf({
    ...path,
    actions: path.actions.slice(0, actions),
    numbers: path.numbers?.slice(0, actions) ?? null,
  });
};
