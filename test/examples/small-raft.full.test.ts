import { describe, expect, it } from "vitest";
import { simulate } from "../../checks/sim.ts";
import { RAFT_BUGS, type RaftBug, smallRaft } from "../../examples/consensus/small-raft.ts";
import { runs } from "../support/tiers.ts";

describe("the small Raft", { timeout: 600_000 }, () => {
  it.each(Object.keys(RAFT_BUGS) as RaftBug[])(
    "shows the bug %s within the default runs, in at most ten deviations",
    async (bug) => {
      const { schedule, property } = await simulate(smallRaft(bug), { seed: 3 });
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
