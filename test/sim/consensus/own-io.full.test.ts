/** The contract with code that has its own sockets and files. */
import { describe, expect, it } from "vitest";
import { consensus, type ConsensusOptions, simulate } from "../../../checks/sim.ts";
import { replayFirstViolation } from "../search/unshrunk.ts";

/** Enough to lose a command without the sync, and for each kind of fault to occur. */
const SAMPLE = { runs: 100 };

const logOver = (transport: string, flush: boolean, options: Partial<ConsensusOptions>) =>
  consensus({
    electionTimeout: 100,
    tolerance: 0,
    duration: 600,
    faults: { powerLoss: 2 },
    start: async (node) =>
      (await node.host.import("./own-io.ts")).startPrimary(node, transport, flush),
    ...options,
  });

describe.for([
  ["tcp", "tcp"],
  ["http", "tcp"],
  ["udp", "unreliable"],
] as const)("a log over %s", ([transport, links]) => {
  it("passes if it syncs its file", async () => {
    expect(await simulate(logOver(transport, true, { links }), SAMPLE)).toMatchObject({
      problem: null,
      reason: null,
      vacuity: [],
      verdict: "nothing-found",
    });
  });

  it("loses a command otherwise", async () => {
    const report = await replayFirstViolation(logOver(transport, false, { links }), SAMPLE);
    expect(report).toMatchObject({ problem: null, property: "agreement" });
  });
});

it("says that a missing fsync needs a power loss", async () => {
  const { assumptions } = await simulate(logOver("udp", true, { faults: {} }), SAMPLE);
  expect(assumptions.join()).toContain("even without fsync");
});

it("is vacuous if the faults of the links do not fit the sockets", async () => {
  const { vacuity } = await simulate(logOver("tcp", true, {}), SAMPLE);
  expect(vacuity.join()).toContain('set links: "tcp"');
});
