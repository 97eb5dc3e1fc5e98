/**
 * Runs each replicated log under seeded random faults. A run fails unless the servers stay safe,
 * and converge afterwards.
 */
import { expect, it } from "vitest";
import multiPaxos, { type Options } from "../../impl/consensus/multi-paxos.ts";
import raft from "../../impl/consensus/raft.ts";
import zab, { type ZabOptions } from "../../impl/consensus/zab.ts";
import { type Prng, prngOf } from "../fuzz/prng.ts";
import { runs } from "../support/tiers.ts";
import { PARTITIONS_ONLY, runRandomSchedule, SMALL } from "./random-schedule.ts";

type Counts = ReturnType<typeof runRandomSchedule>;

interface Series {
  readonly name: string;
  readonly runs: number;
  readonly seed: number;
  readonly run: (prng: Prng) => Counts;
  /** What the mean of the runs must exceed, so that they do not pass by doing nothing. */
  readonly meanAbove?: Partial<Counts>;
  /** What every run must exceed. */
  readonly eachAbove?: Partial<Counts>;
}

const RUNS = {
  raft: runs({ usual: 5, nightly: 150 }),
  multiPaxos: runs({ usual: 20, nightly: 1_000 }),
  zab: runs({ usual: 10, nightly: 1_000 }),
};
const BUSY = { acknowledged: 10, reads: 10, installed: 1, terms: 1 };
const EXPIRING_LEASES = { ticks: 600, probabilities: PARTITIONS_ONLY, clockDrift: 0.1 };

/** Every combination of Raft's optional extensions. */
const RAFT_EXTENSIONS = [true, false].flatMap((preVote) =>
  [true, false].flatMap((checkQuorum) =>
    [true, false].flatMap((noOp) =>
      [true, false].flatMap((syncsLater) =>
        [0, 3].map((window) => ({ preVote, checkQuorum, noOp, syncsLater, window })),
      ),
    ),
  ),
);

/** Makes promises, retransmissions and catch-up take several messages, and snapshots necessary. */
const SMALL_PAXOS = { batchLengthMax: 100, tailLength: 0, window: 3, backlogLengthMax: 100 };
const PAXOS_CLUSTERS: readonly (readonly [number, Partial<Options>])[] = [
  [5, {}],
  [3, { ...SMALL_PAXOS, leaseReads: true }],
  [5, { ...SMALL_PAXOS, preVote: false }],
  [3, { tailLength: 300, preVote: false, checkQuorum: false }],
  [4, { ...SMALL_PAXOS, identify: (command) => [0, Math.ceil(Number(command.slice(1)) / 4)] }],
];

/** Limits that a few short commands reach, so that batches, evictions and snapshots are common. */
const SMALL_ZAB = { ...SMALL, batchLengthMax: 250, tailLength: 1, tailLengthMax: 500 };
const ZAB_CLUSTERS: readonly (readonly [number, Partial<ZabOptions>])[] = [
  [3, {}],
  [3, SMALL_ZAB],
  [4, { ...SMALL_ZAB, windowLengthMax: 1, tailLength: 500 }],
  [5, SMALL_ZAB],
];

const SERIES: readonly Series[] = [
  ...[...RAFT_EXTENSIONS.entries()].map(([seed, options]): Series => ({
    name: `Raft with ${JSON.stringify(options)}`,
    runs: RUNS.raft,
    seed,
    run: (prng) =>
      runRandomSchedule(raft({ ...SMALL, ...options, leaseReads: options.checkQuorum }), prng),
    meanAbove: { applied: 1, reads: 1 },
  })),
  ...Object.entries({ default: {}, small: SMALL }).map(([limits, options]): Series => ({
    name: `Raft with the default extensions and ${limits} limits`,
    runs: 4 * RUNS.raft,
    seed: 100,
    run: (prng) => runRandomSchedule(raft(options), prng),
    meanAbove: { installed: 0.25 },
  })),
  {
    name: "Raft, if two of five servers join later",
    runs: 4 * RUNS.raft,
    seed: 101,
    run: (prng) => runRandomSchedule(raft(SMALL), prng, { peers: [0, 1, 2] }),
    meanAbove: { acknowledged: 2.5 },
  },
  ...[true, false].map((preVote): Series => ({
    name: `Raft with leases that expire, preVote: ${preVote}`,
    runs: 2 * RUNS.raft,
    seed: 1,
    run: (prng) => runRandomSchedule(raft({ preVote, leaseReads: true }), prng, EXPIRING_LEASES),
    eachAbove: { reads: 0 },
  })),
  ...PAXOS_CLUSTERS.map(([size, options]): Series => ({
    name: `Multi-Paxos on ${size} servers with ${JSON.stringify(options)}`,
    runs: RUNS.multiPaxos,
    seed: 1,
    run: (prng) => runRandomSchedule(multiPaxos(options), prng, { size }),
    meanAbove: BUSY,
  })),
  {
    name: "Multi-Paxos with leases that expire",
    runs: runs({ usual: 20, nightly: 1_000 }),
    seed: 1,
    run: (prng) => runRandomSchedule(multiPaxos({ leaseReads: true }), prng, EXPIRING_LEASES),
    eachAbove: { reads: 0 },
  },
  ...ZAB_CLUSTERS.map(([size, options]): Series => ({
    name: `ZAB on ${size} servers with ${JSON.stringify(options)}`,
    runs: RUNS.zab,
    seed: size,
    run: (prng) => runRandomSchedule(zab(options), prng, { size, ticks: 600 }),
    meanAbove: BUSY,
  })),
];

it.each(SERIES.map((series) => [series.name, series] as const))(
  "%s stays safe under faults, and converges afterwards",
  (_, { runs: length, seed, run, meanAbove = {}, eachAbove = {} }) => {
    const all = Array.from({ length }, (__, at) => run(prngOf(seed, at)));
    const countsOf = (what: string) => all.map((counts) => counts[what as keyof Counts]);
    for (const [what, bound] of Object.entries(meanAbove))
      expect(countsOf(what).reduce((a, b) => a + b) / length, what).toBeGreaterThan(bound);
    for (const [what, bound] of Object.entries(eachAbove))
      expect(Math.min(...countsOf(what)), what).toBeGreaterThan(bound);
  },
);

it("Multi-Paxos elects a leader although two lagging servers need many pages of promises", () => {
  const log = multiPaxos({ ...SMALL_PAXOS, preVote: false });
  expect(runRandomSchedule(log, prngOf(1, 725), { size: 5 }).acknowledged).toBeGreaterThan(0);
});
