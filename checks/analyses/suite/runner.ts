/**
 * Runs the checks of a suite: sequentially by default, or with a runner that the caller supplies.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { collectGarbage, host } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import { partOfMemory } from "../../engine/search/limits.ts";
import type { CacheMarks } from "../../results/check-all-report.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import type { CheckReport } from "../../results/report.ts";
import { check } from "../check/check.ts";

/** One check in a suite: a model and the options to check it with. */
export interface SuiteCheck {
  readonly model: Model;
  readonly options: Omit<CheckOptions, "signal">;
}

export interface CheckOutcome {
  readonly report: CheckReport;
  /** The peak resident memory of the process during the check, in bytes. */
  readonly memory: number;
  /**
   * Whether a rerun would give the same report: no time limit, memory limit or interrupt has
   * affected the check.
   */
  readonly isReproducible?: boolean;
  readonly marks?: CacheMarks;
}

/**
 * Runs checks and yields their results in input order. Once the signal is aborted, it starts no new
 * check and ends after those in progress.
 */
export type CheckRunner = (
  checks: readonly SuiteCheck[],
  signal: AbortSignal | undefined,
) => AsyncGenerator<CheckOutcome, void>;

/** Runs checks sequentially, since each one may need all available memory. */
export const runSequentially: CheckRunner = async function* (checks, signal) {
  for (const suiteCheck of checks) {
    yield await runSuiteCheck(suiteCheck, signal);
    if (signal?.aborted === true) return;
  }
};

/**
 * Above this many bytes, garbage is collected before a check, so that it does not inflate the
 * check's measured memory.
 */
const MAX_GARBAGE_BYTES = 256 * 2 ** 20;

/** The process size after the last garbage collection: the baseline that cannot be reclaimed. */
let baselineBytes = 0;

const collectIfNeeded = (): void => {
  if (host.memory() <= baselineBytes + MAX_GARBAGE_BYTES) return;
  collectGarbage();
  baselineBytes = host.memory();
};

/** Runs one check in this process, and records its peak memory. */
const runSuiteCheck = async (
  { model, options }: SuiteCheck,
  signal: AbortSignal | undefined,
): Promise<CheckOutcome> => {
  collectIfNeeded();

  let memory = 0;
  const { exhaustions } = Pacer;
  const report = await check(model, {
    probeProperties: true,
    ...options,
    ...(signal && { signal }),
    onProgress: (progress) => {
      memory = Math.max(memory, progress.memory);
      options.onProgress?.(progress);
    },
  });

  const isInterrupted = signal?.aborted === true && !isMinimised(report);
  return {
    report: isInterrupted ? { ...report, stopped: "interrupt" } : report,
    memory: Math.max(memory, host.memory()),
    isReproducible:
      signal?.aborted !== true &&
      Pacer.exhaustions === exhaustions &&
      [null, "states", "depth"].includes(report.stopped),
  };
};

/** False if minimisation of the counterexample may have been interrupted. */
const isMinimised = ({ counterexample, notLeast }: CheckReport): boolean =>
  counterexample === null || (counterexample.minimal && notLeast !== "limit");

/**
 * Runs one of `jobs` parallel checks with an equal share of the memory. Returns null if the share
 * is too small; the check must then be rerun alone.
 */
export const runWithMemoryShare = async (
  { model, options }: SuiteCheck,
  jobs: number,
  signal: AbortSignal | undefined,
): Promise<CheckOutcome | null> => {
  if (jobs === 1 || options.maxMemory !== undefined)
    return runSuiteCheck({ model, options }, signal);
  const maxMemory = partOfMemory(jobs, host);
  const outcome = await runSuiteCheck({ model, options: { ...options, maxMemory } }, signal);
  return outcome.report.stopped === "memory" ? null : outcome;
};

/** Builds an "interrupted" result for a check whose process was killed before it reported. */
export const interruptedOutcome = async ({ model, options }: SuiteCheck): Promise<CheckOutcome> => {
  // `maxStrategies: -1` is exceeded at once, so `check` returns a report without searching.
  const unsearched = { ...options, method: "search", maxStrategies: -1 } as const;
  const { report, memory } = await runSuiteCheck({ model, options: unsearched }, undefined);
  return { report: { ...report, stopped: "interrupt" }, memory };
};
