/** The contract with code that has its own sockets and files. */
import { describe, expect, it } from "vitest";
import { consensus, type ConsensusOptions, simulate } from "../../../checks/sim.ts";

const search = (transport: string, flush: boolean, options: Partial<ConsensusOptions>) =>
  simulate(
    consensus({
      electionTimeout: 100,
      duration: 600,
      faults: { powerLoss: 2 },
      start: async (node) =>
        (await node.host.import("./own-io.ts")).startPrimary(node, transport, flush),
      ...options,
    }),
    { runs: flush ? 100 : 500 },
  );

describe.for([
  ["tcp", "tcp"],
  ["http", "tcp"],
  ["udp", "unreliable"],
] as const)("a log over %s", ([transport, links]) => {
  it("passes if it syncs its file", async () => {
    expect(await search(transport, true, { links })).toMatchObject({
      problem: null,
      reason: null,
      vacuity: [],
      verdict: "nothing-found",
    });
  });

  it("loses a command otherwise", async () => {
    expect(await search(transport, false, { links })).toMatchObject({
      problem: null,
      property: "agreement",
    });
  });
});

it("says that a missing fsync needs a power loss", async () => {
  const { assumptions } = await search("udp", true, { faults: {} });
  expect(assumptions.join()).toContain("even without fsync");
});

it("is vacuous if the faults of the links do not fit the sockets", async () => {
  expect((await search("tcp", true, {})).vacuity.join()).toContain('set links: "tcp"');
});
