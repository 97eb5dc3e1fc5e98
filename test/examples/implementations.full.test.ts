/** A sample of the consensus tests of `impl`. The nightly stage `consensus` takes many more runs. */
import { describe, expect, it } from "vitest";
import { simulate, type World } from "../../checks/sim.ts";
import bully, { splitBrain, staleVictory } from "../../examples/consensus/bully.ts";
import multiPaxos from "../../examples/consensus/multi-paxos.ts";
import pbft, { oneLiar, smallQuorum, twoTwins } from "../../examples/consensus/pbft.ts";
import raft from "../../examples/consensus/raft.ts";
import zab from "../../examples/consensus/zab.ts";
import { runs } from "../support/tiers.ts";
import { replayFirstViolation } from "../sim/search/unshrunk.ts";

const LOG_EVENTS = ["commits", "restarts", "snapshots", "restores", "reads"] as const;
const RUNS = runs({ usual: 16, nightly: 40 });

describe("the contract raises no alarm for", () => {
  it.each([
    ["Raft", raft, [...LOG_EVENTS, "membershipChanges"]],
    ["Multi-Paxos", multiPaxos, LOG_EVENTS],
    ["ZAB", zab, LOG_EVENTS],
    ["PBFT with one twin among four", pbft, LOG_EVENTS],
    ["PBFT with one liar among four", oneLiar, [...LOG_EVENTS, "lies"]],
    ["Bully under its assumptions", bully, []],
  ] as const)("%s", async (_, world, events) => {
    const { verdict, reason, vacuity, coverage } = await simulate(world, { runs: RUNS });

    expect({ verdict, reason, vacuity }).toEqual({
      verdict: "nothing-found",
      reason: null,
      vacuity: [],
    });
    expect(coverage.consensus!.elections).toBeGreaterThan(RUNS);
    expect(events.filter((event) => !coverage.consensus![event])).toEqual([]);
  });
});

/** Finds a violation of one property, checks that its token replays it, and returns its reason. */
const reasonFor = async (world: World, property: string, knownRun?: number) => {
  const report = await replayFirstViolation(world, { properties: [property] }, knownRun);
  expect([report.verdict, report.property]).toEqual(["violated", property]);
  return report.reason;
};

it("forks the two correct replicas of PBFT with two twins among four", async () => {
  expect(await reasonFor(twoTwins, "agreement", 12)).toMatch(/^n[34] .* at index \d+, and n[34] /);
});

it("forks PBFT with one twin if a majority is a quorum", async () => {
  expect(await reasonFor(smallQuorum, "agreement")).toMatch(/^n[2-5] .* at index \d+, and n[2-5] /);
});

it("finds two simultaneous leaders of Bully", async () => {
  expect(await reasonFor(splitBrain, "one leader at a time")).toMatch(/lead at the same time/);
});

it("finds a node of Bully that follows a former leader forever", async () => {
  expect(await reasonFor(staleVictory, "progress")).toMatch(/n3 leads, but n1 follows n2/);
});

it("lets a server of ZAB join a leader and a follower that left different elections", async () => {
  const replay = [
    "v4; 340567; after n3 #15=crash 5",
    "after n2 #37=crash 5; after n1 #41=crash 5; after n3 #54=crash 5",
    "after n1 #51=crash 5; after n2 #51=crash 5; after n2 #58=crash 5",
    "after n2 #67=crash 5; after n1 #78=crash 5; after n1 #87=crash 5",
    "after n3 #92=crash 5; after n1 #100=crash 5; before n1 #83=partition 150 n1",
    "before n1 #88=partition 150 n1; before n1 #95=partition 150 n1; after n1 #123=crash 5",
    "before n2 #100=pause 150 io; after n3 #128=crash 5; before n2 #101=pause 150 io",
    "message n3>n1 #58=drop; message n1>n3 #93=drop",
  ].join("; ");

  expect(await simulate(zab, { replay })).toMatchObject({ verdict: "nothing-found", reason: null });
});
