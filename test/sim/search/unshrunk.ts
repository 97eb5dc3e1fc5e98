/** Searches for tests that ignore how short a counterexample is. Shrinking takes hundreds of runs. */
import type { World, WorldOptions, WorldReport } from "../../../checks/sim.ts";
import { tokenOf } from "../../../checks/sim/kernel/token.ts";
import { type JobRunner, simulate } from "../../../checks/sim/search/simulate.ts";
import { IS_NIGHTLY } from "../../support/tiers.ts";
import { knownRunFirst } from "./known-run.ts";

interface Violation {
  readonly property: string;
  readonly token: string;
}

/**
 * The first violation of a search, which only the soak shrinks. Throws if there is none.
 * @param knownRun the index of a random run that is known to find it.
 */
export const firstViolation = async (
  world: World,
  options: WorldOptions,
  knownRun?: number,
): Promise<Violation> => {
  let first = null as Violation | null;
  const stopAtViolation: JobRunner = async function* (jobs, searcher, afterRun) {
    for await (const counts of knownRunFirst(knownRun)(jobs, searcher, afterRun)) {
      if (counts.found?.kind === "violation") {
        first = { property: counts.found.property, token: tokenOf(counts.found.schedule) };
        counts.found = { kind: "stop", stopped: "interrupt" };
      }
      yield counts;
    }
  };

  const report = await simulate(world, options, IS_NIGHTLY ? undefined : stopAtViolation);
  if (first !== null) return first;

  const { verdict, property, schedule, problem } = report;
  if (verdict !== "violated") throw new Error(`no violation, but ${problem?.message ?? verdict}`);
  return { property: property!, token: schedule!.token };
};

/** The report of a replay of the first violation that a search finds. */
export const replayFirstViolation = async (
  world: World,
  options: WorldOptions,
  knownRun?: number,
): Promise<WorldReport> => {
  const { token } = await firstViolation(world, options, knownRun);
  const { runs: _runs, seed: _seed, deviations: _deviations, ...bounds } = options;
  return simulate(world, { ...bounds, replay: token });
};
