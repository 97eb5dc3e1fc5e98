/** The option `--threads`: the threads within one search. */
import { usableCores } from "../base/host/cores.ts";
import type { CheckOptions } from "../results/report.ts";

/** Threads take time to start and to warm up, which a shorter search would not win back. */
const DEFAULT_AFTER_SECONDS = 1;
/** Each thread takes 10 MiB and compiles the inner loop again, which more would not win back. */
const MAX_DEFAULT_THREADS = 16;

/**
 * Gives a search its share of the cores, unless the user has chosen a number of threads.
 * @param searches how many run on this machine at once.
 */
export const withThreads = <Options extends Pick<CheckOptions, "workers">>(
  options: Options,
  searches = 1,
  cores: number = usableCores(),
): Options => {
  if (options.workers !== undefined) return options;
  const workers = Math.min(MAX_DEFAULT_THREADS, coresForEach(searches, cores));
  return { ...options, workers, workersAfter: DEFAULT_AFTER_SECONDS };
};

export const coresForEach = (users: number, cores: number = usableCores()): number =>
  Math.max(1, Math.floor(cores / users));
