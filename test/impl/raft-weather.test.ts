import { describe, expect, it } from "vitest";
import type { Options } from "../../impl/consensus/raft/options.ts";
import { diceOf } from "../fuzz/dice.ts";
import { sized } from "../support/night.ts";
import { RIVALRY, Weather } from "./raft/weather.ts";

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
      const weather = new Weather(diceOf(1, run), options);
      weather.storm(300);
      expect(weather.clear(2_000), `run ${run}`).toBe(true);
      committed += weather.committed;
      reads += weather.answeredReads;
    }
    expect(Math.min(committed, reads)).toBeGreaterThan(10 * RUNS);
  });

  it.each([true, false])(
    "never serve a stale read under an expired lease, preVote: %s",
    (preVote) => {
      for (let run = 0; run < RUNS; run++) {
        const weather = new Weather(diceOf(1, run), { preVote });
        weather.storm(600, RIVALRY);
        expect(weather.clear(2_000), `run ${run}`).toBe(true);
      }
    },
  );
});
