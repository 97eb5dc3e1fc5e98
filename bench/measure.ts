/** Takes one measurement in its own process: `measure.js EXPLORER MODEL SCENARIO` prints JSON. */
import { getHeapStatistics } from "node:v8";
import { check } from "../checks/index.ts";
import { exploreTwoPhase } from "./ceiling.ts";
import { MODELS } from "./models.ts";
import { peakMemory } from "./peak-memory.ts";
import { exploreNaively } from "./plain.ts";

export interface Measurement {
  readonly verdict: string;
  readonly states: number;
  readonly generated: number;
  /** The number of BFS levels; null if the search is not breadth-first. */
  readonly depth: number | null;
  readonly seconds: number;
  /** Peak memory of the process, in bytes. */
  readonly peak: number;
  readonly arrays: Arrays | null;
  /** The longest time between two progress reports, start and end included, in milliseconds. */
  readonly gap: number | null;
}
type Found = Omit<Measurement, "peak">;

/** Memory of typed arrays, in bytes. */
export interface Arrays {
  /**
   * The largest sampled total capacity of typed arrays. It includes arrays that were just replaced
   * by larger ones, and capacity that was never written and takes no physical memory.
   */
  readonly reserved: number;
  /**
   * Resident memory outside the V8 heap after a final garbage collection, minus that before the
   * search. Includes a few MiB of compiled code. Null if not sampled.
   */
  readonly held: number | null;
}

/**
 * Minimum interval between memory samples: sampling is slow, and some searches report a million
 * levels.
 */
const SAMPLE_INTERVAL_MS = 5;

const measure = async (explorer: string, name: string, scenario: string): Promise<Measurement> => {
  const found =
    explorer === "engine" ? await search(name, scenario) : explore(explorer, name, scenario);
  return { ...found, peak: peakMemory() };
};

const explore = (explorer: string, name: string, scenario: string): Found => {
  const model = MODELS[name]!;
  const { parameters } = model.scenarios[scenario]!;
  const since = performance.now();
  const secondsSince = (): number => (performance.now() - since) / 1_000;
  const found = { verdict: "holds-within-bounds", gap: null };
  if (explorer === "ceiling") {
    const { bytes, ...counts } = exploreTwoPhase((parameters as { readonly rms: number }).rms);
    const seconds = secondsSince();
    return { ...found, ...counts, seconds, arrays: { reserved: bytes, held: bytes } };
  }
  const { violated, ...counts } = exploreNaively(model, parameters);
  const seconds = secondsSince();
  return { ...found, ...counts, ...(violated && { verdict: violated }), seconds, arrays: null };
};

const search = async (name: string, scenario: string): Promise<Found> => {
  const before = outsideHeap();
  const since = performance.now();
  let [last, sampledAt, gap, reserved, collecting] = [since, since, 0, 0, 0];
  let held: number | null = null;
  const onProgress = ({ frontier }: { readonly frontier: number }): void => {
    const now = performance.now();
    gap = Math.max(gap, now - last);
    last = now;
    // Collect garbage only at the first progress report with an empty BFS frontier. Liveness checks
    // send many more, and would be starved.
    const isOver = frontier === 0 && held === null;
    if (!isOver && now < sampledAt + SAMPLE_INTERVAL_MS) return;
    reserved = Math.max(reserved, process.memoryUsage().arrayBuffers);
    sampledAt = performance.now();
    if (!isOver) return;
    // The search has finished, but its arrays are still allocated.
    held = outsideHeap() - before;
    last = performance.now();
    collecting += last - sampledAt;
  };
  const { verdict, states, generated, depth } = await check(MODELS[name]!, {
    scenario,
    onProgress,
  });
  const now = performance.now();
  gap = Math.max(gap, now - last);
  const seconds = (now - since - collecting) / 1_000;
  return { verdict, states, generated, depth, seconds, arrays: { reserved, held }, gap };
};

const outsideHeap = (): number => {
  globalThis.gc?.();
  return process.memoryUsage.rss() - getHeapStatistics().total_physical_size;
};

const [explorer = "", model = "", scenario = ""] = process.argv.slice(2);
console.log(JSON.stringify(await measure(explorer, model, scenario)));
