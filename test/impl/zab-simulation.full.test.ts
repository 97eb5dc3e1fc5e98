import { describe, expect, it } from "vitest";
import zab, { type ZabOptions } from "../../impl/consensus/zab.ts";
import { prngOf } from "../fuzz/prng.ts";
import { IS_SHORT_RUN, sized } from "../support/tiers.ts";
import { runRandomSchedule } from "./random-schedule.ts";

const RUNS = sized(10, 1_000);

/** Limits that a few short commands reach, so that batches, evictions and snapshots are common. */
const SMALL = {
  batchLengthMax: 250,
  windowLengthMax: 400,
  backlogLengthMax: 2_000,
  tailLength: 1,
  tailLengthMax: 500,
};

describe("simulated ZAB servers", () => {
  it.skipIf(IS_SHORT_RUN).each<[number, Partial<ZabOptions>]>([
    [3, {}],
    [3, SMALL],
    [4, { ...SMALL, windowLengthMax: 1, tailLength: 500 }],
    [5, SMALL],
  ])("stay safe under faults, and converge afterwards: %d with %j", (size, options) => {
    const runs = Array.from({ length: RUNS }, (_, run) =>
      runRandomSchedule(zab(options), prngOf(size, run), { size, ticks: 600 }),
    );
    const total = (what: keyof (typeof runs)[0]) =>
      runs.reduce((sum, counts) => sum + counts[what], 0);
    expect(Math.min(total("acknowledged"), total("reads"))).toBeGreaterThan(10 * RUNS);
    expect(Math.min(total("installed"), total("terms"))).toBeGreaterThan(RUNS);
  });
});
