/** Shares the cores among processes, and among the threads within one search. */
import { realpathSync } from "node:fs";
import { usableCores } from "../base/host/machine.ts";
import { moduleFile } from "../base/host/paths.ts";
import { orNull } from "../base/values.ts";
import type { CheckOptions } from "../results/report.ts";

/**
 * The number of processes to use. An in-process test, unlike the real CLI, cannot fork workers.
 * @param requested by default, the number of usable cores.
 */
export const processesFor = (requested: number | undefined): number =>
  orNull(isProgram) ? (requested ?? usableCores()) : 1;

const isProgram = (): boolean =>
  realpathSync(process.argv[1] ?? "") === realpathSync(moduleFile("checks/cli/main"));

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
