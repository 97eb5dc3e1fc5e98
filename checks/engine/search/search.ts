/**
 * Breadth-first search, level by level, within limits. It runs in time slices of a few
 * milliseconds, yields to the event loop between them, and stops early when an observer allows it.
 */
import { Interrupted, InvalidModel, OutOfMemory, unlessInterrupted } from "../../base/errors.ts";
import type { Host } from "../../base/host/host.ts";
import { MEMORY_INTERVAL, Pacer } from "../../base/pacer.ts";
import { Bounds } from "../evaluation/bounds.ts";
import type { CheckOptions, CheckReport, Progress } from "../../results/report.ts";
import { BATCH } from "../store/batch.ts";
import { Expander } from "../expand/expander.ts";
import type { Observer } from "../memos/observer.ts";
import { ESTIMATED_FROM, estimateSize } from "./estimate.ts";
import { FoundStates } from "./found.ts";
import { lowerBound, statesByLevel } from "./levels.ts";
import type { Limits } from "./limits.ts";
import { metered, type WorkMeter } from "../memos/work-meter.ts";
import { inOrder, startsOf, type Start } from "../states/starts.ts";
import type { Tables } from "../states/tables.ts";
import type { Path } from "../states/path.ts";

export type Watching = Pick<CheckOptions, "onProgress" | "signal" | "goOn">;

type Yield = () => Promise<void>;

/** The number of states to reserve memory for: the maximum added between two memory checks. */
const ROWS_AHEAD = MEMORY_INTERVAL * BATCH;

export class Search {
  readonly tables: Tables;
  stopped: CheckReport["stopped"] = null;
  readonly found: FoundStates;

  readonly #observers: readonly Observer[];
  readonly #expander: Expander;
  readonly #limits: Limits;
  readonly #pacer: Pacer;
  readonly #meter: WorkMeter = { isOver: () => this.#isExhausted(), work: 0 };
  /** The index after the last state of the BFS level that is being expanded. */
  #levelEnd = 0;

  /** @param observers may end the search, but never affect what is explored. */
  constructor(tables: Tables, observers: readonly Observer[], limits: Limits, host: Host) {
    this.tables = tables;
    this.#observers = [tables.steps.coverage, ...observers];
    this.#limits = limits;
    const ahead = (): number => this.#expander.store.bytesFor(ROWS_AHEAD);
    this.#pacer = new Pacer(host, { ...limits, ahead });
    const bounds = new Bounds(tables);
    this.#expander = new Expander(tables, bounds, this.#observers, {
      interrupted: () => this.#isExhausted(),
      sliceOver: () => this.#pacer.isSliceOver,
    });
    this.#expander.limit = limits.maxStates;
    this.found = new FoundStates(tables, this.#expander, bounds.outside);
  }

  get states(): number {
    return this.found.size - this.found.outside.length;
  }

  /** Whether the search started from the last state of a trace instead of the initial states. */
  get continuesTrace(): boolean {
    return this.found.starts.some(({ past }) => past.length > 0);
  }

  get generated(): number {
    return this.found.starts.length + this.#expander.generated;
  }

  /** Whether every state within the bounds has been expanded. */
  get isComplete(): boolean {
    const { outside, expanded, size } = this.found;
    return (
      this.stopped === null && size - expanded === outside.length - lowerBound(outside, expanded)
    );
  }

  get seconds(): number {
    return this.#pacer.seconds;
  }

  /** Returns a path from an initial state to a stored state. */
  pathTo(row: number): Path {
    return this.found.pathTo(row);
  }

  /**
   * Searches until all states are explored, a BFS level has a violation, or a limit is reached.
   * @param from replaces the initial states.
   */
  async run(watching: Watching, from?: Start): Promise<void> {
    const isOver = (): boolean =>
      watching.goOn !== true && this.#observers.some(({ hasSeenEnough }) => hasSeenEnough);
    await this.#work(watching, async (yieldNow) => {
      await this.#begin(yieldNow, from);
      while (this.#canContinue && !isOver()) await this.#expandLevel(yieldNow);
    });
  }

  /** Expands one more BFS level after a violation has ended the search; false if none is left. */
  async deepen(watching: Watching): Promise<boolean> {
    if (!this.#canContinue) return false;
    // Code that read the state graph may have interned ids that need more bits in packed states.
    this.#withinLimits(() => this.#expander.widen());
    await this.#work(watching, (yieldNow) => this.#expandLevel(yieldNow));
    return true;
  }

  /**
   * Runs a part of the search. Afterwards it reruns a sample of the memoised calls, to detect
   * nondeterministic rules.
   */
  async #work(
    { onProgress, signal }: Watching,
    body: (yieldNow: Yield) => Promise<void>,
  ): Promise<void> {
    const yieldNow = async (): Promise<void> => {
      onProgress?.(this.#progress());
      await this.#pacer.host.pause();
      if (signal?.aborted === true) this.stopped ??= "interrupt";
    };
    const { steps, joint, history, obsolete } = this.tables;
    await body(yieldNow);
    // Check the model's determinism and `obsolete` declarations after a state or depth limit too,
    // since a violation found before the limit is reported.
    if (this.stopped === null || this.stopped === "states" || this.stopped === "depth") {
      for (const memo of [steps, joint, history]) memo.rerunSample();
      obsolete.verify(this.tables.symmetry);
    }
    this.#expander.addToCoverage();
    await yieldNow();
  }

  async #begin(yieldNow: Yield, from: Start | undefined): Promise<void> {
    if (from === undefined) await this.#findStarts(yieldNow);
    else this.found.starts = [from];
    this.found.levels.push(0);
    this.#withinLimits(() => {
      for (const { columns } of this.found.starts) this.#expander.addInitial(columns);
    });
    if (this.found.size < this.found.starts.length) this.stopped ??= "states";
    await this.#nextSlice(yieldNow);
  }

  /** Whether unexpanded states are left, and no limit has been reached. */
  get #canContinue(): boolean {
    return this.stopped === null && this.found.expanded < this.found.size;
  }

  async #expandLevel(yieldNow: Yield): Promise<void> {
    const to = (this.#levelEnd = this.found.size);
    if (this.found.levels.length >= this.#limits.maxDepth) this.#closeFrontier(to);
    while (this.found.expanded < to && this.stopped === null) {
      this.#withinLimits(() => this.#expandSlice(to));
      if (this.#pacer.wasSliceOver) await this.#nextSlice(yieldNow);
    }
    if (this.stopped !== null) this.#withinLimits(() => this.#expander.finish());
    if (this.#expander.continuesAtLimit && this.#expander.refused) this.stopped ??= "depth";
    if (this.found.size > to) this.found.levels.push(to);
  }

  /** Yields to the event loop, and begins another time slice. */
  async #nextSlice(yieldNow: Yield): Promise<void> {
    await yieldNow();
    this.#pacer.begin();
  }

  /**
   * Whether post-processing, such as minimising a counterexample, must stop at a limit. Call it
   * often: it also yields to the event loop.
   */
  async isOver({ signal, onProgress }: Watching): Promise<boolean> {
    if (!this.#pacer.shouldYield) return false;
    await this.#nextSlice(async () => {
      onProgress?.(this.#progress());
      await this.#pacer.host.pause();
    });
    return signal?.aborted === true || this.isSpent();
  }

  /** Runs post-processing. If a limit aborts it, returns null and marks the search as stopped. */
  async finish<T>(
    watching: Watching,
    work: (isOver: () => Promise<boolean>) => Promise<T>,
  ): Promise<T | null> {
    this.#pacer.begin();
    const done = await unlessInterrupted(() => work(() => this.isOver(watching)));
    if (done === null)
      this.stopped ??=
        watching.signal?.aborted === true ? "interrupt" : this.#pacer.exhausted(true);
    return done;
  }

  /** Whether time or memory has run out, measured now instead of at the next periodic check. */
  isSpent = (): boolean => this.#pacer.exhausted(true) !== null;

  /** Runs work within the limits. A failed allocation counts as reaching the memory limit. */
  #withinLimits(work: () => void): void {
    try {
      metered(this.#meter, work);
    } catch (error) {
      this.#endedBy(error);
    }
  }

  #endedBy(error: unknown): void {
    if (error instanceof OutOfMemory) this.stopped = "memory";
    else if (!(error instanceof Interrupted)) throw error;
  }

  /**
   * Expands states for one time slice, skipping those outside the scenario's bounds. At least one
   * range of states is started, however short the slice, so that the search always progresses.
   */
  #expandSlice(to: number): void {
    const { outside } = this.found;
    do {
      const at = lowerBound(outside, this.found.expanded);
      if (outside[at] === this.found.expanded) {
        this.found.expanded++;
        continue;
      }
      const { row, stop } = this.#expander.expand(
        this.found.expanded,
        Math.min(to, outside[at] ?? to),
      );
      this.found.expanded = row;
      if (stop === "limit") this.stopped ??= "states";
    } while (this.found.expanded < to && this.stopped === null && !this.#pacer.wasSliceOver);
  }

  /**
   * Whether a limit is reached. Also polled within a state, which may have very many successors.
   */
  #isExhausted(): boolean {
    this.stopped ??= this.#pacer.exhausted();
    return this.stopped !== null;
  }

  /**
   * Applies the depth limit: states with an index below `to` are expanded and checked, but no new
   * states are stored.
   */
  #closeFrontier(to: number): void {
    this.#expander.limit = to;
    this.#expander.continuesAtLimit = true;
  }

  #progress(): Progress {
    const { levels, outside } = this.found;
    const end = this.#levelEnd;
    const sizes = statesByLevel(levels.slice(-ESTIMATED_FROM - 1), outside, end);
    const estimate = estimateSize(sizes, end - lowerBound(outside, end), this.states);
    return {
      ...(estimate !== null && !this.isComplete && { estimate }),
      states: this.states,
      generated: this.generated,
      depth: this.found.levels.length,
      frontier: this.found.size - this.found.expanded,
      seconds: this.seconds,
      memory: this.#pacer.host.memory(),
    };
  }

  /** Finds all distinct initial states, as far as the limits allow. */
  async #findStarts(yieldNow: Yield): Promise<void> {
    const found = new Map<string, Start>();
    const { symmetry } = this.tables;
    this.#pacer.begin();
    try {
      for (const start of startsOf(this.tables)) {
        const name = (symmetry?.canonical(start.columns) ?? start.columns).join();
        if (!found.has(name)) found.set(name, start);
        if (found.size > this.#limits.maxStates || this.#isExhausted()) break;
        if (this.#pacer.shouldYield) await this.#nextSlice(yieldNow);
      }
    } catch (error) {
      this.#endedBy(error);
    }
    if (found.size === 0 && this.stopped === null)
      throw new InvalidModel("no combination of initial states satisfies it", {
        rule: "initially",
      });
    this.found.starts = inOrder(found.values());
  }
}
