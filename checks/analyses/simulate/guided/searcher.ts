/**
 * Divides the schedules of a guided simulation into independent searches, and runs any of them.
 * The result of a search depends on the seed and its index alone, so processes can share the work.
 */
import { Interrupted, OutOfMemory } from "../../../base/errors.ts";
import { collectGarbage, host } from "../../../base/host/host.ts";
import { Pacer, type Limits, withDeadline } from "../../../base/pacer.ts";
import { Random } from "../../../base/random.ts";
import { metered } from "../../../engine/memos/work-meter.ts";
import type { Instance } from "../../../model/instance.ts";
import type { SimulateOptions, SimulateReport } from "../../../results/simulate-report.ts";
import { pausedFor } from "../limits.ts";
import { SimulatedProperties } from "../properties.ts";
import type { Counts } from "./counts.ts";
import { Explorer } from "./explorer.ts";
import { GuidedSearch, type Found } from "./search.ts";

/** The number of schedules in one search. */
export const SEARCH_SIZE = 10_000;

export type SearchOptions = Pick<
  SimulateOptions,
  "scenario" | "bug" | "parameters" | "properties"
> &
  Omit<SimulateReport["random"], "done">;

export interface GuidedLimits extends Limits {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress?: (schedules: number) => void;
}

export interface Searched {
  readonly counts: Counts;
  readonly found: Found | null;
  readonly stopped: SimulateReport["stopped"];
}

export const isOutOfMemory = ({ stopped }: Searched): boolean =>
  stopped === "memory" || stopped === "heap";

export class Searcher {
  readonly properties: SimulatedProperties;
  /** The number of searches. */
  readonly count: number;
  readonly #instance: Instance;
  readonly #options: SearchOptions;
  #explorer: Explorer | null = null;

  constructor(instance: Instance, options: SearchOptions) {
    this.properties = new SimulatedProperties(instance, options);
    this.count = Math.ceil(options.runs / SEARCH_SIZE);
    this.#instance = instance;
    this.#options = options;
  }

  get explorer(): Explorer {
    return (this.#explorer ??= new Explorer(this.#instance, this.properties.all));
  }

  /** Runs one search. If it lacks the memory, it starts again without the memos of earlier ones. */
  async search(index: number, limits: GuidedLimits): Promise<Searched> {
    const [since, hasMemos] = [host.now(), this.#explorer !== null];
    const searched = await this.#search(index, limits);
    if (!hasMemos || !isOutOfMemory(searched)) return searched;
    this.#explorer = null;
    collectGarbage();
    return this.#search(index, { ...limits, timeout: limits.timeout - (host.now() - since) });
  }

  async #search(index: number, limits: GuidedLimits): Promise<Searched> {
    const { seed, runs, steps } = this.#options;
    const size = Math.min(SEARCH_SIZE, runs - index * SEARCH_SIZE);
    const pacer = new Pacer(host, limits);
    const search = new GuidedSearch(this.explorer, new Random(seed, index), steps);
    let [found, stopped]: [Found | null, Searched["stopped"]] = [null, null];
    const meter = { isOver: () => (stopped ??= pacer.exhausted()) !== null, work: 0 };
    const isOver = (): boolean => found !== null || stopped !== null || search.schedules >= size;
    const playSlice = (): void => {
      do found = search.play();
      while (!isOver() && !pacer.shouldYield);
      limits.onProgress?.(search.schedules);
    };
    while (!isOver() && (stopped = await pausedFor(pacer, limits.signal)) === null) {
      try {
        withDeadline(meter.isOver, () => metered(meter, playSlice));
      } catch (error) {
        if (!(error instanceof Interrupted || error instanceof OutOfMemory)) throw error;
        stopped ??= "memory";
      }
    }
    for (const { name, refinement } of this.properties.all)
      if (refinement?.hasMoved === true) search.counts.decided.add(name);
    return { counts: search.counts, found, stopped };
  }
}
