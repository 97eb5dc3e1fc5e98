import type { World, WorldOptions, WorldReport } from "../../../checks/sim.ts";
import { type JobRunner, simulate } from "../../../checks/sim/search/simulate.ts";
import { IS_NIGHTLY } from "../../support/tiers.ts";

/**
 * Begins with the random run in which a search is known to find its violation, if its plan has that
 * run. An outdated index costs only time.
 */
export const knownRunFirst = (index = -1): JobRunner =>
  async function* (jobs, searcher, afterRun) {
    if (jobs.some((job) => job.kind === "random" && job.from <= index && index < job.to)) {
      const counts = await searcher.run({ kind: "random", from: index, to: index + 1 }, afterRun);
      if (counts.found !== null) yield counts;
    }
    for (const job of jobs) yield searcher.run(job, afterRun);
  };

/** Like `simulate`, but begins with the given random run, except in the soak. */
export const simulateFromRun = (
  index: number | undefined,
  world: World,
  options: WorldOptions = {},
): Promise<WorldReport> => simulate(world, options, IS_NIGHTLY ? undefined : knownRunFirst(index));
