import { describe, expect, it } from "vitest";
import type { Options } from "../../impl/consensus/multi-paxos.ts";
import { ofKind, PaxosCluster } from "./multi-paxos-cluster.ts";

const led = (options?: Partial<Options>): PaxosCluster => {
  const cluster = new PaxosCluster(options);
  cluster.write(0, "a");
  return cluster;
};

/** An acknowledgement of node 0's latest heartbeat. */
const heard = (cluster: PaxosCluster) => {
  const { acceptor, leadership } = cluster.node(0).core.server;
  return { kind: "heard", ballot: acceptor.promised, round: leadership!.rounds.sent } as const;
};

describe("a Multi-Paxos read", () => {
  it("is served after one heartbeat round, without using a slot", () => {
    const cluster = led();
    const answer = cluster.read(0);
    const kinds = cluster.exchange().map(({ message }) => message.kind);
    expect(kinds).toEqual(["heartbeat", "heartbeat", "heard", "heard"]);
    expect(answer()).toMatchObject({ outcome: "done", result: 1 });
  });

  it("shares a heartbeat round with all reads that arrive during the previous round", () => {
    const cluster = led();
    const sent = Array.from({ length: 1_000 }, () => {
      cluster.read(0);
      return cluster.sentBy(0);
    });
    expect(sent.flat()).toHaveLength(2);
    const before = cluster.node(0).events.length;
    const served = [1, 2].map((from) => {
      cluster.tell(0, from, heard(cluster));
      return cluster.node(0).events.length - before;
    });
    expect(served).toEqual([1, 1_000]);
  });

  it("is served by a follower once it has applied up to the leader's read index", () => {
    const cluster = led();
    cluster.silence(2);
    cluster.write(0, "b");
    cluster.passes = ({ to, message }) => to !== 2 || message.kind === "read-index";
    const answer = cluster.read(2);
    cluster.settle();
    expect(answer()).toBeUndefined();
    cluster.heal();
    cluster.fire(0, "heartbeat");
    expect(answer()).toMatchObject({ outcome: "done", result: 2 });
  });

  it("is not released by a response to an earlier incarnation", () => {
    const cluster = led();
    cluster.read(2);
    const [late] = ofKind(cluster.exchange(), "read-index");
    cluster.restart(2);
    cluster.settle();
    cluster.silence(2);
    cluster.write(0, "b");
    const answer = cluster.read(2);
    cluster.tell(2, 0, late!);
    expect(answer()).toBeUndefined();
  });

  it("is refused in time if its request is lost", () => {
    const cluster = led();
    cluster.passes = ({ message }) => message.kind !== "read-request";
    const answer = cluster.read(2);
    cluster.run(2_000);
    expect(answer()).toMatchObject({ outcome: "refused", reason: "timeout" });
  });

  it("waits for the highest chosen slot, even if the leader's log has a gap before it", () => {
    const cluster = led();
    cluster.passes = ({ message }) => message.kind !== "accept" || message.slot !== 2;
    cluster.write(0, "b", "c");
    cluster.read(2);
    expect(ofKind(cluster.exchange(), "read-index")).toMatchObject([{ index: 3 }]);
  });

  it("is not served by a deposed leader", () => {
    const cluster = led();
    cluster.silence(0);
    cluster.elect(1);
    cluster.write(1, "b");
    const answer = cluster.read(0);
    cluster.settle();
    expect(cluster.viewOf("role")).toEqual(["leader", "leader", "follower"]);
    cluster.heal();
    cluster.fire(0, "heartbeat");
    expect(answer()).toMatchObject({ outcome: "refused", reason: "not-leader" });
  });

  it("is not confirmed by a heartbeat ack from an earlier ballot", () => {
    const cluster = led();
    cluster.elect(1);
    cluster.elect(0);
    const answer = cluster.read(0);
    cluster.sentBy(0);
    cluster.tell(0, 1, { ...heard(cluster), ballot: 1 });
    expect(answer()).toBeUndefined();
    cluster.tell(0, 1, heard(cluster));
    expect(answer()).toMatchObject({ outcome: "done" });
  });
});

describe("a Multi-Paxos lease", () => {
  const outcomeAt = (cluster: PaxosCluster, now: number) => {
    cluster.now = now;
    const answer = cluster.read(0);
    cluster.sentBy(0);
    return answer()?.outcome;
  };

  it("lets the leader serve reads without messages, for less than the election timeout", () => {
    const cluster = led({ leaseReads: true });
    expect([outcomeAt(cluster, 400), outcomeAt(cluster, 410)]).toEqual(["done", undefined]);
  });

  it("is not used by default", () => {
    expect(outcomeAt(led(), 0)).toBeUndefined();
  });

  it("does not start until a majority has acknowledged a heartbeat", () => {
    const cluster = led({ leaseReads: true });
    cluster.elect(1);
    cluster.passes = ({ message }) => message.kind !== "heard";
    cluster.elect(0);
    expect([cluster.node(0).core.leader, outcomeAt(cluster, 0)]).toEqual([0, undefined]);
  });

  it.each(["keeps running", "restarts"])(
    "stops a server that %s from promising to another leader",
    (how) => {
      const cluster = led({ preVote: false });
      cluster.silence(0);
      if (how === "restarts") cluster.restart(1);
      const roleAfterTimeout = () => {
        cluster.fire(2, "election");
        return cluster.viewOf("role")[2];
      };
      expect(roleAfterTimeout()).toBe("preparing");
      cluster.fire(1, "lease");
      expect(roleAfterTimeout()).toBe("leader");
    },
  );

  it("is honoured even after a server learns of a higher ballot", () => {
    const cluster = led();
    cluster.tell(1, 2, { kind: "refused", promised: 5 });
    const prepare = { kind: "prepare", ballot: 6, first: 1 } as const;
    expect(cluster.tell(1, 2, prepare)).toEqual([]);
    cluster.fire(1, "lease");
    expect(cluster.tell(1, 2, prepare)).toMatchObject([{ kind: "promise" }]);
  });

  it("ends when the leader loses its quorum and steps down", () => {
    const cluster = led();
    cluster.fire(0, "election");
    cluster.silence(0);
    for (const role of ["leader", "follower"]) {
      cluster.fire(0, "heartbeat");
      cluster.fire(0, "election");
      expect(cluster.viewOf("role")[0]).toBe(role);
    }
  });
});
