/**
 * Runs the checks of a suite: sequentially by default, or with a runner that the caller supplies.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { check } from "../check/check.ts";
import { collectGarbage, host } from "../../base/host/host.ts";
import { partOfMemory } from "../../engine/search/limits.ts";
import type { CheckOptions, CheckReport } from "../../results/report.ts";

/** One check in a suite: a model and the options to check it with. */
export interface SuiteCheck {
  readonly model: Model;
  readonly options: Omit<CheckOptions, "signal">;
}

export interface Answer {
  readonly report: CheckReport;
  /** The peak resident memory of the process during the check, in bytes. */
  readonly memory: number;
}

/**
 * Runs checks and yields their results in input order. Once the signal is aborted, it starts no new
 * check and ends after those in progress.
 */
export type Answering = (
  checks: readonly SuiteCheck[],
  signal: AbortSignal | undefined,
) => AsyncGenerator<Answer, void>;

/** Runs checks sequentially, since each one may need all available memory. */
export const oneByOne: Answering = async function* (checks, signal) {
  for (const one of checks) {
    yield await answerTo(one, signal);
    if (signal?.aborted === true) return;
  }
};

/**
 * Garbage beyond this many bytes is collected before a check, so it does not count as its memory.
 */
const LEFTOVERS_MAX = 256 * 2 ** 20;

/** The process size after the last garbage collection: the baseline that cannot be reclaimed. */
let kept = 0;

const collectLeftovers = (): void => {
  if (host.memory() <= kept + LEFTOVERS_MAX) return;
  collectGarbage();
  kept = host.memory();
};

/** Runs one check in this process, and records its peak memory. */
export const answerTo = async (
  { model, options }: SuiteCheck,
  signal: AbortSignal | undefined,
): Promise<Answer> => {
  collectLeftovers();
  let memory = 0;
  const report = await check(model, {
    ...options,
    ...(signal && { signal }),
    onProgress: (progress) => {
      memory = Math.max(memory, progress.memory);
      options.onProgress?.(progress);
    },
  });
  const isCut = signal?.aborted === true && !isMinimised(report);
  return {
    report: isCut ? { ...report, stopped: "interrupt" } : report,
    memory: Math.max(memory, host.memory()),
  };
};

/** False if minimisation of the counterexample may have been interrupted. */
const isMinimised = ({ counterexample, notLeast }: CheckReport): boolean =>
  counterexample === null || (counterexample.minimal && notLeast !== "limit");

/**
 * Runs one of `jobs` parallel checks with an equal share of the memory. Returns null if the share
 * is too small; the check must then be rerun alone.
 */
export const answerBeside = async (
  { model, options }: SuiteCheck,
  jobs: number,
  signal: AbortSignal | undefined,
): Promise<Answer | null> => {
  if (options.maxMemory !== undefined) return answerTo({ model, options }, signal);
  const maxMemory = partOfMemory(jobs, host);
  const answer = await answerTo({ model, options: { ...options, maxMemory } }, signal);
  return answer.report.stopped === "memory" ? null : answer;
};

/** Builds an "interrupted" result for a check whose process was killed before it reported. */
export const unanswered = async ({ model, options }: SuiteCheck): Promise<Answer> => {
  // A negative strategy limit makes `check` return before it searches.
  const unsearched = { ...options, method: "search", maxStrategies: -1 } as const;
  const { report, memory } = await answerTo({ model, options: unsearched }, undefined);
  return { report: { ...report, stopped: "interrupt" }, memory };
};
