/**
 * Profiles a search by phase: `phases.js SCENARIO` prints JSON for a two-phase commit scenario. The
 * profiler samples the current line a thousand times per second, and `markers.ts` maps lines to
 * phases:
 *
 * - `successors`: reads states, walks transition lists, builds successors
 * - `symmetry`: replaces successors by their orbit representatives, in symmetric scenarios
 * - `hashing`: hashes successors, and drops recent duplicates
 * - `probing`: prefetches and reads slots of the visited set, and compares states
 * - `appending`: writes new states and slots
 * - `judging`: evaluates properties in new states
 * - `growing`: enlarges arrays, rehashes the visited set, repacks states
 * - `other`: everything else, such as protocol code, garbage collection and start-up
 *
 * The phases add up to the whole search. Samples count for the line of the innermost function,
 * inlined or not, so the engine runs unchanged. Since processors execute out of order, a slow read
 * may be attributed to the next line: shares are accurate to a few per cent.
 */
import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { Session, type Profiler } from "node:inspector/promises";
import { fileURLToPath, pathToFileURL } from "node:url";
import type * as engine from "../checks/index.ts";
import type * as reference from "../test/reference/two-phase.ts";
import { padToDisjointLines, PHASES, phasesByLine, type Phase } from "./markers.ts";

export interface Phases {
  /** Duration of the search, including the profiler's small overhead. */
  readonly seconds: number;
  /**
   * Time per search phase, in `PHASES` order; only `unmarked` and `other` if the engine's source
   * has no phase marker comments.
   */
  readonly parts: readonly {
    readonly phase: Phase;
    /** The fraction of the search time spent in one phase, such as hashing, from 0 to 1. */
    readonly share: number;
    /** Nanoseconds per transition. */
    readonly nanoseconds: number;
  }[];
}

const COMPILED = fileURLToPath(new URL("..", import.meta.url));
/**
 * A copy of the compiled engine whose files are padded to disjoint line ranges, so that a line
 * number in a CPU profile identifies its file.
 */
const PADDED = `${COMPILED.replace(/[\\/]$/, "")}-apart`;
const INTERVAL_MICROSECONDS = 1_000;

/** Copies the engine, padded so that line numbers are unique. Maps each to its search phase. */
const writePaddedCopy = (): ReadonlyMap<number, Phase> => {
  rmSync(PADDED, { recursive: true, force: true });
  cpSync(COMPILED, PADDED, { recursive: true });
  const paths = readdirSync(PADDED, { recursive: true, encoding: "utf8" });
  const sources = paths.filter((path) => path.endsWith(".js")).toSorted();
  const texts = padToDisjointLines(
    sources.map((path) => ({ path, text: readFileSync(`${PADDED}/${path}`, "utf8") })),
  );
  for (const { path, text } of texts) writeFileSync(`${PADDED}/${path}`, text);
  return phasesByLine(texts.filter(({ path }) => path.startsWith("checks")));
};

/** @param of the name of a two-phase commit scenario */
const measure = async (of: string): Promise<Phases> => {
  const phases = writePaddedCopy();
  const at = (path: string): string => pathToFileURL(`${PADDED}/${path}`).href;
  const { check } = (await import(at("checks/index.js"))) as typeof engine;
  const { default: model } = (await import(at("test/reference/two-phase.js"))) as typeof reference;
  const session = new Session();
  session.connect();
  await session.post("Profiler.enable");
  await session.post("Profiler.setSamplingInterval", { interval: INTERVAL_MICROSECONDS });
  await session.post("Profiler.start");
  const { seconds, generated } = await check(model, { scenario: of });
  const { profile } = await session.post("Profiler.stop");
  session.disconnect();
  const samples = samplesByPhase(profile, phases);
  const all = [...samples.values()].reduce((sum, count) => sum + count, 0);
  const parts = [...samples].map(([phase, count]) => ({
    phase,
    share: count / all,
    nanoseconds: (count / all) * ((seconds * 1e9) / generated),
  }));
  return { seconds, parts };
};

const samplesByPhase = (
  { nodes }: Profiler.Profile,
  phases: ReadonlyMap<number, Phase>,
): ReadonlyMap<Phase, number> => {
  const rest: Phase = phases.size === 0 ? "unmarked" : "other";
  const named: readonly Phase[] = [...PHASES, "other"];
  const samples = new Map(named.map((phase) => [phase, 0]));
  const count = (phase: Phase, more: number): void => {
    samples.set(phase, (samples.get(phase) ?? 0) + more);
  };
  const engineUrl = pathToFileURL(`${PADDED}/checks`).href;
  for (const { callFrame, hitCount = 0, positionTicks = [] } of nodes) {
    let left = callFrame.functionName === "(idle)" ? 0 : hitCount;
    if (callFrame.url.startsWith(engineUrl))
      for (const { line, ticks } of positionTicks) {
        count(phases.get(line) ?? rest, ticks);
        left -= ticks;
      }
    count("other", left);
  }
  return samples;
};

const [, , scenario = ""] = process.argv;
console.log(JSON.stringify(await measure(scenario)));
