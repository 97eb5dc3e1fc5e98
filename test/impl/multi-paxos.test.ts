import { describe, expect, it } from "vitest";
import multiPaxos, { type Message, type Options } from "../../impl/consensus/multi-paxos.ts";
import { Cluster } from "./cluster.ts";
import { identify, numbered, ofKind, PaxosCluster } from "./multi-paxos-cluster.ts";

const accepted = (slot: number) => ({ kind: "accepted", ballot: 1, slot }) as const;

describe("a Multi-Paxos leader", () => {
  it("puts the commands of a turn in one slot, and answers each after applying it", () => {
    const cluster = new PaxosCluster();
    const commands = ["a", Uint8Array.of(0, 255)];
    for (const command of commands) cluster.propose(0, command);
    cluster.settle();
    expect(cluster.node(0).events).toEqual([
      { kind: "apply", index: 1, commands },
      { kind: "answer", id: 1, outcome: "done", result: 1 },
      { kind: "answer", id: 2, outcome: "done", result: 1 },
    ]);
    expect(cluster.node(2).applied).toEqual(commands);
  });

  it.each([{ window: 1 }, { windowLengthMax: 1 }])(
    "batches while its window is full: %j",
    (options) => {
      const cluster = new PaxosCluster(options);
      const sent = ["a", "b", "c"].map((command) => {
        cluster.propose(0, command);
        return cluster.sentBy(0).length;
      });
      expect(sent).toEqual([2, 0, 0]);
      const next = { kind: "accept", ballot: 1, slot: 2, batch: ["b", "c"] };
      expect(cluster.tell(0, 1, accepted(1))).toContainEqual(next);
    },
  );

  it("applies slots in order, and an identified command only once", () => {
    const cluster = new PaxosCluster({ identify });
    cluster.propose(0, "1:1");
    cluster.sentBy(0);
    const answers = [cluster.propose(0, "1:1"), cluster.propose(0, "2:1")];
    cluster.sentBy(0);
    cluster.tell(0, 1, accepted(2));
    expect(cluster.node(0).applied).toEqual([]);
    cluster.tell(0, 1, accepted(1));
    expect(cluster.node(0).applied).toEqual(["1:1", "2:1"]);
    answers.push(cluster.propose(0, "1:1"));
    expect(cluster.sentBy(0)).toEqual([]);
    const duplicate = { outcome: "refused", reason: "duplicate" };
    expect(answers.map((answer) => answer())).toMatchObject([duplicate, { result: 2 }, duplicate]);
  });

  it("resends an overdue proposal to the servers that have not accepted it", () => {
    const cluster = new PaxosCluster({}, 5);
    cluster.passes = ({ to }) => to < 2;
    cluster.write(0, "a");
    const resent = () =>
      cluster
        .fire(0, "heartbeat")
        .flatMap(({ message }) => ("open" in message ? message.open.length : []));
    expect([resent(), resent()]).toEqual([
      [0, 0, 0, 0],
      [0, 1, 1, 1],
    ]);
  });

  it("replicates while its own disk stalls, but counts its own vote only once it is synced", () => {
    const cluster = new PaxosCluster();
    cluster.node(0).isDiskStalled = true;
    cluster.write(0, "a");
    cluster.isolate(2);
    cluster.write(0, "b");
    expect(cluster.node(0).applied).toEqual(["a"]);
    cluster.node(0).sync();
    cluster.settle();
    expect(cluster.node(0).applied).toEqual(["a", "b"]);
  });

  it("steps down on learning of a higher ballot, and exceeds it in its next prepare", () => {
    const cluster = new PaxosCluster({ window: 1 });
    const answers = ["sent", "queued"].map((command) => {
      const answer = cluster.propose(0, command);
      cluster.sentBy(0);
      return answer;
    });
    cluster.tell(0, 2, { kind: "refused", promised: 7 });
    expect(answers.map((answer) => answer())).toMatchObject([
      { outcome: "unknown", reason: "leader-changed" },
      { outcome: "refused", reason: "not-leader" },
    ]);
    expect(ofKind(cluster.elect(0), "prepare")[0]).toMatchObject({ ballot: 8 });
  });

  it("does not acknowledge a proposal whose slot a later leader has filled", () => {
    const cluster = new PaxosCluster();
    const answer = cluster.propose(0, "mine");
    cluster.sentBy(0);
    cluster.tell(0, 1, {
      kind: "entries",
      entries: [{ slot: 1, batch: ["other"] }],
      firstUnknown: 2,
    });
    expect(answer()).toMatchObject({ outcome: "unknown" });
  });

  it("bounds what it takes and what it sends while nobody responds, and answers in time", () => {
    const limits = { batchLengthMax: 1_000, windowLengthMax: 5_000, backlogLengthMax: 10_000 };
    const cluster = new PaxosCluster({ ...limits, checkQuorum: false });
    cluster.silence(0);
    const answers = numbered(1_000).map((command) => cluster.propose(0, command));
    const accepts = ofKind(cluster.exchange(), "accept");
    expect(accepts).toHaveLength(2 * 5);
    const heartbeats = [1, 2].flatMap(() => ofKind(cluster.fire(0, "heartbeat"), "heartbeat"));
    for (const message of [...accepts, ...heartbeats])
      expect(JSON.stringify(message).length).toBeLessThan(1_000);
    cluster.run(2_000);
    expect([0, 400, 999].map((at) => answers[at]!())).toMatchObject([
      { outcome: "unknown", reason: "timeout" },
      { outcome: "refused", reason: "timeout" },
      { outcome: "refused", reason: "busy" },
    ]);
  });

  it("refuses what it cannot do", () => {
    const cluster = new PaxosCluster();
    const answers = [
      cluster.propose(1, "a"),
      cluster.propose(0, "x".repeat(2 ** 20 + 1)),
      cluster.node(0).request({ kind: "compact", index: 1, chunks: [] }),
      cluster.node(0).request({ kind: "transfer-leadership", to: 1 }),
    ];
    cluster.settle();
    expect(answers.map((answer) => answer())).toMatchObject(
      ["not-leader", "too-large", "not-applied", "unsupported"].map((reason) => ({
        outcome: "refused",
        reason,
      })),
    );
  });
});

describe("a Multi-Paxos election", () => {
  it.each([true, false])(
    "by a server that was cut off spares the leader only with preVote: %s",
    (preVote) => {
      const cluster = new PaxosCluster({ preVote });
      cluster.isolate(2);
      cluster.run(3_000);
      cluster.heal();
      cluster.fire(2, "election");
      cluster.fire(0, "heartbeat");
      expect(cluster.node(0).core.leader === 0).toBe(preVote);
    },
  );

  it("collects a long promise in pages", () => {
    const cluster = new PaxosCluster({ batchLengthMax: 200 });
    cluster.passes = ({ to, message }) => to !== 2 && message.kind !== "chosen";
    cluster.write(0, ...numbered(10));
    cluster.silence(0);
    const pages = ofKind(cluster.elect(2), "promise");
    expect(pages).toMatchObject(Array.from({ length: 5 }, () => ({ accepted: { length: 2 } })));
    expect(cluster.node(2).applied).toEqual(numbered(10));
  });

  it("makes a single server a majority", () => {
    const cluster = new Cluster(multiPaxos(), { size: 1 });
    cluster.run(1_000);
    const answers = [{ kind: "propose", command: "a" } as const, { kind: "read" } as const].map(
      (request) => cluster.node(0).request(request),
    );
    cluster.settle();
    expect(answers.map((answer) => answer()?.outcome)).toEqual(["done", "done"]);
  });
});

describe("a lagging Multi-Paxos server", () => {
  it("catches up in bounded messages as soon as its link is up, without further heartbeats", () => {
    const cluster = new PaxosCluster({ batchLengthMax: 1_000 });
    cluster.isolate(2);
    cluster.write(0, ...numbered(300));
    cluster.heal();
    const responses = ofKind(cluster.exchange(), "entries");
    expect(cluster.node(2).applied).toEqual(numbered(300));
    expect(responses.length).toBeGreaterThan(20);
    expect(responses.length).toBeLessThan(30);
  });

  it("applies from its own disk after a restart, both what it accepted and what it learned", () => {
    const cluster = new PaxosCluster();
    cluster.write(0, "accepted");
    cluster.isolate(2);
    cluster.write(0, "learned");
    cluster.heal();
    cluster.write(0, "accepted again");
    cluster.run(100);
    cluster.isolate(2);
    cluster.node(2).boot();
    cluster.settle();
    expect(cluster.node(2).applied).toEqual(["accepted", "learned", "accepted again"]);
  });

  it("does not take an older proposal for the one that is chosen", () => {
    const cluster = new PaxosCluster();
    cluster.tell(2, 0, { kind: "accept", ballot: 1, slot: 1, batch: ["old"] });
    cluster.tell(2, 1, { kind: "chosen", ballot: 2, slot: 1 });
    expect(cluster.node(2).applied).toEqual([]);
  });
});

describe("Multi-Paxos with bad input", () => {
  it.each([
    [0, [0], "founders 0 1 2, not founders 0"],
    [1, [0, 1, 2], "node 0, not node 1"],
  ])("refuses the log of another node or cluster: %d of %j", (self, peers, difference) => {
    const cluster = new PaxosCluster();
    cluster.write(0, "a");
    cluster.compact(0);
    const boot = { self, peers, incarnation: 2, records: cluster.node(0).disk };
    expect(() => multiPaxos().start(boot)).toThrow(`the log was written with ${difference}`);
  });

  it("is not held up by huge slots or unknown senders", () => {
    const cluster = new PaxosCluster({ preVote: false });
    const entry = { slot: 2 ** 50, batch: ["x"] };
    const messages: readonly Message[] = [
      { kind: "accept", ballot: 1, ...entry },
      { kind: "entries", entries: [entry], firstUnknown: 1 },
      { kind: "piece", ballot: 1, piece: { index: 9, at: 0, count: 1, begins: true, text: "{" } },
    ];
    for (const message of messages) cluster.tell(1, 0, message);
    cluster.tell(1, 7, { kind: "refused", promised: 9 });
    cluster.node(1).fire("election");
    cluster.tell(1, 0, {
      kind: "promise",
      ballot: 2,
      accepted: [{ ballot: 1, ...entry }],
      hasMore: false,
    });
    expect(cluster.node(1).core.view()).toMatchObject({ role: "preparing", term: 2, last: 0 });
  });

  it.each<[Partial<Options>, RegExp]>([
    [{ window: 0 }, /option window/],
    [{ commandsPerSlot: Number.NaN }, /option commandsPerSlot/],
    [{ heartbeat: 500 }, /electionTimeout must be at least twice the heartbeat/],
    [{ leaseReads: true, checkQuorum: false }, /leaseReads needs checkQuorum/],
  ])("rejects the options %j", (options, message) => {
    expect(() => multiPaxos(options)).toThrow(message);
  });
});
