/**
 * Runs the random simulation of a model as jobs. It consists of independent searches, each of which
 * is a job.
 */
import { selectionOf } from "../../analyses/check/identity.ts";
import { noCounts } from "../../analyses/simulate/coverage.ts";
import {
  isOutOfMemory,
  type GuidedResult,
  GuidedSearcher,
  type SearchRunner,
} from "../../analyses/simulate/guided/searcher.ts";
import { simulateModel } from "../../analyses/simulate/simulate.ts";
import { splitReference } from "../../base/export-reference.ts";
import { host } from "../../base/host/host.ts";
import { cancellationBy } from "../../base/pacer.ts";
import { partOfMemory } from "../../engine/search/limits.ts";
import type { Loaded } from "../../io/loaders/load-model.ts";
import { printWarning } from "../../io/process/print-error.ts";
import { instanceOf } from "../../model/instance.ts";
import type { SimulateOptions, SimulateReport } from "../../results/simulate-report.ts";
import { executorFor, type ExecutorOptions } from "../executors.ts";
import type { JobKind, JobOf } from "../job.ts";
import { modelJobLoader, referenceTo } from "./model-jobs.ts";

type Options = SimulateOptions & { readonly signal: AbortSignal };

export const simulateOn = (
  executorOptions: ExecutorOptions,
  loaded: Loaded,
  options: Options,
): Promise<SimulateReport> =>
  simulateModel(searchRunnerFor(executorOptions, loaded, options), loaded.model, options);

const onAssumption = (text: string): void => printWarning(`assuming that ${text}`);

export const guidedSearches: JobKind<JobOf<"search">, GuidedResult> = {
  isRepeatable: true,
  load: modelJobLoader((model) => {
    let searcher: GuidedSearcher | undefined;
    return async (
      { options, index, maxMemory: requestedMiB },
      { processes, maxMemory: sharedBytes },
    ) => {
      searcher ??= new GuidedSearcher(instanceOf(model, selectionOf(options)), options);
      const maxMemory = sharedBytes ?? (requestedMiB ?? partOfMemory(processes, host)) * 2 ** 20;
      const result = await searcher.search(index, { timeout: Infinity, maxMemory });
      const isShared = processes > 1 && (sharedBytes !== undefined || requestedMiB === null);
      return isShared && isOutOfMemory(result) ? null : result;
    };
  }),
  statusOf: ({ stopped, found }) => {
    if (stopped !== null) return "partial";
    return found === null ? "complete" : "final";
  },
  isLasting: ({ stopped }) => stopped === null,
};

/**
 * The CPU time after which a simulation that is split into jobs forks workers; with `--jobs` it
 * forks at once. Each worker must load the model and fill its own caches of rule results, so always
 * forking at once would double the cost of finding most bugs.
 */
const FORK_DELAY_SECONDS = 4;

const cpuSeconds = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
};

const searchRunnerFor = (
  executorOptions: ExecutorOptions,
  loaded: Loaded,
  given: Options,
): SearchRunner => {
  const reference = referenceTo(loaded);
  const stopped = cancellationBy(given);
  return ({ count, options, maxMemory, run }) => {
    const forkAt = cpuSeconds() + (executorOptions.jobs === undefined ? FORK_DELAY_SECONDS : 0);
    const common = { ...reference, options, maxMemory: given.maxMemory ?? null };
    return executorFor(executorOptions)({
      kind: guidedSearches,
      subject: splitReference(reference.model).file,
      count,
      jobAt: (index) => ({ kind: "search", ...common, index }),
      runHere: async (index, { processes, signal }) => {
        const result = await run(index, { signal, maxMemory: maxMemory / processes });
        return processes > 1 && isOutOfMemory(result) ? null : result;
      },
      unfinished: async (_, why) => ({ counts: noCounts(), found: null, stopped: why }),
      nameOf: (index) => `${loaded.model.name}, search ${index + 1}`,
      signal: given.signal,
      stopped,
      maxMemory,
      isForkDue: () => cpuSeconds() >= forkAt,
      onAssumption,
    });
  };
};
