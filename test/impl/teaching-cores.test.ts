/** The smaller protocols on a cluster, driven by nothing but their own timers and requests. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Core, Protocol, Types } from "../../impl/core.ts";
import bully from "../../impl/elections/bully.ts";
import changRoberts from "../../impl/elections/chang-roberts.ts";
import leLann from "../../impl/elections/le-lann.ts";
import tokenRingElection from "../../impl/elections/token-ring-election.ts";
import gossipDigests from "../../impl/replication/gossip-digests.ts";
import quorumRegister from "../../impl/replication/quorum-register.ts";
import oralMessages from "../../impl/traitors/oral-messages.ts";
import proofOfWork from "../../impl/traitors/proof-of-work.ts";
import reliableBroadcast from "../../impl/traitors/reliable-broadcast.ts";
import signedMessages, { generateKeys } from "../../impl/traitors/signed-messages.ts";
import { runs } from "../support/tiers.ts";
import { Cluster } from "./cluster.ts";
import { deliverAtRandom } from "./random-delivery.ts";

type AnyCluster = Cluster<Types, Core>;

const clusterOf = (protocolOf: (self: number) => Protocol): AnyCluster =>
  new Cluster(protocolOf, { size: 4 });

/** Makes a request of some nodes, lets three seconds pass, and returns the results. */
const resultsOf = (cluster: AnyCluster, request: object, nodes = [0, 1, 2, 3]): unknown[] => {
  const answers = nodes.map((self) => cluster.node(self).request(request));
  cluster.run(3000);
  return answers
    .map((answer) => answer())
    .map((reply) => (reply && "result" in reply ? reply.result : reply));
};

const army = generateKeys(4);
const signed = (self: number) => signedMessages(army[self]);

describe("nodes of which one connects late", () => {
  it.each<[string, (self: number) => Protocol, first: object | null, object, unknown[]]>([
    ["le-lann", () => leLann(), null, { kind: "start" }, [false, false, false, true]],
    ["chang-roberts", () => changRoberts(), null, { kind: "start" }, [true, false, false, false]],
    ["token-ring-election", () => tokenRingElection(), null, { kind: "leader" }, [3, 3, 3, 3]],
    ["oral-messages", () => oralMessages(), null, { kind: "decide" }, Array(4).fill("attack")],
    ["signed-messages", signed, null, { kind: "decide" }, Array(4).fill("attack")],
    [
      "reliable-broadcast",
      () => reliableBroadcast(),
      { kind: "broadcast", value: "a" },
      { kind: "deliver" },
      Array(4).fill("a"),
    ],
    [
      "quorum-register",
      () => quorumRegister(),
      { kind: "write", value: "a" },
      { kind: "read" },
      Array(4).fill("a"),
    ],
    [
      "gossip-digests",
      () => gossipDigests(),
      { kind: "write", key: "load", value: "a" },
      { kind: "read", site: 0, key: "load" },
      Array(4).fill("a"),
    ],
  ])("reach the goal of %s", (_, protocolOf, first, request, results) => {
    const cluster = clusterOf(protocolOf);
    cluster.isolate(3);
    if (first !== null) cluster.node(0).request(first);
    cluster.run(1500);
    cluster.heal();
    cluster.run(1500);
    expect(resultsOf(cluster, request)).toEqual(results);
  });

  it("agree on the longest chain of proof of work", () => {
    const cluster = new Cluster(proofOfWork({ zeros: 1 }), { size: 4 });
    cluster.isolate(3);
    cluster.run(3000);
    cluster.heal();
    cluster.run(3000);
    const miners = cluster.nodes.map(({ core }) => core.miner);
    expect(new Set(miners.map(({ last }) => last)).size).toBe(1);
    expect(miners[0]!.height).toBeGreaterThan(9);
  });
});

describe.each([
  ["oral-messages", () => oralMessages()],
  ["signed-messages", signed],
])("the generals of %s", (_, protocolOf: (self: number) => Protocol) => {
  it("agree although the commander keeps silent to one", () => {
    const cluster = clusterOf(protocolOf);
    cluster.passes = ({ from, to }) => from !== 0 || to !== 3;
    expect(resultsOf(cluster, { kind: "decide" })).toEqual(Array(4).fill("attack"));
  });

  it("cannot restart, since they would have forgotten what they said", () => {
    expect(() => clusterOf(protocolOf).restart(1)).toThrow(
      /keeps no records, so node 1 cannot restart/,
    );
  });
});

it("the highest node of a bully election leads again after its restart", () => {
  const cluster = clusterOf(() => bully());
  cluster.isolate(3);
  cluster.run(3000);
  expect(resultsOf(cluster, { kind: "leader" }, [0, 1, 2])).toEqual([2, 2, 2]);
  cluster.restart(3);
  cluster.settle();
  expect(resultsOf(cluster, { kind: "leader" })).toEqual([3, 3, 3, 3]);
});

it.each<[string, Protocol]>([
  ["bully", bully()],
  ["token-ring-election", tokenRingElection()],
])("%s elects the highest surviving node under any crash schedule", async (_, protocol) => {
  const property = fc.property(
    fc.integer({ min: 2, max: 6 }),
    fc.nat(5),
    fc.iterator(fc.nat(), { minLength: Infinity }),
    (size, crashes, rolls) => {
      const [cluster, roll] = [new Cluster(protocol, { size }), () => rolls.next().value as number];
      const up = [...Array(size).keys()];
      for (let step = 0, left = Math.min(crashes, size - 1); ; step++) {
        expect(step).toBeLessThan(10_000);
        const isBusy = deliverAtRandom(cluster, roll, "fifo", 1) > 0;
        if (left > 0 && roll() % 8 === 0) {
          left--;
          cluster.isolate(up.splice(roll() % up.length, 1)[0]!);
        } else if (!isBusy && !cluster.fireNext(Infinity) && left === 0) break;
      }
      expect(resultsOf(cluster, { kind: "leader" }, up)).toEqual(up.map(() => up.at(-1)));
    },
  );
  await fc.assert(property, { seed: 1982, numRuns: runs({ usual: 40, nightly: 2000 }) });
});
