import type { World, WorldOptions, WorldReport } from "../../../checks/sim.ts";
import { type JobRunner, simulate } from "../../../checks/sim/search/simulate.ts";
import { IS_NIGHTLY } from "../../support/tiers.ts";

/**
 * Like `simulate`, but begins with the random run in which the search is known to find its
 * violation, if its plan has that run. An outdated index costs only time. The nightly run ignores it.
 */
export const simulateFromRun = (
  index: number | undefined,
  world: World,
  options: WorldOptions = {},
): Promise<WorldReport> => {
  if (index === undefined || IS_NIGHTLY) return simulate(world, options);

  const knownFirst: JobRunner = async function* (jobs, searcher, afterRun) {
    if (jobs.some((job) => job.kind === "random" && job.from <= index && index < job.to)) {
      const counts = await searcher.run({ kind: "random", from: index, to: index + 1 }, afterRun);
      if (counts.found !== null) yield counts;
    }
    for (const job of jobs) yield searcher.run(job, afterRun);
  };
  return simulate(world, options, knownFirst);
};
