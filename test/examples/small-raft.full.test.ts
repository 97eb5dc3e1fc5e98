import { describe, expect, it } from "vitest";
import { simulate } from "../../checks/sim.ts";
import { RAFT_BUGS, type RaftBug, smallRaft } from "../../examples/consensus/small-raft.ts";
import { runs } from "../support/tiers.ts";
import { simulateFromRun } from "../sim/search/known-run.ts";

/** The seeds and the random runs that show the rarer bugs. */
const KNOWN_RUNS: Partial<Record<RaftBug, [seed: number, run: number]>> = {
  "figure-8": [3, 28],
  "vote-not-saved": [3, 47],
  "stale-reply-counted": [1, 191],
  "vote-counted-twice": [3, 51],
};

describe("the small Raft", { timeout: 600_000 }, () => {
  it.each(Object.keys(RAFT_BUGS) as RaftBug[])(
    "shows the bug %s within the default runs, in at most ten deviations",
    async (bug) => {
      const [seed, run] = KNOWN_RUNS[bug] ?? [3];
      const { schedule, property } = await simulateFromRun(run, smallRaft(bug), { seed });
      expect(schedule?.deviations.length).toBeLessThanOrEqual(10);
      expect(property).not.toBe("no uncaught error");
    },
  );

  it.each(["unreliable", "ordered", "reliable"] as const)("passes on %s links", async (links) => {
    const options = { runs: runs({ usual: 60, nightly: 3_000 }) };
    expect((await simulate(smallRaft(undefined, { links }), options)).verdict).toBe(
      "nothing-found",
    );
  });
});
