import { describe, expect, it } from "vitest";
import { prngOf } from "../fuzz/prng.ts";
import { sized } from "../support/tiers.ts";
import { PARTITIONS_ONLY, Simulator } from "./multi-paxos/simulator.ts";

const RUNS = sized(30, 2_000);

describe("five simulated Multi-Paxos servers", () => {
  it.each([
    { checkQuorum: true },
    { checkQuorum: false },
    { checkQuorum: true, window: 1, batchSizeMax: 2 },
  ])("stay safe under faults, and converge afterwards: %j", (options) => {
    const count = { applied: 0, reads: 0, installed: 0 };
    for (let run = 0; run < RUNS; run++) {
      const simulator = new Simulator(prngOf(1, run), options);
      simulator.runWithFaults(300);
      expect(simulator.runUntilConverged(2_000), `run ${run}`).toBe(true);
      for (const what of ["applied", "reads", "installed"] as const)
        count[what] += simulator.count[what];
    }
    expect(Math.min(count.applied, count.reads)).toBeGreaterThan(10 * RUNS);
    expect(count.installed).toBeGreaterThan(RUNS);
  });

  it("never serve a stale read under an expired lease", () => {
    for (let run = 0; run < RUNS; run++) {
      const simulator = new Simulator(prngOf(1, run), {});
      simulator.runWithFaults(600, PARTITIONS_ONLY);
      expect(simulator.runUntilConverged(2_000), `run ${run}`).toBe(true);
    }
  });
});
