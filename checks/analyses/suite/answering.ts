/** Answers the checks of a suite: one after the other, unless a caller has another way. */
import type { Model } from "../../../models/language/protocol.ts";
import { check } from "../check/check.ts";
import { collectGarbage, host } from "../../base/host/host.ts";
import { partOfMemory } from "../../engine/search/limits.ts";
import type { CheckOptions, CheckReport } from "../../results/report.ts";

/** One check of a suite. */
export interface SuiteCheck {
  readonly model: Model;
  readonly options: Omit<CheckOptions, "signal">;
}

export interface Answer {
  readonly report: CheckReport;
  /** The most resident memory of the process during the check, in bytes. */
  readonly memory: number;
}

/**
 * Answers checks, and yields the answers in the order of the checks. Once the signal is aborted it
 * begins no other check, and ends after those that have begun.
 */
export type Answering = (
  checks: readonly SuiteCheck[],
  signal: AbortSignal | undefined,
) => AsyncGenerator<Answer, void>;

/** Sequentially, since each check may use all memory. */
export const oneByOne: Answering = async function* (checks, signal) {
  for (const one of checks) {
    yield await answerTo(one, signal);
    if (signal?.aborted === true) return;
  }
};

/** In bytes. What checks leave behind beyond it is collected: it would count as the next one's. */
const LEFTOVERS_MAX = 256 * 2 ** 20;

/** The size of the process after the last collection, which no other collection could reduce. */
let kept = 0;

const collectLeftovers = (): void => {
  if (host.memory() <= kept + LEFTOVERS_MAX) return;
  collectGarbage();
  kept = host.memory();
};

/** Answers one check in this process. */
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

/** False if the search for the minimal counterexample, which follows the first one, may be cut. */
const isMinimised = ({ counterexample, notLeast }: CheckReport): boolean =>
  counterexample === null || (counterexample.minimal && notLeast !== "limit");

/**
 * Answers one of several checks that run at once, in processes of their own. Returns null if its
 * part of the memory was not enough, so that it has to be asked again by itself.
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

/** Returns the answer to a check that was ended from outside before anything was known. */
export const unanswered = async ({ model, options }: SuiteCheck): Promise<Answer> => {
  // No model has as few strategies, so nothing is searched.
  const unsearched = { ...options, method: "search", maxStrategies: -1 } as const;
  const { report, memory } = await answerTo({ model, options: unsearched }, undefined);
  return { report: { ...report, stopped: "interrupt" }, memory };
};
