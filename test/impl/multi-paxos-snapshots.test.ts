import { describe, expect, it } from "vitest";
import multiPaxos, { type Options } from "../../impl/consensus/multi-paxos.ts";
import { identify, numbered, ofKind, PaxosCluster } from "./multi-paxos-cluster.ts";

const CHUNKS = ["one", "two", "three", "four"];
const INSTALL = { kind: "install", index: 4, chunks: CHUNKS };

/** Node 2 lacks slots 2 to 4, and the others have compacted them. */
const oneBehind = (options: Partial<Options> = {}): PaxosCluster => {
  const cluster = new PaxosCluster({ identify, tailLength: 0, ...options });
  cluster.write(0, "1:1");
  cluster.silence(2);
  cluster.write(0, "1:2", "1:3", "1:4");
  for (const self of [0, 1]) cluster.compact(self, CHUNKS);
  cluster.heal();
  return cluster;
};

const installsOf = (cluster: PaxosCluster) =>
  cluster.node(2).events.filter(({ kind }) => kind === "install");

describe("a Multi-Paxos server that was partitioned while the others took snapshots", () => {
  it("receives each piece of the snapshot once, and then applies what follows", () => {
    const cluster = oneBehind();
    cluster.write(0, "1:5");
    expect(ofKind(cluster.fire(0, "heartbeat"), "piece")).toHaveLength(1 + CHUNKS.length);
    expect(cluster.node(2).events.slice(1)).toEqual([
      INSTALL,
      { kind: "apply", index: 5, commands: ["1:5"] },
    ]);
  });

  it("keeps the snapshot and its client table across a restart", () => {
    const cluster = oneBehind();
    cluster.fire(0, "heartbeat");
    cluster.restart(2);
    cluster.silence(0);
    cluster.elect(2);
    expect(cluster.node(2).events).toEqual([INSTALL]);
    cluster.write(2, "1:4", "1:5");
    expect(cluster.node(2).applied).toEqual(["1:5"]);
  });

  it("gets no snapshot if the tail has what it lacks", () => {
    const cluster = oneBehind({ tailLength: 1_000 });
    cluster.fire(0, "heartbeat");
    expect(cluster.node(2).applied).toEqual(["1:1", "1:2", "1:3", "1:4"]);
  });

  it.each([true, false])("cannot lead until it has the snapshot, with preVote %s", (preVote) => {
    const cluster = oneBehind({ preVote });
    cluster.silence(0);
    expect(ofKind(cluster.elect(2), "promise")).toEqual([]);
    cluster.run(3_000);
    expect([cluster.node(2).core.leader, installsOf(cluster)]).toEqual([1, [INSTALL]]);
  });

  it("is sent no more pieces while two are in flight", () => {
    const cluster = oneBehind();
    const ask = () => cluster.tell(0, 2, { kind: "behind", firstUnknown: 2 }).length;
    expect([ask(), ask()]).toEqual([2, 0]);
  });

  it("needs one snapshot, though the leader takes more during the transfer", () => {
    const cluster = oneBehind();
    cluster.passes = ({ to, message }) => to !== 2 || message.kind === "heartbeat";
    for (const command of ["1:5", "1:6", "1:7"]) {
      cluster.run(200);
      cluster.write(0, command);
      cluster.compact(0);
    }
    cluster.heal();
    cluster.run(1_000);
    expect([installsOf(cluster), cluster.viewOf("commit")]).toEqual([[INSTALL], [7, 7, 7]]);
  });

  it("holds the leader's entries only while it responds", () => {
    const cluster = oneBehind();
    cluster.tell(0, 2, { kind: "behind", firstUnknown: 2 });
    cluster.silence(2);
    cluster.run(3_000);
    cluster.write(0, "1:5");
    cluster.compact(0);
    expect(cluster.node(0).core.server.log.chosen.size).toBe(0);
  });

  it("catches up again if it crashes before the snapshot has replaced its log", () => {
    const cluster = oneBehind();
    cluster.node(2).isDiskStalled = true;
    cluster.fire(0, "heartbeat");
    cluster.write(0, "1:5");
    cluster.fire(2, "heartbeat");
    cluster.restart(2, Infinity);
    cluster.node(2).isDiskStalled = false;
    cluster.run(100);
    expect([installsOf(cluster), cluster.viewOf("commit")]).toEqual([[INSTALL], [5, 5, 5]]);
  });
});

describe("a Multi-Paxos server with compacted slots", () => {
  it("acknowledges a lagging leader's proposal for one, without a record", () => {
    const cluster = oneBehind();
    const { length } = cluster.node(1).disk;
    const sent = cluster.tell(1, 0, { kind: "accept", slot: 2, ballot: 1, batch: ["1:2"] });
    expect(sent).toEqual([{ kind: "accepted", ballot: 1, slot: 2 }]);
    expect(cluster.node(1).disk).toHaveLength(length);
  });

  it("promises only if the prepare covers none", () => {
    const cluster = oneBehind();
    cluster.fire(1, "lease");
    expect(cluster.tell(1, 2, { kind: "prepare", ballot: 2, first: 4 })).toEqual([]);
    expect(cluster.tell(1, 2, { kind: "prepare", ballot: 3, first: 5 })).toHaveLength(1);
  });

  it("ignores a chosen value for one", () => {
    const cluster = oneBehind();
    cluster.tell(1, 0, { kind: "entries", entries: [{ slot: 2, batch: [] }], firstUnknown: 5 });
    expect(cluster.node(1).core.server.log.chosen.size).toBe(0);
  });

  it("does not propose in those that a later leader filled", () => {
    const cluster = new PaxosCluster();
    const entries = [1, 2].map((slot) => ({ slot, batch: [] }));
    cluster.tell(0, 1, { kind: "entries", entries, firstUnknown: 3 });
    cluster.compact(0);
    cluster.propose(0, "a");
    expect(cluster.sentBy(0)[0]).toMatchObject({ kind: "accept", slot: 3 });
  });

  it("recovers the same from a log that has the covered records before or after the snapshot", () => {
    const cluster = new PaxosCluster();
    cluster.write(0, ...numbered(4));
    cluster.run(100);
    const covered = [...cluster.node(0).disk];
    cluster.compact(0, CHUNKS);
    const { disk } = cluster.node(0);
    for (const records of [disk, [...covered, ...disk], [...disk, ...covered]]) {
      const { output } = multiPaxos().start({ self: 0, peers: [0, 1, 2], incarnation: 2, records });
      expect(output.events).toEqual([INSTALL]);
    }
  });
});

it("compaction bounds the memory and disk use of Multi-Paxos, even with a silent server", () => {
  const cluster = new PaxosCluster({ tailLength: 1_000 });
  cluster.silence(2);
  let [slots, records] = [0, 0];
  for (const [at, command] of numbered(2_000).entries()) {
    cluster.write(0, command);
    for (const { self, core, disk } of cluster.nodes) {
      const { acceptor, log } = core.server;
      slots = Math.max(slots, acceptor.accepted.size, log.chosen.size);
      records = Math.max(records, disk.length);
      if (at % 100 === self) cluster.compact(self);
    }
  }
  expect(cluster.viewOf("commit")).toEqual([2_000, 2_000, 0]);
  expect(Math.max(slots, records)).toBeLessThan(120);
});
