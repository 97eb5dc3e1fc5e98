import { describe, expect, it } from "vitest";
import zab, { type ZabOptions, type ZabServer, type ZabTypes } from "../../impl/consensus/zab.ts";
import { History } from "../../impl/consensus/zab/history.ts";
import { COUNTER_MAX, type DiskRecord, zxidOf } from "../../impl/consensus/zab/values.ts";
import type { Command } from "../../impl/core.ts";
import { get, keyValueStore, put, valueOf } from "../../impl/services/key-value.ts";
import { replicated } from "../../impl/services/replicated.ts";
import { Cluster, type Packet, type TestNode } from "./cluster.ts";

type Ensemble = Cluster<ZabTypes, ZabServer>;
type Node = TestNode<ZabTypes, ZabServer>;
type Message = ZabTypes["message"];

/** Starts servers, and lets them elect the last one. */
const start = (options: Partial<ZabOptions> = {}, size = 3): Ensemble => {
  const cluster = new Cluster(zab(options), { size });
  cluster.run(100);
  return cluster;
};

const viewsOf = ({ nodes }: Ensemble) => nodes.map(({ core }) => core.view());
const leadersOf = (cluster: Ensemble) => viewsOf(cluster).map(({ leader }) => leader);
const propose = (node: Node, command: Command) => node.request({ kind: "propose", command });
const commands = (count: number, prefix = "c") =>
  Array.from({ length: count }, (_, at) => `${prefix}${at}`);
const installsOf = ({ events }: Node) => events.filter(({ kind }) => kind === "install").length;

const write = (cluster: Ensemble, leader: number, all: readonly Command[]): void => {
  for (const command of all) propose(cluster.node(leader), command);
  cluster.settle();
};

const compact = (node: Node, chunks: readonly string[] = ["state"]): void => {
  node.request({ kind: "compact", index: node.core.view().commit, chunks });
  node.endTurn();
};

/** Holds up the packets that match, in order, until the test delivers them. */
const holdUp = (cluster: Ensemble, matches: (packet: Packet<ZabTypes>) => boolean) => {
  const held: Packet<ZabTypes>[] = [];
  cluster.passes = (packet) => !matches(packet) || held.push(packet) < 0;
  const deliver = (): void => {
    for (const packet of held.splice(0)) cluster.deliver(packet);
    cluster.settle();
  };
  return { held, deliver };
};

/** Collects the messages that are delivered from now on. */
const watch = (cluster: Ensemble): Message[] => {
  const messages: Message[] = [];
  cluster.passes = ({ message }) => messages.push(message) > 0;
  return messages;
};

const recover = (self: number, records: readonly DiskRecord[], peers = [0, 1, 2]) =>
  zab().start({ self, peers, incarnation: 2, records });

describe("a ZAB ensemble", () => {
  it.each([1, 2, 3, 5])("of %i elects a leader, commits and reads", (size) => {
    const cluster = start({}, size);
    const answer = propose(cluster.node(size - 1), "a");
    cluster.settle();
    const read = cluster.node(0).request({ kind: "read" });
    cluster.run(1_200);
    for (const one of [answer, read]) expect(one()).toMatchObject({ outcome: "done", result: 1 });
    for (const view of viewsOf(cluster)) expect(view).toMatchObject({ term: 1, commit: 1 });
  });

  it("delivers each transaction once, at the same index, across leader changes", () => {
    const cluster = start();
    for (const command of ["a", "b", "c"]) {
      const leader = cluster.node(0).core.leader!;
      write(cluster, leader, [command]);
      cluster.isolate(leader);
      cluster.run(100);
      cluster.heal();
      cluster.settle();
    }
    const events = ["a", "b", "c"].map((one, at) => ({ index: at + 1, commands: [one] }));
    for (const node of cluster.nodes)
      expect(node.events.filter(({ kind }) => kind === "apply")).toMatchObject(events);
    expect(viewsOf(cluster).map(({ term }) => term)).toEqual([4, 4, 4]);
  });

  it("keeps text and bytes through JSON, and delivers them again after all restart", () => {
    const cluster = start();
    write(cluster, 2, ["a", Uint8Array.of(1, 2)]);
    for (const self of cluster.peers) cluster.restart(self);
    cluster.run(1_000);
    for (const node of cluster.nodes) expect(node.applied).toEqual(["a", Uint8Array.of(1, 2)]);
  });

  it("replaces a silent leader, which serves no read and cannot tell its proposal's outcome", () => {
    const cluster = start();
    cluster.passes = ({ from, to }) => from !== 2 && to !== 2;
    const [lost, read] = [propose(cluster.node(2), "a"), cluster.node(2).request({ kind: "read" })];
    cluster.run(1_000);
    expect(leadersOf(cluster)).toEqual([1, 1, null]);
    expect([lost()?.outcome, read()?.outcome]).toEqual(["unknown", "refused"]);
  });

  it("keeps its leader when a server that was cut off for long comes back", () => {
    const cluster = start();
    cluster.isolate(0);
    cluster.run(10_000);
    cluster.heal();
    cluster.settle();
    for (const view of viewsOf(cluster)) expect(view).toMatchObject({ leader: 2, term: 1 });
  });

  it("starts one new epoch for a server that has accepted a later one", () => {
    const cluster = start();
    cluster.node(0).disk.push({ kind: "accepted-epoch", epoch: 40 });
    cluster.restart(0);
    cluster.run(200);
    for (const view of viewsOf(cluster)) expect(view).toMatchObject({ leader: 2, term: 41 });
  });

  it("starts a new epoch instead of overflowing the counter", () => {
    const cluster = new Cluster(zab(), { size: 1 });
    const node = cluster.node(0);
    // The server will lead in epoch 1, and continue after this transaction.
    const written = [{ zxid: zxidOf(1, COUNTER_MAX - 1), data: "a" }];
    node.disk.push({ kind: "transactions", after: 0n, written });
    cluster.restart(0);
    cluster.run(100);
    write(cluster, 0, ["b"]);
    const refused = propose(node, "c");
    cluster.run(100);
    write(cluster, 0, ["d"]);
    expect(refused()).toMatchObject({ outcome: "refused", reason: "not-leader" });
    expect([node.applied, node.core.view().zxid]).toEqual([["a", "b", "d"], "0x200000001"]);
  });

  it("serves a key-value store through leader changes and snapshots, on a level disk", () => {
    const store = replicated(zab({ tailLength: 1 }), keyValueStore, { snapshotAfter: 1_000 });
    const cluster = new Cluster(store);
    for (let round = 0; round < 3; round++) {
      const [absent, node] = [round % 3, cluster.node((round + 1) % 3)];
      cluster.isolate(absent);
      for (const value of commands(30, `${round}-`)) {
        const answer = node.request(put("key", value));
        cluster.run(answer() === undefined && value.endsWith("-0") ? 1_000 : 1);
        expect(answer()).toMatchObject({ outcome: "done", result: "ok" });
      }
      cluster.restart(absent);
      const read = cluster.node(absent).request(get("key"));
      cluster.run(1_000);
      const answer = read();
      expect(answer?.outcome === "done" && valueOf(answer.result)).toBe(`${round}-29`);
    }
    for (const { disk } of cluster.nodes) expect(disk.length).toBeLessThan(60);
  });
});

describe("a ZAB leader", () => {
  it("counts its own copy only once it is on disk, and needs none if the others have it", () => {
    const cluster = start();
    const leader = cluster.node(2);
    leader.isDiskStalled = true;
    const first = propose(leader, "a");
    cluster.run(2_000);
    cluster.isolate(0);
    const second = propose(leader, "b");
    cluster.run(2_000);
    expect([first()?.outcome, second()]).toEqual(["done", undefined]);
    leader.sync();
    cluster.settle();
    expect(second()).toMatchObject({ outcome: "done", result: 2 });
  });

  it("refuses what is too large, and proposals while its backlog is full", () => {
    const cluster = start({ backlogLengthMax: 1_000 });
    const leader = cluster.node(2);
    const large = propose(leader, "x".repeat(2 ** 20 + 1));
    const answers = commands(12).map((command) => propose(leader, command));
    cluster.settle();
    expect(large()).toMatchObject({ outcome: "refused", reason: "too-large" });
    for (const answer of answers.slice(10)) expect(answer()).toMatchObject({ reason: "busy" });
    write(cluster, 2, ["later"]);
    expect(leader.applied).toEqual([...commands(10), "later"]);
  });

  it("sends a silent follower one window, and the rest once it answers", () => {
    const cluster = start({ windowLengthMax: 1_000 });
    const { held, deliver } = holdUp(cluster, ({ to }) => to === 0);
    write(cluster, 2, commands(100));
    expect(held.filter(({ message }) => message.kind === "proposal")).toHaveLength(10);
    cluster.heal();
    deliver();
    expect(cluster.node(0).applied).toEqual(commands(100));
  });

  it("confirms all reads of a turn with one round of pings", () => {
    const cluster = start();
    const messages = watch(cluster);
    const reads = commands(1_000).map(() => cluster.node(2).request({ kind: "read" }));
    cluster.settle();
    expect(reads.every((read) => read()?.outcome === "done")).toBe(true);
    expect(messages.map(({ kind }) => kind)).toEqual(["ping", "ping", "pong", "pong"]);
  });

  it("finds a zxid in logarithmic time, however far a follower lags", () => {
    const history = new History();
    let reads = 0;
    for (let counter = 1; counter <= 10_000; counter++)
      history.push({
        data: "",
        get zxid() {
          reads++;
          return zxidOf(1, counter);
        },
      });
    expect(history.countTo(zxidOf(1, 3))).toBe(3);
    expect(reads).toBeLessThan(16);
  });
});

describe("synchronization", () => {
  const SMALL = { batchLengthMax: 300, windowLengthMax: 600, tailLength: 500 };

  /** Leaves node 0 without 50 transactions of an earlier epoch than the leader's. */
  const withLaggard = (): Ensemble => {
    const cluster = start(SMALL);
    cluster.isolate(0);
    write(cluster, 2, commands(50));
    cluster.link(1, 2, false);
    cluster.link(1, 2, true);
    cluster.run(100);
    return cluster;
  };

  it("goes in bounded batches within a window, and waits for no timer", () => {
    const cluster = withLaggard();
    cluster.heal();
    const { held, deliver } = holdUp(cluster, ({ message }) => message.kind === "difference-ack");
    cluster.settle();
    expect([held.length, cluster.node(0).core.view().last]).toEqual([3, 6]);
    cluster.heal();
    deliver();
    expect(cluster.node(0).applied).toEqual(commands(50));
  });

  it.each([
    ["transactions", () => {}],
    ["snapshot", (leader: Node) => compact(leader, ["a", "b", "c"])],
  ])("never persists the epoch without its %s, wherever a crash cuts the log", (_, prepare) => {
    const cluster = withLaggard();
    prepare(cluster.node(2));
    const follower = cluster.node(0);
    // A host may delay a checkpoint, so a twin of the follower collects the appended records.
    const records = [...follower.disk];
    const { core } = recover(0, records);
    cluster.restart(0);
    cluster.passes = ({ from, to, message }) => {
      if (to === 0) records.push(...core.take({ kind: "message", from, message }).records);
      return true;
    };
    cluster.settle();
    const views = [...records.keys()].map((at) => recover(0, records.slice(0, at + 1)).core.view());
    expect(views.filter(({ term, last }) => term === 2 && last < 50)).toEqual([]);
    expect(views.at(-1)).toMatchObject({ term: 2, last: 50 });
  });

  /** Node 2 has the only transaction of its epoch, so no leader can tell where its log diverges. */
  const withOrphan = (): Ensemble => {
    const cluster = start(SMALL);
    write(cluster, 2, commands(20));
    for (const self of cluster.peers) cluster.restart(self);
    cluster.run(100);
    propose(cluster.node(2), "orphan");
    cluster.node(2).endTurn();
    cluster.isolate(2);
    cluster.run(100);
    write(cluster, 1, ["last"]);
    return cluster;
  };

  it.each([
    ["without a snapshot", 0],
    ["with an older snapshot", 10],
  ])("drops an orphan but never a committed transaction, from a leader %s", (_, index) => {
    const cluster = withOrphan();
    cluster.node(1).request({ kind: "compact", index, chunks: ["state"] });
    const follower = cluster.node(2);
    cluster.restart(2);
    const lengths = new Set<number>();
    cluster.passes = () => lengths.add(recover(2, follower.disk).core.view().last).size > 0;
    cluster.settle();
    expect(Math.min(...lengths)).toBe(20);
    expect([follower.applied, installsOf(follower)]).toEqual([[...commands(20), "last"], 0]);
  });

  it("truncates a follower's log back to its own snapshot, also across a restart", () => {
    const cluster = withOrphan();
    compact(cluster.node(2));
    cluster.restart(2);
    cluster.settle();
    cluster.restart(2);
    cluster.settle();
    expect(cluster.node(2).events).toMatchObject([
      { kind: "install", index: 20 },
      { kind: "apply", index: 21, commands: ["last"] },
    ]);
  });

  it("needs no snapshot for a follower that is within the tail", () => {
    const cluster = start(SMALL);
    write(cluster, 2, commands(20));
    cluster.isolate(0);
    write(cluster, 2, commands(4, "d"));
    compact(cluster.node(2));
    cluster.heal();
    cluster.settle();
    expect([cluster.node(0).applied.length, installsOf(cluster.node(0))]).toEqual([24, 0]);
  });

  /** Compacts after each step of a transfer, and returns the pieces that it began with. */
  const transferSlowly = (tailLengthMax: number) => {
    const cluster = start({ ...SMALL, tailLengthMax });
    const [leader, chunks] = [cluster.node(2), commands(8)];
    cluster.isolate(0);
    write(cluster, 2, commands(20));
    compact(leader, chunks);
    cluster.heal();
    const { held, deliver } = holdUp(cluster, ({ to }) => to === 0);
    cluster.settle();
    let [transfers, kept] = [0, 0];
    for (let step = 0; step < 12; step++) {
      const pieces = held.flatMap(({ message }) => ("piece" in message ? [message.piece] : []));
      expect(pieces.length).toBeLessThanOrEqual(2);
      transfers += pieces.filter(({ at }) => at === 0).length;
      deliver();
      write(cluster, 2, commands(10, `${step}-`));
      compact(leader, chunks);
      const { history } = leader.core.zab.ledger;
      kept = Math.max(kept, history.length - history.base);
    }
    cluster.heal();
    deliver();
    expect(cluster.node(0).core.view().commit).toBe(140);
    return { transfers, kept };
  };

  it("keeps the log during a transfer, so that one snapshot suffices", () => {
    expect(transferSlowly(100_000).transfers).toBe(1);
  });

  it("keeps only a bounded log for a follower that is too slow", () => {
    const { transfers, kept } = transferSlowly(1_500);
    expect(transfers).toBeGreaterThan(1);
    expect(kept).toBeLessThan(15);
  });
});

describe("a ZAB follower", () => {
  /** Builds a follower of node 0 that has been sent one transaction. */
  const follow = () => {
    const boot = { self: 1, peers: [0, 1, 2], incarnation: 2, records: [] };
    const { core } = zab({ election: "external" }).start(boot);
    const tell = (message: Message, from = 0) => core.take({ kind: "message", from, message });
    const missing = [{ zxid: zxidOf(1, 1), data: "a" }];
    const start = { epoch: 2, by: "diff", after: 0n, previous: 0n } as const;
    tell({ kind: "leading" });
    tell({ kind: "leader-info", epoch: 2, attempt: 1 });
    tell({ kind: "difference", ...start, missing, isLast: true });
    tell({ kind: "new-leader", epoch: 2 });
    return { core, tell };
  };

  it("throws if a transaction is missing from its log", () => {
    const { tell } = follow();
    expect(() => tell({ kind: "up-to-date", epoch: 2, committed: zxidOf(1, 2) })).toThrow(
      /^transaction 0x100000002 is committed, but is not in the log$/,
    );
    tell({ kind: "up-to-date", epoch: 2, committed: zxidOf(1, 1) });
    expect(() => tell({ kind: "commit", zxid: zxidOf(2, 1) })).toThrow(
      /^transaction 0x200000001 is committed, but is not the next one in the log$/,
    );
    expect(() => tell({ kind: "proposal", transaction: { zxid: zxidOf(2, 2), data: "" } })).toThrow(
      /^transaction 0x200000002 is proposed after 0x100000001$/,
    );
  });

  it("takes no read index of another incarnation, or from outside the ensemble", () => {
    const { core, tell } = follow();
    tell({ kind: "up-to-date", epoch: 2, committed: zxidOf(1, 1) });
    core.take({ kind: "request", id: 1, request: { kind: "read" } });
    const response = { kind: "read-index", id: 1, index: 1 } as const;
    expect(tell({ ...response, incarnation: 1 }).events).toEqual([]);
    expect(tell({ ...response, incarnation: 2 }, 7).events).toEqual([]);
    expect(tell({ ...response, incarnation: 2 }).events).toMatchObject([{ outcome: "done" }]);
  });

  it("ignores the leader's response to an earlier attempt to follow it", () => {
    const { core, tell } = follow();
    core.take({ kind: "timer", name: "resign" });
    tell({ kind: "leading" });
    expect(tell({ kind: "leader-info", epoch: 2, attempt: 1 }).messages).toEqual([]);
    expect(tell({ kind: "leader-info", epoch: 2, attempt: 2 }).messages).toHaveLength(1);
  });
});

describe("a ZAB server's start", () => {
  it("refuses the log of another server or ensemble, even after compaction", () => {
    const cluster = start();
    write(cluster, 2, ["a"]);
    compact(cluster.node(0));
    const { disk } = cluster.node(0);
    expect(() => recover(0, disk, [0])).toThrow(
      "the log was written with founders 0 1 2, not founders 0",
    );
    expect(() => recover(1, disk)).toThrow("with node 0, not node 1");
    expect(() => recover(3, [])).toThrow("ZAB has fixed members: there is no server 3 of 0, 1, 2");
  });

  it("skips the part of a record that the snapshot covers", () => {
    const written = [1, 2, 3].map((counter) => ({ zxid: zxidOf(1, counter), data: "" }));
    const piece = { index: 2, at: 0, count: 1, begins: true, text: "state" };
    const { core, output } = recover(0, [
      { kind: "snapshot", zxid: zxidOf(1, 2), piece },
      { kind: "transactions", after: 0n, written },
    ]);
    expect(core.view()).toMatchObject({ snapshot: 2, last: 3, zxid: "0x100000003" });
    expect(output.events).toEqual([{ kind: "install", index: 2, chunks: ["state"] }]);
  });

  it("refuses wrong options and malformed zxids", () => {
    expect(() => zab({ heartbeat: 400 })).toThrow("at least twice the heartbeat");
    expect(() => zab({ windowLengthMax: 0 })).toThrow("zab: option windowLengthMax");
    for (const zxid of [1, "-0x1", `0x${"f".repeat(99)}`])
      expect(() => zab().codecs.message.decode({ kind: "commit", zxid })).toThrow(/^zxid: /);
  });
});
