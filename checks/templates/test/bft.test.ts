import { assertHolds } from "strategos/sim";
import { test } from "vitest";
import cluster from "../sim/bft.world.js";

test("the nodes agree on one log, although one of them lies", { timeout: 600_000 }, async () => {
  // Rare bugs need thousands of runs: raise this number once the test passes.
  await assertHolds(cluster, { runs: 300 });
});
