/** The machine's resources as the checker uses them: clock, memory, cores, event loop, hashing. */
import { readFileSync } from "node:fs";
import { availableParallelism, totalmem } from "node:os";
import { setImmediate, setTimeout } from "node:timers/promises";
import { getHeapStatistics, setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { orNull } from "../values.ts";
import { runsOn } from "./platform-support.ts";

export interface Platform {
  /** Monotonic time in seconds. */
  readonly now: () => number;
  /** The CPU time of all threads of this process so far. A browser gives the elapsed time. */
  readonly cpuSeconds: () => number;
  /** Resident memory of the process, in bytes. */
  readonly memory: () => number;
  /** Memory that the process can still allocate, in bytes. */
  readonly freeMemory: () => number;
  /** Whether the V8 heap, which holds objects and strings but no typed arrays, is nearly full. */
  readonly isHeapFull: () => boolean;
  /**
   * Yields to the event loop, so that timers and signals are handled. Sleeps for `seconds`, if
   * given.
   */
  readonly pause: (seconds?: number) => Promise<void>;
}

/**
 * Memory that can still be allocated, including the page cache: the system reclaims it under
 * pressure, but `availableMemory` counts it as used in containers and outside Linux.
 */
const freeMemory = (): number => {
  const free = process.availableMemory();
  const available = numberIn("/proc/meminfo", /^MemAvailable: +(\d+)/m) * 2 ** 10;
  if (Number.isNaN(available)) return Math.max(free, totalmem() / 4);
  const isContainer = process.constrainedMemory() < totalmem();
  if (!isContainer) return available;
  return Math.min(available, free + (numberIn("/sys/fs/cgroup/memory.stat", /^file (\d+)/m) || 0));
};

/** Reads a system file such as `/proc/meminfo`; empty if this operating system lacks the file. */
const textIn = (file: string): string => orNull(() => readFileSync(file, "utf8")) ?? "";

/** Extracts a number from a file with a regular expression; NaN if that fails. */
const numberIn = (file: string, pattern: RegExp): number => Number(pattern.exec(textIn(file))?.[1]);

/** The part of the heap limit that V8 reserves for the young generation, in bytes. */
const YOUNG = 96 * 2 ** 20;

/**
 * The size limit of V8's old generation, in bytes. V8 reports only the sum of both generations, and
 * the size of the young one depends on the machine. So `--max-old-space-size` is used if it is given.
 */
export const heapLimit = (): number => (knownHeapLimit ??= readHeapLimit());
let knownHeapLimit: number | undefined;

const readHeapLimit = (): number => {
  const flags = `${process.env["NODE_OPTIONS"] ?? ""} ${process.execArgv.join(" ")}`;
  const given = [...flags.matchAll(/--max[-_]old[-_]space[-_]size=([1-9]\d*)/g)].at(-1)?.[1];
  const { heap_size_limit: sum } = getHeapStatistics();
  return given === undefined ? sum - YOUNG : Math.min(sum, Number(given) * 2 ** 20);
};

/** The heap counts as full if live objects take more than this share of its limit. */
const FULL_RATIO = 0.75;
/**
 * Heap usage ratio at which a garbage collection is forced, to measure how much of the heap is
 * live.
 */
const COLLECT_RATIO = 0.85;

const isHeapFull = (): boolean => {
  // Bun has no V8, and reports a heap limit that it does not enforce.
  if (runsOn("Bun")) return false;

  const filled = (): number => getHeapStatistics().used_heap_size / heapLimit();
  const ratio = filled();
  if (ratio > FULL_RATIO) tolerateSlowCollections();
  if (ratio < COLLECT_RATIO) return false;
  collectGarbage();
  return filled() > FULL_RATIO;
};

let toleratesSlowCollections = false;

/**
 * V8 aborts the process after a few slow collections that leave 80 % of the heap in use. That can
 * happen before `COLLECT_RATIO` is reached, and the partial result would be lost. The flag stays
 * set for the whole process, whose heap limit still applies.
 */
const tolerateSlowCollections = (): void => {
  if (!toleratesSlowCollections) setFlagsFromString("--no-detect-ineffective-gcs-near-heap-limit");
  toleratesSlowCollections = true;
};

/** Forces a full garbage collection. Takes about 20 ms or more. */
export const collectGarbage = (): void => {
  setFlagsFromString("--expose-gc");
  (runInNewContext("gc") as () => void)();
};

/**
 * Counts the yields to the event loop through `host.pause`. The watchdog thread reads it to detect
 * work that has stopped yielding, and therefore no longer checks its time limit.
 */
export const pauses = new Int32Array(new SharedArrayBuffer(4));

export const host: Platform = {
  now: () => performance.now() / 1000,
  cpuSeconds: () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  },
  memory: () => process.memoryUsage.rss(),
  freeMemory,
  isHeapFull,
  pause: async (seconds) => {
    Atomics.add(pauses, 0, 1);
    await (seconds === undefined ? setImmediate() : setTimeout(seconds * 1000));
  },
};

/** Truncated SHA-256. Loads `node:crypto` lazily: it takes 2 MiB, and few commands need it. */
export const digestOf = (text: string): string =>
  process.getBuiltinModule("node:crypto").hash("sha256", text).slice(0, 16);

let cores: number | undefined;

/**
 * The number of cores that this process can use, within a container's CPU quota. It is read once,
 * since a thread may later be confined to one core.
 */
export const usableCores = (): number => (cores ??= availableParallelism());
