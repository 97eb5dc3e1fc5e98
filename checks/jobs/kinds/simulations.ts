/**
 * Runs the random simulation of a model as jobs. In a *guided* simulation, random runs continue
 * from rare states that earlier runs have reached. It consists of independent searches, each of
 * which is a job. An unguided simulation cannot be split.
 */
import { selectionOf } from "../../analyses/check/identity.ts";
import { noCounts } from "../../analyses/simulate/coverage.ts";
import {
  isOutOfMemory,
  type GuidedResult,
  GuidedSearcher,
  type SearchRunner,
} from "../../analyses/simulate/guided/searcher.ts";
import { UNGUIDED_BUDGET, simulate, simulateModel } from "../../analyses/simulate/simulate.ts";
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
  executorOptions.queue !== undefined && options.guided === false
    ? simulateAsOneJob(executorOptions, loaded, options)
    : simulateModel(searchRunnerFor(executorOptions, loaded, options), loaded.model, options);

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

/**
 * An unguided simulation, as a single job. It cannot be split, because each
 * random run avoids the states that earlier runs have visited.
 */
export const unguidedSimulations: JobKind<JobOf<"simulate">, SimulateReport> = {
  isRepeatable: false,
  load: modelJobLoader((model) => (job) => simulate(model, job.options)),
  statusOf: () => "final",
  isLasting: ({ stopped }) => stopped === null,
};

/**
 * The extra time to wait for a queued job's result, on top of the job's own timeout. A worker needs
 * this time to pick up the job and to send the result.
 */
const GRACE_SECONDS = 10;

const simulateAsOneJob = async (
  executorOptions: ExecutorOptions,
  loaded: Loaded,
  given: Options,
): Promise<SimulateReport> => {
  const { signal, onRuns: _, ...options } = given;
  const { model } = loaded;
  const reference = referenceTo(loaded);

  // Simulating no runs validates the options and the model before anything is queued.
  const emptyReport = await simulate(model, { ...options, runs: 0 });
  const random = { ...emptyReport.random, runs: options.runs ?? UNGUIDED_BUDGET.runs };
  if (emptyReport.problem !== null) return { ...emptyReport, random };

  printWarning(
    "unguided schedules depend on each other, so one worker runs them all; remove --no-guided to use many",
  );
  const reports = executorFor(executorOptions)<SimulateReport>({
    kind: unguidedSimulations,
    subject: splitReference(reference.model).file,
    count: 1,
    jobAt: () => ({ kind: "simulate", ...reference, options }),
    runHere: () => simulate(model, { ...options, signal }),
    unfinished: async (__, stopped) => ({
      ...emptyReport,
      random,
      verdict: "budget-exceeded",
      stopped,
    }),
    nameOf: () => model.name,
    signal,
    stopped: cancellationBy({ signal, timeout: (options.timeout ?? Infinity) + GRACE_SECONDS }),
    onAssumption,
  });
  for await (const report of reports) return report;
  throw new Error("a batch of one job has yielded nothing");
};
