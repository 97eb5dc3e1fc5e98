import { describe, expect, it } from "vitest";
import { diceOf } from "../fuzz/dice.ts";
import { sized } from "../support/night.ts";
import { RIVALRY, Weather } from "./multi-paxos/weather.ts";

const RUNS = sized(30, 2_000);

describe("five simulated Multi-Paxos servers", () => {
  it.each([
    { checkQuorum: true },
    { checkQuorum: false },
    { checkQuorum: true, window: 1, batchSizeMax: 2 },
  ])("stay safe under faults, and converge afterwards: %j", (options) => {
    const count = { applied: 0, reads: 0, installed: 0 };
    for (let run = 0; run < RUNS; run++) {
      const weather = new Weather(diceOf(1, run), options);
      weather.storm(300);
      expect(weather.clear(2_000), `run ${run}`).toBe(true);
      for (const what of ["applied", "reads", "installed"] as const)
        count[what] += weather.count[what];
    }
    expect(Math.min(count.applied, count.reads)).toBeGreaterThan(10 * RUNS);
    expect(count.installed).toBeGreaterThan(RUNS);
  });

  it("never serve a stale read under an expired lease", () => {
    for (let run = 0; run < RUNS; run++) {
      const weather = new Weather(diceOf(1, run), {});
      weather.storm(600, RIVALRY);
      expect(weather.clear(2_000), `run ${run}`).toBe(true);
    }
  });
});
