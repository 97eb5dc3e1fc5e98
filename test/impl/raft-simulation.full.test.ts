import { describe, expect, it } from "vitest";
import type { Options } from "../../impl/consensus/raft/options.ts";
import { prngOf } from "../fuzz/prng.ts";
import { sized } from "../support/tiers.ts";
import { PARTITIONS_ONLY, Simulator } from "./raft/simulator.ts";

const RUNS = sized(20, 1_000);

/** Every combination of Raft's optional extensions. */
const choices: readonly Partial<Options>[] = [true, false].flatMap((preVote) =>
  [true, false].flatMap((checkQuorum) =>
    [true, false].flatMap((noOp) =>
      [true, false].flatMap((syncsLater) =>
        [0, 3].map((window) => ({
          preVote,
          checkQuorum,
          noOp,
          syncsLater,
          window,
          batchLengthMax: 10,
        })),
      ),
    ),
  ),
);

describe("five simulated Raft servers", () => {
  it.each(choices)("stay safe under faults, and converge afterwards: %j", (options) => {
    let [committed, reads] = [0, 0];
    for (let run = 0; run < RUNS; run++) {
      const simulator = new Simulator(prngOf(1, run), options);
      simulator.runWithFaults(300);
      expect(simulator.runUntilConverged(2_000), `run ${run}`).toBe(true);
      committed += simulator.committed;
      reads += simulator.servedReads;
    }
    expect(Math.min(committed, reads)).toBeGreaterThan(10 * RUNS);
  });

  it.each([true, false])(
    "never serve a stale read under an expired lease, preVote: %s",
    (preVote) => {
      for (let run = 0; run < RUNS; run++) {
        const simulator = new Simulator(prngOf(1, run), { preVote });
        simulator.runWithFaults(600, PARTITIONS_ONLY);
        expect(simulator.runUntilConverged(2_000), `run ${run}`).toBe(true);
      }
    },
  );
});
