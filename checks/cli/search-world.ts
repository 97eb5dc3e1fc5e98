/** Searches a world on all cores with a progress line, and lets Ctrl-C stop it. */
import { counted } from "../base/text.ts";
import type { LoadedWorld } from "../io/loaders/load-world.ts";
import { worldRunnerFor } from "../jobs/world-pool.ts";
import { secondsText } from "../reports/render/numbers.ts";
import { progressLine } from "../reports/render/progress.ts";
import type { WorldOptions, WorldReport } from "../results/world-report.ts";
import { simulateWith } from "../sim/search/simulate.ts";
import type { QueueFlags } from "./options/queue-option.ts";
import { onInterrupt } from "../io/process/interrupt.ts";

/** `jobs` is the number of processes; by default, the number of cores. */
export const searchWorld = async (
  loaded: LoadedWorld,
  options: WorldOptions,
  { jobs, queue }: QueueFlags & { readonly jobs?: number } = {},
): Promise<WorldReport> => {
  const { world } = loaded;
  const { signal, stopListening } = onInterrupt();
  const { showText, clear } = progressLine(world.name);
  // The count drops when this process gives up a job that a worker has finished first.
  let most = 0;
  const onRuns = (done: number, seconds: number): void => {
    most = Math.max(most, done);
    showText?.(`${counted(most, "run")}, ${secondsText(seconds)}`, seconds);
  };
  try {
    const runner = queue
      ? (await import("../jobs/queue/runners.ts")).worldRunnerOn(queue, loaded, {
          ...options,
          signal,
        })
      : worldRunnerFor(jobs, loaded);
    return await simulateWith(runner, world, { ...options, signal, onRuns });
  } finally {
    clear();
    stopListening();
  }
};
