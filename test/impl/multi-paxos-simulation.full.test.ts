import { describe, expect, it } from "vitest";
import multiPaxos, { type Options } from "../../impl/consensus/multi-paxos.ts";
import { prngOf } from "../fuzz/prng.ts";
import { sampled, sized } from "../support/tiers.ts";
import { PARTITIONS_ONLY, runRandomSchedule } from "./random-schedule.ts";

const RUNS = sized(20, 1_000);

/** Makes promises, retransmissions and catch-up take several messages, and snapshots necessary. */
const SMALL = { batchLengthMax: 100, tailLength: 0, window: 3, backlogLengthMax: 100 };

describe("simulated Multi-Paxos servers", () => {
  it.each<[number, Partial<Options>]>(
    sampled(
      [
        [5, {}],
        [3, { ...SMALL, leaseReads: true }],
        [5, { ...SMALL, preVote: false }],
        [3, { tailLength: 300, preVote: false, checkQuorum: false }],
        [4, { ...SMALL, identify: (command) => [0, Math.ceil(Number(command.slice(1)) / 4)] }],
      ],
      2,
    ),
  )("stay safe under faults, and converge afterwards: %d with %j", (size, options) => {
    const runs = Array.from({ length: RUNS }, (_, run) =>
      runRandomSchedule(multiPaxos(options), prngOf(1, run), { size }),
    );
    const mean = (what: keyof (typeof runs)[0]) =>
      runs.reduce((sum, counts) => sum + counts[what], 0) / RUNS;
    expect(Math.min(mean("acknowledged"), mean("reads"))).toBeGreaterThan(10);
    expect(Math.min(mean("installed"), mean("terms"))).toBeGreaterThan(1);
  });

  it("elect a leader although two lagging servers need many pages of promises", () => {
    const protocol = multiPaxos({ ...SMALL, preVote: false });
    expect(runRandomSchedule(protocol, prngOf(1, 725), { size: 5 }).acknowledged).toBeGreaterThan(
      0,
    );
  });

  it("never serve a stale read under an expired lease", () => {
    const options = { ticks: 600, probabilities: PARTITIONS_ONLY, clockDrift: 0.1 };
    for (let run = 0; run < RUNS; run++) {
      const counts = runRandomSchedule(multiPaxos({ leaseReads: true }), prngOf(1, run), options);
      expect(counts.reads).toBeGreaterThan(0);
    }
  });
});
