import { describe, expect, it } from "vitest";
import kafkaIsr, {
  type Broker,
  type Controller,
  type Options,
} from "../../impl/replication/kafka-isr.ts";
import { EpochCache } from "../../impl/replication/kafka-isr/epoch-cache.ts";
import { Cluster } from "./cluster.ts";

const SITES = [0, 1, 2];
const CONTROLLER = 3;

/** Starts three replicas, of which the first leads, and their controller. */
const partitionOf = (options: Partial<Options> = {}) => {
  const cluster = new Cluster(kafkaIsr(options), { size: 4 });
  cluster.run(200);
  const replica = (site: number) => (cluster.node(site).core as Broker).replica;
  return {
    cluster,
    replica,
    partition: () => (cluster.node(CONTROLLER).core as Controller).partition,
    produce: (site: number, data: string) => cluster.node(site).request({ kind: "produce", data }),
    dataOf: (site: number) => replica(site).log.entries.map(({ data }) => data),
  };
};

describe("a Kafka partition", () => {
  it("acknowledges a record once all in-sync replicas have it", () => {
    const { cluster, replica, produce, dataOf } = partitionOf();
    cluster.isolate(2);
    const answer = produce(0, "a");
    cluster.settle();
    expect([dataOf(1), answer()]).toEqual([["a"], undefined]);
    cluster.heal();
    cluster.settle();
    expect(answer()).toMatchObject({ result: { offset: 0, records: ["a"] } });
    cluster.run(200);
    expect(SITES.map((site) => replica(site).log.highWatermark)).toEqual([1, 1, 1]);
  });

  it("removes a lagging replica from the ISR, and adds it back when it catches up", () => {
    const { cluster, partition, produce, dataOf } = partitionOf();
    cluster.isolate(2);
    const answer = produce(0, "a");
    cluster.run(1200);
    expect([partition().isr, answer()?.outcome]).toEqual([[0, 1], "done"]);
    cluster.heal();
    cluster.settle();
    expect([partition().isr, dataOf(2)]).toEqual([SITES, ["a"]]);
  });

  it("replaces a lost leader, and truncates records that only it had", () => {
    const { cluster, produce, dataOf } = partitionOf();
    cluster.isolate(0);
    const lost = produce(0, "lost");
    cluster.run(1200);
    const kept = produce(1, "kept");
    cluster.heal();
    cluster.run(200);
    expect(SITES.map(dataOf)).toEqual([["kept"], ["kept"], ["kept"]]);
    expect([lost()?.outcome, kept()?.outcome]).toEqual(["unknown", "done"]);
  });

  it("does not elect a replica outside the ISR, even after the controller restarts", () => {
    const { cluster, partition } = partitionOf();
    cluster.isolate(2);
    cluster.run(1200);
    cluster.restart(CONTROLLER);
    cluster.node(CONTROLLER).fire("elect:2");
    expect(partition()).toMatchObject({ leader: 0, isr: [0, 1] });
  });

  it("rejects records while the ISR is below its minimum size", () => {
    const { cluster, produce } = partitionOf({ minInSync: 3 });
    cluster.isolate(2);
    const early = produce(0, "a");
    cluster.run(4000);
    const late = produce(0, "b");
    cluster.settle();
    expect([early(), late()]).toMatchObject([
      { outcome: "unknown", reason: "timeout" },
      { outcome: "refused", reason: "not-enough-replicas" },
    ]);
  });
});

describe("a Kafka replica", () => {
  it("recovers its log, and leads again only in a new epoch", () => {
    const { cluster, replica, produce, dataOf } = partitionOf();
    produce(0, "a");
    cluster.settle();
    for (const site of [0, 1]) cluster.restart(site);
    cluster.settle();
    expect([0, 1].map((site) => [replica(site).leader, dataOf(site)])).toEqual([
      [null, ["a"]],
      [0, ["a"]],
    ]);
    cluster.run(200);
    expect([replica(0).epoch, replica(0).leadership?.isr]).toEqual([2, new Set(SITES)]);
  });

  it("reads acknowledged records up to the size limit, and at least one", () => {
    const { cluster, produce } = partitionOf({ fetchLengthMax: 3 });
    for (const data of ["a", "bc", "d", "too long"]) produce(0, data);
    cluster.settle();
    cluster.isolate(2);
    produce(0, "");
    const answers = [0, 2, 3, 4].map((offset) =>
      cluster.node(0).request({ kind: "consume", offset }),
    );
    cluster.settle();
    expect(answers.map((answer) => answer())).toMatchObject(
      [["a", "bc"], ["d"], ["too long"], []].map((records) => ({ result: { records } })),
    );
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
