import { describe, expect, it } from "vitest";
import { Controller } from "../../impl/replication/kafka-isr/controller.ts";
import { EpochCache } from "../../impl/replication/kafka-isr/epoch-cache.ts";
import { type Options, Replica } from "../../impl/replication/kafka-isr/replica.ts";
import type { DiskRecord, Effects, Fetched } from "../../impl/replication/kafka-isr/values.ts";

const SITES = [0, 1, 2];
const CONTROLLER = 3;
/** A step limit: followers fetch forever, but make no more progress after this many steps. */
const MAX_STEPS = 60;
const FIRST = { leader: 0, epoch: 1, isr: SITES, version: 1 };

/** Builds three replicas and their controller. Messages to or from a partitioned site are lost. */
const partitionOf = (options: Partial<Options> = {}) => {
  const controller = new Controller(SITES, FIRST);
  const replicas = SITES.map((site) => new Replica(site, CONTROLLER, options));
  const disks: DiskRecord[][] = SITES.map(() => []);
  const partitioned = new Set<number>();
  /** Delivers messages in the order in which they were sent. */
  const carryOut = (first: number, effects: Pick<Effects, "messages"> & Partial<Effects>): void => {
    const outputs = [{ from: first, ...effects }];
    for (const { from, records = [], messages } of outputs.values()) {
      disks[from]?.push(...records);
      if (outputs.length > MAX_STEPS) return;
      for (const message of messages)
        for (const to of message.to.filter(
          (site) => !partitioned.has(site) && !partitioned.has(from),
        ))
          outputs.push({
            from: to,
            ...(message.kind === "alter-isr"
              ? controller.alterIsr(message)
              : replicas[to]!.receive(from, message)),
          });
    }
  };
  const refetch = () => {
    for (const [site, replica] of replicas.entries()) carryOut(site, replica.refetch());
  };
  carryOut(CONTROLLER, controller.announce());
  return { controller, replicas, disks, cut: partitioned, carryOut, refetch };
};

const dataOf = (replica: Replica) => replica.log.entries.map(({ data }) => data);

describe("a Kafka partition", () => {
  it("acknowledges a record once all in-sync replicas have it", () => {
    const { replicas, cut: partitioned, carryOut, refetch } = partitionOf();
    partitioned.add(2);
    carryOut(0, replicas[0]!.produce("a"));
    refetch();
    expect([dataOf(replicas[1]!), replicas[0]!.log.highWatermark]).toEqual([["a"], 0]);
    partitioned.clear();
    refetch();
    expect(replicas[0]!.log.highWatermark).toBe(1);
    // A follower learns the new high watermark from its next fetch.
    refetch();
    expect(replicas.map(({ log }) => log.highWatermark)).toEqual([1, 1, 1]);
  });

  it("removes a lagging replica from the ISR, and adds it back when it catches up", () => {
    const { controller, replicas, cut: partitioned, carryOut, refetch } = partitionOf();
    partitioned.add(2);
    carryOut(0, replicas[0]!.lag(2));
    carryOut(0, replicas[0]!.produce("a"));
    refetch();
    expect([controller.partition.isr, replicas[0]!.log.highWatermark]).toEqual([[0, 1], 1]);
    partitioned.clear();
    refetch();
    expect([controller.partition.isr, dataOf(replicas[2]!)]).toEqual([SITES, ["a"]]);
  });

  it("truncates records that only the old leader had", () => {
    const { controller, replicas, cut: partitioned, carryOut, refetch } = partitionOf();
    partitioned.add(0);
    replicas[0]!.produce("lost");
    carryOut(CONTROLLER, controller.elect(1));
    carryOut(1, replicas[1]!.produce("kept"));
    partitioned.clear();
    carryOut(CONTROLLER, controller.announce());
    refetch();
    expect(replicas.map(dataOf)).toEqual([["kept"], ["kept"], ["kept"]]);
  });

  it("does not elect a replica outside the ISR", () => {
    const controller = new Controller(SITES, { ...FIRST, isr: [0, 1] });
    expect(controller.elect(2).messages).toEqual([]);
    expect(controller.partition.leader).toBe(0);
  });

  it("rejects records while the ISR is below its minimum size", () => {
    const { replicas, cut: partitioned, carryOut } = partitionOf({ minInSync: 3 });
    partitioned.add(2);
    carryOut(0, replicas[0]!.lag(2));
    expect(replicas[0]!.produce("a").records).toEqual([]);
  });
});

describe("a Kafka replica", () => {
  it("recovers its log, and leads again only in a new epoch", () => {
    const { replicas, disks, carryOut, refetch } = partitionOf();
    carryOut(0, replicas[0]!.produce("a"));
    refetch();
    const [leader, follower] = SITES.map((site) => Replica.recover(site, CONTROLLER, disks[site]!));
    expect([leader, follower].map((one) => [one!.leader, dataOf(one!)])).toEqual([
      [null, ["a"]],
      [0, ["a"]],
    ]);
    leader!.receive(CONTROLLER, { kind: "partition", ...FIRST });
    expect(leader!.leadership).toBeNull();
    leader!.receive(CONTROLLER, { kind: "partition", ...FIRST, epoch: 2, version: 2 });
    expect(leader!.leadership?.isr).toEqual(new Set(SITES));
  });

  it("fills a fetch response up to the size limit, with at least one record", () => {
    const leader = new Replica(0, CONTROLLER, { fetchLengthMax: 3 });
    leader.receive(CONTROLLER, { kind: "partition", ...FIRST });
    for (const data of ["a", "bc", "d", "too long"]) leader.produce(data);
    const fetchedFrom = (offset: number) => {
      const lastEpoch = offset === 0 ? 0 : 1;
      const { messages } = leader.receive(1, { kind: "fetch", epoch: 1, offset, lastEpoch });
      return (messages[0] as Fetched).entries.map(({ data }) => data);
    };
    expect([0, 2, 3, 4].map(fetchedFrom)).toEqual([["a", "bc"], ["d"], ["too long"], []]);
  });
});

describe("the leader epoch cache", () => {
  it("returns the end offset of each epoch, and drops truncated epochs", () => {
    const epochs = new EpochCache();
    for (const [offset, epoch] of [1, 1, 3, 3, 4].entries()) epochs.append(epoch, offset);
    expect([0, 1, 2, 3, 4, 5].map((epoch) => epochs.endOf(epoch, 5))).toEqual([
      { epoch: 0, end: 0 },
      { epoch: 1, end: 2 },
      { epoch: 1, end: 2 },
      { epoch: 3, end: 4 },
      { epoch: 4, end: 5 },
      { epoch: 4, end: 5 },
    ]);
    epochs.truncate(2);
    expect(epochs.endOf(4, 2)).toEqual({ epoch: 1, end: 2 });
  });
});
