/** Runs the searches of a guided simulation in parallel. */
import { modelDigest } from "../analyses/check/identity.ts";
import type { Searches, SearchRunner } from "../analyses/simulate/guided/guided.ts";
import { isOutOfMemory, type Searched } from "../analyses/simulate/guided/searcher.ts";
import type { Loaded } from "../io/loaders/load-model.ts";
import { OrderedPool, type Tasks } from "./ordered-pool.ts";
import { jobsOf, startWorker } from "./start-worker.ts";

/**
 * The CPU seconds of searching after which workers are forked, unless `--jobs` asks for them. Each
 * has to load the model and fill its own memos, which would double the cost of most bugs.
 */
const WORKER_DELAY = 4;
/** No more processes are used than can have this many bytes each. */
const LEAST_SHARE = 2 ** 29;

/** @param requested the number of processes; by default, the number of cores. */
export const searchRunnerFor =
  (requested: number | undefined, loaded: Loaded, signal: AbortSignal): SearchRunner =>
  (searches) => {
    const jobs = Math.min(jobsOf(requested), Math.floor(searches.maxMemory / LEAST_SHARE));
    const forkAt = cpuSeconds() + (requested === undefined ? WORKER_DELAY : 0);
    const pool = new OrderedPool(tasksOf(searches, loaded, signal));
    return pool.results(jobs, () => cpuSeconds() >= forkAt);
  };

const cpuSeconds = (): number => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
};

const tasksOf = (
  { count, options, maxMemory, run }: Searches,
  loaded: Loaded,
  interrupt: AbortSignal,
): Tasks<Searched> => {
  const model = loaded.module ?? loaded.model.name;
  const digest = modelDigest(loaded.model);
  return {
    count,
    runHere: (index, processes, signal) =>
      run(index, {
        signal: AbortSignal.any([interrupt, signal]),
        maxMemory: maxMemory / processes,
      }),
    fork: () => {
      const worker = startWorker("worker", model);
      return { worker, isReady: worker.started.then(({ kind }) => kind === "ready") };
    },
    runIn: async (worker, index, processes) => {
      const share = maxMemory / processes;
      const reply = await worker.run({ kind: "search", model, options, index, maxMemory: share });
      // The digest differs if the model's file changed before the worker loaded it.
      return reply.kind === "searched" && reply.digest === digest ? reply.searched : null;
    },
    statusOf: (searched) => {
      if (searched.stopped !== null) return isOutOfMemory(searched) ? "out-of-memory" : "partial";
      return searched.found === null ? "complete" : "final";
    },
  };
};
