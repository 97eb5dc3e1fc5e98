/** The options that repeat one run of a world. */
import type { WorldOptions } from "../../results/world-report.ts";

/** The options that only a search has. All others determine the run, so a replay keeps them. */
const OF_SEARCH = new Set(["seed", "runs", "deviations", "replay", "timeout", "signal", "onRuns"]);

export const replayOptions = (options: WorldOptions, token: string): WorldOptions => ({
  replay: token,
  ...Object.fromEntries(
    Object.entries(options).filter(([name, value]) => !OF_SEARCH.has(name) && value !== undefined),
  ),
});
