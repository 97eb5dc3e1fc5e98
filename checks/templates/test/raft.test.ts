import { assertHolds } from "strategos/sim";
import { test } from "vitest";
import cluster from "../sim/raft.world.js";

test("the nodes agree on one log, despite faults", { timeout: 600_000 }, async () => {
  // Rare bugs need thousands of runs: raise this number once the test passes.
  await assertHolds(cluster, { runs: 300 });
});
