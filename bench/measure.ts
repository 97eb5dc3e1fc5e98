/**
 * Takes one measurement in its own process: `measure.js CASE` reads and prints JSON. It also runs on
 * earlier revisions (`baseline.ts`), so it uses only the public interface of the engine.
 */
import { getHeapStatistics } from "node:v8";
import { check } from "../checks/index.ts";
import type { Model } from "../models/language/protocol.ts";
import type { Case } from "./case.ts";
import { exploreTwoPhase } from "./ceiling.ts";
import { MODELS } from "./models.ts";
import { exploreNaively } from "./plain.ts";
import { cpuSeconds, peakMemory } from "./usage.ts";

export interface Measurement {
  readonly verdict: string;
  readonly states: number;
  readonly generated: number;
  /** The number of BFS levels; null if the search is not breadth-first. */
  readonly depth: number | null;
  /** CPU seconds, without the start of the process. */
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

const measure = async (of: Case): Promise<Measurement> => {
  const found = ["engine", "baseline"].includes(of.explorer) ? await search(of) : explore(of);
  return { ...found, peak: peakMemory() };
};

const explore = ({ explorer, model: name, scenario }: Case): Found => {
  const model = MODELS[name];
  const { parameters } = model.scenarios[scenario]!;
  const since = cpuSeconds();
  const found = { verdict: "holds-within-bounds", gap: null };
  if (explorer === "ceiling") {
    const { bytes, ...counts } = exploreTwoPhase((parameters as { readonly rms: number }).rms);
    const seconds = cpuSeconds() - since;
    return { ...found, ...counts, seconds, arrays: { reserved: bytes, held: bytes } };
  }
  const { violated, ...counts } = exploreNaively(model, parameters);
  const seconds = cpuSeconds() - since;
  return { ...found, ...counts, ...(violated && { verdict: violated }), seconds, arrays: null };
};

const modelOf = ({ model: name, scenario, symmetric }: Case): Model => {
  const model = MODELS[name];
  if (symmetric === undefined) return model;
  const { symmetric: _, ...plain } = model.scenarios[scenario]!;
  return {
    ...model,
    scenarios: { [scenario]: symmetric ? { ...plain, symmetric } : plain },
    bugs: {},
  };
};

const search = async (of: Case): Promise<Found> => {
  const before = outsideHeap();
  const [since, cpuBefore] = [performance.now(), cpuSeconds()];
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
    const collectsFrom = cpuSeconds();
    held = outsideHeap() - before;
    last = performance.now();
    collecting = cpuSeconds() - collectsFrom;
  };
  const { verdict, states, generated, depth } = await check(modelOf(of), {
    scenario: of.scenario,
    ...of.options,
    onProgress,
  });
  gap = Math.max(gap, performance.now() - last);
  const seconds = cpuSeconds() - cpuBefore - collecting;
  return { verdict, states, generated, depth, seconds, arrays: { reserved, held }, gap };
};

const outsideHeap = (): number => {
  globalThis.gc?.();
  return process.memoryUsage.rss() - getHeapStatistics().total_physical_size;
};

console.log(JSON.stringify(await measure(JSON.parse(process.argv[2]!) as Case)));
