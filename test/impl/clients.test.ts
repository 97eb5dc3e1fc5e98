import { describe, expect, it } from "vitest";
import { prngOf } from "../fuzz/prng.ts";
import { sized } from "../support/tiers.ts";
import { Cluster } from "./service/cluster.ts";
import { PaxosReplica, RaftReplica } from "./service/replica.ts";

const WORDS = ["a", "b", "c", "d"];
const runs = Array.from({ length: sized(20, 500) }, (_, run) => run);

describe.each([0, 0.1, 0.3])(
  "clients that retry their requests, at packet loss probability %d",
  (packetLossProbability) => {
    it("get the same responses from Raft and from Multi-Paxos", () => {
      for (const run of runs) {
        const raft = new Cluster(
          (...sites) => new RaftReplica(...sites),
          prngOf(1, run),
          packetLossProbability,
        );
        const paxos = new Cluster(
          (...sites) => new PaxosReplica(...sites),
          prngOf(1, run),
          packetLossProbability,
        );
        const responses = paxos.serve(WORDS, 2_000);
        expect(responses.get("2: d"), `run ${run}`).toEqual(["a b c d ", "a b c d ", "a b c d "]);
        expect(responses, `run ${run}`).toEqual(raft.serve(WORDS, 2_000));
      }
    });
  },
);
