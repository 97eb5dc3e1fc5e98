/** Raft as a replicated log: its requests, limits and recovery, with its own timers. */
import { describe, expect, it } from "vitest";
import raft, {
  get,
  keyValueStore,
  put,
  type RaftCore,
  type RaftOptions,
  type RaftTypes,
  replicated,
  valueOf,
} from "../../impl/consensus/raft.ts";
import type { DiskRecord } from "../../impl/consensus/raft/values.ts";
import { Cluster, type ClusterOptions, type Packet, type TestNode } from "./cluster.ts";

type Node = TestNode<RaftTypes, RaftCore>;

const NO_TAIL = { tailLength: 0, tailLengthMax: 0 };
const DONE = { outcome: "done" };
const refusal = (reason: string) => ({ outcome: "refused", reason });

/** Starts a cluster in which node 0 leads. */
const start = (options: Partial<RaftOptions> = {}, shape: ClusterOptions = {}) => {
  const cluster = new Cluster(raft(options), shape);
  const [leader, second, third] = cluster.nodes as [Node, Node, Node];
  leader.fire("election");
  cluster.settle();
  const ask = (node: Node, request: RaftTypes["request"]) => {
    const answer = node.request(request);
    cluster.settle();
    return answer();
  };
  const write = (command: string | Uint8Array) => ask(leader, { kind: "propose", command });
  const compact = (node: Node, ...chunks: string[]) =>
    ask(node, { kind: "compact", index: node.core.view().commit, chunks });
  /** Takes the packets that match off the network, and collects them. */
  const hold = (isHeld: (packet: Packet<RaftTypes>) => boolean) => {
    const held: Packet<RaftTypes>[] = [];
    cluster.passes = (packet) => !isHeld(packet) || held.push(packet) < 0;
    return held;
  };
  return { cluster, leader, second, third, ask, write, compact, hold };
};

const recover = (self: number, records: readonly DiskRecord[], peers = [0, 1, 2]) =>
  raft().start({ self, peers, incarnation: 2, records });

const installsOf = ({ events }: Node) => events.filter(({ kind }) => kind === "install");

describe("a Raft proposal", () => {
  it("is done after it is applied, and text and bytes stay what they are", () => {
    const { cluster, leader, third, write } = start();
    const commands = ['{"bytes":""}', Uint8Array.of(0, 255)];
    expect(commands.map(write)).toMatchObject([{ result: 2 }, { result: 3 }]);
    expect(leader.events.slice(-2).map(({ kind }) => kind)).toEqual(["apply", "answer"]);
    cluster.restart(2);
    cluster.settle();
    expect(third.applied).toEqual(commands);
  });

  it("is refused by a follower, and if it is too large", () => {
    const { second, ask, write } = start();
    expect(ask(second, { kind: "propose", command: "x" })).toMatchObject(refusal("not-leader"));
    expect(write("x".repeat(2 ** 20 + 1))).toMatchObject(refusal("too-large"));
  });

  it("is refused once a later term is committed before it, even at a lower index", () => {
    const { cluster, leader } = start();
    cluster.isolate(0);
    const answers = ["a", "b", "c"].map((command) => leader.request({ kind: "propose", command }));
    cluster.run(2_000);
    expect(answers.map((answer) => answer())).toEqual([undefined, undefined, undefined]);
    cluster.heal();
    cluster.settle();
    for (const answer of answers) expect(answer()).toMatchObject(refusal("overwritten"));
  });

  it("has an unknown outcome if a snapshot covers it, or if it stays in doubt", () => {
    const { cluster, leader, compact } = start(NO_TAIL);
    cluster.isolate(0);
    const [covered, doubtful] = ["a", "b"].map((command) =>
      leader.request({ kind: "propose", command }),
    );
    cluster.run(2_000);
    for (const node of cluster.nodes.slice(1)) compact(node);
    cluster.heal();
    cluster.run(2_000);
    expect(covered!()).toMatchObject({ outcome: "unknown", reason: "snapshot" });
    expect(doubtful!()).toMatchObject({ outcome: "unknown", reason: "timeout" });
  });

  it("waits for the leader's linger, and shares its message with the next", () => {
    const { cluster, write, hold } = start({ linger: 5 });
    cluster.run(20);
    const held = hold(({ to }) => to === 1);
    expect([write("a"), write("b"), held]).toEqual([undefined, undefined, []]);
    cluster.run(5);
    expect(held).toMatchObject([{ message: { entries: [{ command: "a" }, { command: "b" }] } }]);
  });
});

describe("a Raft leader", () => {
  it("of a single node leads at once, and commits only what it has fsynced", () => {
    const node = new Cluster(raft(), { size: 1 }).node(0);
    expect(node.core.leader).toBe(0);
    node.endTurn();
    node.isDiskStalled = true;
    const answer = node.request({ kind: "propose", command: "x" });
    node.endTurn();
    expect(answer()).toBeUndefined();
    node.sync();
    node.endTurn();
    expect(answer()).toMatchObject(DONE);
  });

  it("keeps leading and committing while its own disk is stalled", () => {
    const { cluster, leader, write } = start();
    leader.isDiskStalled = true;
    expect(write("a")).toMatchObject(DONE);
    cluster.run(3_000);
    expect(write("b")).toMatchObject(DONE);
  });

  it.each([0, 1_000])("bounds what it accepts and sends, for commands of length %d", (length) => {
    const limits = { batchLengthMax: 2_200, windowLengthMax: 5_000, backlogLengthMax: 20_000 };
    const { cluster, leader, write, hold } = start(limits);
    const held = hold(({ to }) => to !== 0);
    const command = "x".repeat(length);
    const answers = Array.from({ length: 400 }, () => leader.request({ kind: "propose", command }));
    cluster.settle();
    expect(answers.at(-1)!()).toMatchObject(refusal("busy"));
    const sizes = held
      .filter(({ to }) => to === 1)
      .map((message) => JSON.stringify(message).length);
    expect(sizes).toHaveLength(3);
    expect(Math.max(...sizes)).toBeLessThan(2_500);
    cluster.heal();
    cluster.run(100);
    expect(write(command)).toMatchObject(DONE);
  });

  it("keeps a bounded number of reads while no quorum responds", () => {
    const { cluster, leader } = start();
    for (let id = 0; id < 2 ** 17 + 10; id++)
      leader.core.take({ kind: "request", id, request: { kind: "read" } });
    leader.fire("heartbeat");
    cluster.settle();
    expect(leader.events.filter(({ kind }) => kind === "answer").length).toBe(2 ** 17);
  });

  it("ignores a response to entries or a heartbeat round that it never sent", () => {
    const { cluster, leader, hold } = start();
    hold(() => true);
    const answers = [
      leader.request({ kind: "propose", command: "x" }),
      leader.request({ kind: "read" }),
    ];
    for (const wrong of [{ index: 2 ** 50 }, { round: 2 ** 50 }]) {
      const message = { kind: "appended", term: 1, index: 1, round: 1, ...wrong } as const;
      cluster.deliver({ from: 1, to: 0, message });
    }
    cluster.settle();
    expect(answers.map((answer) => answer())).toEqual([undefined, undefined]);
  });

  it("hands over its leadership, and says so once it knows its successor", () => {
    const { leader, third, ask } = start();
    const transfer = (to: number) => ask(leader, { kind: "transfer-leadership", to });
    expect([7, 0, 2, 1].map(transfer)).toMatchObject([
      refusal("not-a-voter"),
      DONE,
      DONE,
      refusal("not-leader"),
    ]);
    expect(third.core.view().role).toBe("leader");
  });
});

describe("a read on a Raft follower", () => {
  it("is not released by the response to a read before its restart", () => {
    const { cluster, third, ask, write, hold } = start();
    const held = hold(({ message }) => message.kind === "read-index");
    ask(third, { kind: "read" });
    cluster.restart(2);
    cluster.settle();
    hold(({ to }) => to === 2);
    expect(write("x")).toMatchObject(DONE);
    const answer = third.request({ kind: "read" });
    cluster.deliver(held[0]!);
    cluster.settle();
    expect(answer()).toBeUndefined();
    cluster.heal();
    cluster.run(1_000);
    expect(answer()).toMatchObject({ ...DONE, result: 2 });
  });

  it("does not wait for a heartbeat to learn the commit index", () => {
    const { third, ask, write } = start();
    write("x");
    expect(third.applied).toEqual([]);
    expect(ask(third, { kind: "read" })).toMatchObject({ ...DONE, result: 2 });
  });

  it("is refused in the end if the node is cut off", () => {
    const { cluster, third, ask } = start();
    cluster.isolate(2);
    const answer = third.request({ kind: "read" });
    cluster.run(4_000);
    expect(answer()).toMatchObject(refusal("timeout"));
    expect(ask(third, { kind: "read" })).toMatchObject(refusal("no-leader"));
  });
});

describe("a Raft snapshot", () => {
  it("is not sent to a follower that lacks only the tail", () => {
    const { cluster, leader, third, write, compact } = start();
    cluster.isolate(2);
    write("x");
    compact(leader, "state");
    cluster.heal();
    cluster.settle();
    expect([installsOf(third), third.applied]).toEqual([[], ["x"]]);
  });

  it.each([
    ["once, even if the transfer outlasts several compactions", 10_000, "later", 1],
    ["once if the entries since then are few for the size of the state", 100, "x".repeat(300), 1],
    ["again if the entries since then exceed the limit of the tail", 100, "later", 2],
  ])("is sent %s", (_, tailLengthMax, state, installs) => {
    const { cluster, leader, third, write, compact, hold } = start({ ...NO_TAIL, tailLengthMax });
    cluster.isolate(2);
    write("x");
    compact(leader, "first");
    cluster.heal();
    const held = hold(({ message }) => message.kind === "install");
    for (let round = 0; round < 10; round++) {
      write("y");
      compact(leader, state);
      cluster.run(300);
    }
    cluster.heal();
    cluster.deliver(held[0]!);
    cluster.run(100);
    expect(installsOf(third)).toHaveLength(installs);
    expect(third.core.view().commit).toBe(12);
  });

  it("is installed in order with the entries that are applied in the same turn", () => {
    const { cluster, leader, third, write, compact, hold } = start(NO_TAIL);
    write("a");
    const before = hold(({ to }) => to === 2);
    write("b");
    cluster.link(0, 2, false);
    write("c");
    compact(leader, "abc");
    write("d");
    cluster.link(0, 2, true);
    cluster.settle();
    expect(before.map(({ message }) => message.kind)).toEqual(["append", "install"]);
    for (const packet of before) cluster.deliver(packet);
    cluster.heal();
    cluster.settle();
    expect(third.events.slice(1)).toMatchObject([
      { kind: "apply", commands: ["a"] },
      { kind: "install", index: 4, chunks: ["abc"] },
      { kind: "apply", commands: ["d"] },
    ]);
  });

  it("is whole or absent after a crash between its records", () => {
    for (const kept of [0, 1, 2, 3]) {
      const { cluster, leader, third, write, compact } = start(NO_TAIL);
      cluster.isolate(2);
      write("x");
      compact(leader, "a", "b", "c");
      third.isDiskStalled = true;
      cluster.heal();
      cluster.settle();
      cluster.restart(2, kept);
      expect(third.core.view().snapshot).toBe(kept === 3 ? 2 : 0);
      third.isDiskStalled = false;
      cluster.run(100);
      expect(installsOf(third)).toEqual([{ kind: "install", index: 2, chunks: ["a", "b", "c"] }]);
    }
  });

  it("keeps the memory and the disk level, even while a follower is down", () => {
    const { cluster, leader, ask, write, compact } = start({ tailLength: 200 });
    cluster.isolate(2);
    for (let round = 0; round < 50; round++) {
      write("x");
      compact(leader, "state");
    }
    expect(leader.disk).toHaveLength(4);
    expect(leader.core.raft.log.entries.all).toHaveLength(3);
    expect(ask(leader, { kind: "compact", index: 99, chunks: [] })).toMatchObject(
      refusal("not-applied"),
    );
  });
});

describe("a Raft membership change", () => {
  it("adds a node that joins later, first as a learner", () => {
    const { cluster, leader, ask, write, compact } = start(NO_TAIL, { size: 4, peers: [0, 1, 2] });
    const joiner = cluster.node(3);
    write("x");
    compact(leader, "state");
    cluster.run(3_000);
    expect(joiner.core.view()).toMatchObject({ role: "learner", term: 0 });
    const change = (voters: [number, ...number[]], learners: number[]) =>
      expect(ask(leader, { kind: "change-members", voters, learners })).toMatchObject(DONE);
    change([0, 1, 2], [3]);
    expect(joiner.core.view()).toMatchObject({ role: "learner", snapshot: 2, commit: 3 });
    change([0, 3], []);
    expect(joiner.core.view()).toMatchObject({ role: "follower", voters: [0, 3], outgoing: [] });
  });

  it("is refused if it names a node twice, or would leave no quorum that is connected", () => {
    const { leader, ask } = start();
    const change = (voters: [number, ...number[]], learners: number[]) =>
      ask(leader, { kind: "change-members", voters, learners });
    expect([change([0, 0, 1], []), change([0, 1], [1]), change([0, 7, 8], [])]).toMatchObject(
      ["invalid-members", "invalid-members", "unreachable"].map(refusal),
    );
  });

  it.each(["connected", "disconnected", "silently cut off"])(
    "becomes known to a removed node that was %s, which is then left alone",
    (state) => {
      const { cluster, leader, third, ask, hold } = start();
      if (state === "disconnected") cluster.isolate(2);
      if (state === "silently cut off") hold(({ from, to }) => from === 2 || to === 2);
      ask(leader, { kind: "change-members", voters: [0, 1], learners: [] });
      cluster.run(5_000);
      cluster.heal();
      cluster.run(2_000);
      expect(third.core.view()).toMatchObject({ role: "removed", leader: null });
      const held = hold(({ from, to }) => from === 2 || to === 2);
      cluster.run(2_000);
      expect(held).toEqual([]);
    },
  );
});

describe("a Raft server", () => {
  it("refuses the log of another cluster or node, also after a compaction", () => {
    const { third, compact } = start();
    for (const isCompacted of [false, true]) {
      if (isCompacted) compact(third, "state");
      expect(() => recover(2, third.disk, [2])).toThrow(
        "the log was written with founders 0 1 2, not founders 2",
      );
      expect(() => recover(1, third.disk)).toThrow("with node 2, not node 1");
      expect(recover(2, third.disk, [2, 1, 0]).core.view().term).toBe(1);
    }
  });

  it("recovers from a record of entries that begins before its snapshot", () => {
    const { cluster, third, ask, write } = start();
    cluster.isolate(2);
    for (const command of "abcd") write(command);
    cluster.heal();
    cluster.settle();
    const entries = third.disk.at(-1)!;
    expect(entries).toMatchObject({ kind: "entries", after: 1 });
    ask(third, { kind: "compact", index: 3, chunks: ["ab"] });
    const { output } = recover(2, [...third.disk.slice(0, -1), entries]);
    expect(output.events).toMatchObject([
      { kind: "install", index: 3 },
      { commands: ["c"] },
      { commands: ["d"] },
    ]);
    expect(() => recover(2, [entries])).toThrow("gap in the log records: entry 1 is missing");
  });

  it("rejects entries that are out of sequence, and stops rather than lose a committed one", () => {
    const append = {
      kind: "append",
      term: 2,
      after: { index: 0, term: 0 },
      commit: 1,
      round: 0,
    } as const;
    const withEntry = (index: number) =>
      ({ ...append, entries: [{ kind: "no-op", index, term: 2 }] }) as const;
    expect(() => raft().codecs.message.decode(withEntry(2 ** 40))).toThrow(
      "the entries do not follow index 0",
    );
    expect(() => start().cluster.deliver({ from: 1, to: 2, message: withEntry(1) })).toThrow(
      "entry 1 of term 2 conflicts with a committed entry",
    );
  });

  it.each([
    [{ window: -1 }, "raft: option window: Expected a whole number from 0"],
    [{ prevote: true }, "raft: option prevote: is unexpected"],
    [{ electionTimeout: 50 }, "electionTimeout must be at least twice the heartbeat"],
    [{ leaseReads: true, checkQuorum: false }, "leaseReads needs checkQuorum"],
  ])("rejects the options %j", (options, message) => {
    expect(() => raft(options as Partial<RaftOptions>)).toThrow(message);
  });
});

describe("a key-value store on Raft", () => {
  it("answers on every node without waiting for a timer, and survives a restart of all", () => {
    const cluster = new Cluster(replicated(raft(), keyValueStore));
    cluster.run(2_000);
    for (const node of cluster.nodes) {
      const answer = node.request(put("key", `of ${node.self}`));
      cluster.settle();
      expect(answer()).toMatchObject({ ...DONE, result: "ok" });
    }
    for (const { self } of cluster.nodes) cluster.restart(self);
    const read = cluster.node(1).request(get("key"));
    cluster.run(2_000);
    const answer = read();
    expect(answer?.outcome === "done" && valueOf(answer.result)).toBe("of 2");
  });
});
