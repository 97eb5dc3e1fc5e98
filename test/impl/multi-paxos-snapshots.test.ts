import { describe, expect, it } from "vitest";
import { MultiPaxos } from "../../impl/consensus/multi-paxos/multi-paxos.ts";
import { Cluster } from "./multi-paxos/cluster.ts";

/**
 * Builds a cluster led by server 1, where server 3 lacks slots 2 to 4 and the others have compacted
 * them.
 */
const oneBehind = (): Cluster => {
  const cluster = new Cluster();
  cluster.elect(1);
  cluster.submit(1, 1, 1);
  cluster.isolated = [3];
  for (const number of [2, 3, 4]) cluster.submit(1, 1, number);
  for (const site of [1, 2]) cluster.host(site).compact();
  cluster.isolated = [];
  return cluster;
};

const histories = ({ hosts }: Cluster) => hosts.map(({ applied }) => applied);

/** Asserts that all servers apply the same requests, and skip a duplicate of a compacted one. */
const expectConverged = (cluster: Cluster, leader: number): void => {
  cluster.submit(leader, 1, 4);
  cluster.submit(leader, 1, 5);
  const all = [1, 2, 3, 4, 5].map((number) => `request ${number} of client 1`);
  expect(histories(cluster)).toEqual([all, all, all]);
};

describe("a Multi-Paxos server that was partitioned while the others took snapshots", () => {
  it("receives the snapshot from the leader", () => {
    const cluster = oneBehind();
    const sent = cluster.step(1, (core) => core.heartbeat());
    expect(sent.filter(({ kind }) => kind === "install")).toHaveLength(1);
    expectConverged(cluster, 1);
  });

  it("receives the snapshot in a promise when it becomes leader", () => {
    const cluster = oneBehind();
    cluster.elect(3);
    expectConverged(cluster, 3);
  });

  it("keeps the snapshot across a restart", () => {
    const cluster = oneBehind();
    cluster.step(1, (core) => core.heartbeat());
    const { applied } = cluster.host(3);
    cluster.host(3).restart();
    expect(cluster.host(3).applied).toEqual(applied);
    expectConverged(cluster, 1);
  });

  it("is sent no second snapshot while the first is in flight", () => {
    const cluster = oneBehind();
    const { core } = cluster.host(1);
    const request = { kind: "behind", firstUnknown: 2 } as const;
    const kinds = () => core.receive(3, request).messages.map(({ kind }) => kind);
    expect([kinds(), kinds()]).toEqual([["install"], []]);
    core.snapshotSent(3);
    expect(kinds()).toEqual(["install"]);
  });
});

it("an acceptor acknowledges a lagging leader's proposal for a compacted slot", () => {
  const cluster = oneBehind();
  const proposal = { slot: 2, ballot: 2, batch: [{ client: 1, number: 2, command: "" }] };
  const { messages, records } = cluster
    .host(2)
    .step((core) => core.receive(3, { kind: "accept", ...proposal }));
  expect(messages).toEqual([{ to: [3], kind: "accepted", ballot: 2, slot: 2 }]);
  expect(records).toEqual([]);
});

describe("a Multi-Paxos server with compacted slots", () => {
  it("includes its snapshot in a promise if the prepare covers a compacted slot", () => {
    const { core } = oneBehind().host(2);
    core.leaseTimeout();
    const { snapshot } = core.log;
    expect(snapshot).toMatchObject({ slot: 4, clients: [[1, 4]] });
    const responseTo = (ballot: number, first: number) =>
      core.receive(3, { kind: "prepare", ballot, first }).messages;
    expect(responseTo(2, 4)).toMatchObject([{ kind: "promise", snapshot }]);
    expect(responseTo(3, 5)).toMatchObject([{ kind: "promise", snapshot: null }]);
  });

  it("ignores a chosen value for a compacted slot", () => {
    const { core } = oneBehind().host(2);
    core.receive(1, { kind: "chosen", slot: 2, batch: [] });
    expect(core.log.chosen.size).toBe(0);
  });

  it("does not propose in compacted slots that a later leader filled", () => {
    const cluster = new Cluster();
    cluster.elect(1);
    const { core } = cluster.host(1);
    for (const slot of [1, 2]) core.receive(2, { kind: "chosen", slot, batch: [] });
    core.compact(2, "");
    const { messages } = core.submit([{ client: 1, number: 1, command: "" }]);
    expect(messages).toMatchObject([{ kind: "accept", slot: 3 }]);
  });

  it("keeps its pending proposals as leader when a stale snapshot arrives", () => {
    const cluster = oneBehind();
    cluster.isolated = [1];
    cluster.submit(1, 1, 5);
    const { core } = cluster.host(1);
    const snapshot = { slot: 5, clients: [], state: "[]" };
    expect(core.receive(2, { kind: "install", snapshot }).installed).toBeNull();
    expect(core.heartbeat().messages).toMatchObject([
      { to: [2], open: [{ slot: 5 }] },
      { to: [3], open: [{ slot: 5 }] },
    ]);
  });
});

it("compaction bounds the memory and disk use of Multi-Paxos over 10,000 requests", () => {
  const cluster = new Cluster();
  cluster.elect(1);
  let [slots, records] = [0, 0];
  for (let number = 1; number <= 10_000; number++) {
    cluster.submit(1, 1, number);
    for (const host of cluster.hosts) {
      const { acceptor, log } = host.core;
      slots = Math.max(slots, acceptor.accepted.size, log.chosen.size);
      records = Math.max(records, host.disk.length);
      if (number % 100 === host.site) host.compact();
    }
  }
  expect(new Set(cluster.hosts.map(({ applied }) => applied.length))).toEqual(new Set([10_000]));
  expect(slots).toBeLessThanOrEqual(100);
  // Two more disk records hold the promised ballot and the snapshot.
  expect(records).toBeLessThanOrEqual(102);
});

it("compacting slots that are not yet applied throws", () => {
  expect(() => new MultiPaxos(1, [1]).compact(1, "")).toThrow(
    new RangeError("slot 1 is not applied yet"),
  );
});
