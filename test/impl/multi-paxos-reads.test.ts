import { describe, expect, it } from "vitest";
import { MultiPaxos } from "../../impl/consensus/multi-paxos/multi-paxos.ts";
import { Cluster } from "./multi-paxos/cluster.ts";

const led = (): Cluster => {
  const cluster = new Cluster();
  cluster.elect(1);
  cluster.submit(1, 1, 1);
  cluster.step(1, (core) => core.heartbeat());
  return cluster;
};

describe("a Multi-Paxos read", () => {
  it("is served after one heartbeat round, without using a slot", () => {
    const cluster = led();
    const { firstUnknown } = cluster.host(1).core.log;
    const sent = cluster.step(1, (core) => core.read(7));
    expect(sent.map(({ kind }) => kind)).toEqual(["heartbeat", "heard", "heard"]);
    expect(cluster.reads.get(1)).toEqual([7]);
    expect(cluster.host(1).core.log.firstUnknown).toBe(firstUnknown);
  });

  it("shares a heartbeat round with all reads that arrive during the previous round", () => {
    const cluster = led();
    const { core } = cluster.host(1);
    const [first] = core.read(1).messages;
    expect([core.read(2).messages, core.read(3).messages]).toEqual([[], []]);
    const round = first?.kind === "heartbeat" ? first.round : 0;
    const { reads, messages } = core.receive(2, { kind: "heard", ballot: 1, round });
    expect([reads, messages.length]).toEqual([[1], 1]);
    const next = { kind: "heard", ballot: 1, round: core.round } as const;
    expect(core.receive(3, next).reads).toEqual([2, 3]);
  });

  it("is served by a follower once it has applied up to the leader's read index", () => {
    const cluster = led();
    cluster.step(3, (core) => core.read(7));
    cluster.isolated = [3];
    cluster.submit(1, 1, 2);
    const response = { kind: "read-index", id: 8, index: 2 } as const;
    cluster.step(3, (core) => core.receive(1, response));
    expect(cluster.reads.get(3)).toEqual([7]);
    cluster.isolated = [];
    cluster.step(1, (core) => core.heartbeat());
    expect(cluster.reads.get(3)).toEqual([7, 8]);
  });

  it("waits for the highest chosen slot, even if the leader's log has a gap before it", () => {
    const core = new MultiPaxos(1, [1, 2, 3]);
    for (const _ of [1, 2]) core.leaderTimeout();
    const accepted = [{ slot: 1, ballot: 1, batch: [] }];
    core.receive(2, { kind: "promise", ballot: 2, snapshot: null, accepted });
    core.submit([{ client: 1, number: 1, command: "" }]);
    core.receive(2, { kind: "accepted", ballot: 2, slot: 2 });
    core.receive(3, { kind: "read-request", id: 7 });
    const { messages } = core.receive(2, { kind: "heard", ballot: 2, round: core.round });
    expect(messages).toEqual([{ to: [3], kind: "read-index", id: 7, index: 2 }]);
  });

  it("is not served by a deposed leader", () => {
    const cluster = led();
    cluster.isolated = [1];
    cluster.elect(2);
    cluster.submit(2, 1, 2);
    cluster.step(1, (core) => core.read(7));
    expect(cluster.host(1).core.phase).toBe("leading");
    cluster.isolated = [];
    cluster.step(1, (core) => core.heartbeat());
    expect([cluster.host(1).core.phase, cluster.reads.get(1)]).toEqual(["follower", []]);
  });

  it("is not confirmed by a heartbeat ack from an earlier ballot", () => {
    const cluster = led();
    const late = { kind: "heard", ballot: 1, round: 100 } as const;
    cluster.elect(2);
    cluster.elect(1);
    const { core } = cluster.host(1);
    core.read(7);
    expect([core.phase, core.receive(2, late).reads]).toEqual(["leading", []]);
    expect(core.receive(2, { ...late, ballot: 3 }).reads).toEqual([7]);
  });
});

describe("a Multi-Paxos lease", () => {
  it("lets the leader serve reads without messages until it expires", () => {
    const cluster = led();
    const { round } = cluster.host(1).core;
    cluster.isolated = [1];
    expect(cluster.step(1, (core) => core.read(7, round))).toEqual([]);
    cluster.step(1, (core) => core.read(8, round + 1));
    expect(cluster.reads.get(1)).toEqual([7]);
  });

  it("does not start until a majority has acknowledged a heartbeat", () => {
    const cluster = new Cluster();
    cluster.elect(1);
    cluster.isolated = [1];
    cluster.step(1, (core) => core.read(7, core.round));
    expect(cluster.reads.get(1)).toEqual([]);
  });

  it("is not used without checkQuorum", () => {
    const core = new MultiPaxos(1, [1, 2, 3], { checkQuorum: false });
    core.leaderTimeout();
    core.receive(2, { kind: "promise", ballot: 1, snapshot: null, accepted: [] });
    core.heartbeat();
    const { round } = core;
    core.receive(2, { kind: "heard", ballot: 1, round });
    expect(core.read(7, round).reads).toEqual([]);
  });

  it.each(["keeps running", "restarts"])(
    "stops a server that %s from promising to another leader",
    (how) => {
      const cluster = led();
      cluster.isolated = [1];
      if (how === "restarts") cluster.host(2).restart();
      const phaseAfterTimeout = () => {
        cluster.step(3, (core) => core.leaderTimeout());
        return cluster.host(3).core.phase;
      };
      expect(phaseAfterTimeout()).toBe("preparing");
      cluster.step(2, (core) => core.leaseTimeout());
      expect(phaseAfterTimeout()).toBe("leading");
    },
  );

  it("is honoured even after a server learns of a higher ballot", () => {
    const { core } = led().host(2);
    core.receive(3, { kind: "refused", promised: 5 });
    const prepare = { kind: "prepare", ballot: 6, first: 1 } as const;
    expect(core.receive(3, prepare).messages).toEqual([]);
    core.leaseTimeout();
    expect(core.receive(3, prepare).messages).toMatchObject([{ kind: "promise" }]);
  });

  it("ends when the leader loses its quorum and steps down", () => {
    const cluster = led();
    cluster.step(1, (core) => core.leaderTimeout());
    cluster.isolated = [1];
    for (const phase of ["leading", "follower"]) {
      cluster.step(1, (core) => core.heartbeat());
      cluster.step(1, (core) => core.leaderTimeout());
      expect(cluster.host(1).core.phase).toBe(phase);
    }
  });
});
