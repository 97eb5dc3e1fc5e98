/**
 * Tests PBFT with large states and requests: snapshots, state transfer and the size of messages.
 */
import { describe, expect, it } from "vitest";
import { get, keyValueStore, put } from "../../impl/services/key-value.ts";
import { call, clusterOf, type PbftCluster, record, write } from "./pbft/setup.ts";

const SMALL = { interval: 2, window: 4, snapshotAfter: 10_000 };

const appliedBy = ({ nodes }: PbftCluster) => nodes.map(({ core }) => core.view().applied);

const installsOf = (cluster: PbftCluster, self: number) =>
  cluster.node(self).events.filter(({ kind }) => kind === "install");

describe("PBFT's snapshots", () => {
  it("keep the log short under any number of writes", () => {
    const cluster = clusterOf(SMALL);
    const lengths = Array.from({ length: 60 }, () => {
      call(cluster, 1, put("k", "v"));
      return cluster.node(2).disk.length;
    });
    expect(Math.max(...lengths.slice(40))).toBeLessThanOrEqual(Math.max(...lengths.slice(0, 40)));
  });

  it("of a large state are rarer than checkpoints, and are serialized over several requests", () => {
    const chunks: number[] = [];
    let writes = 0;
    const machine = () => ({
      ...keyValueStore(),
      *snapshot() {
        for (let count = 0; count < 10; count++) {
          chunks.push(writes);
          yield "s".repeat(5_000);
        }
      },
    });
    const cluster = clusterOf({ ...SMALL, machine });
    for (; writes < 50; writes++) call(cluster, 1, put("k", "v"));
    expect(cluster.node(0).core.view().snapshot).toBe(50);
    expect([chunks.length, new Set(chunks).size]).toEqual([4 * 10, 10]);
  });
});

describe("PBFT's state transfer", () => {
  it("sends only entries to a replica that lags a little, even across a snapshot", () => {
    const cluster = clusterOf(SMALL);
    write(cluster, 1, 17);
    cluster.isolate(3);
    write(cluster, 1, 9);
    cluster.heal();
    cluster.run(300);
    expect([appliedBy(cluster), installsOf(cluster, 3)]).toEqual([[26, 26, 26, 26], []]);
  });

  it("takes no forged chunk, and turns to another replica", () => {
    const cluster = clusterOf(SMALL);
    cluster.isolate(3);
    write(cluster, 1, 36);
    cluster.heal();
    let forged = 0;
    cluster.passes = ({ from, to, message }) => {
      if (from !== 0 || message.kind !== "chunks") return true;
      const chunks = message.chunks.map((chunk) => ({
        ...chunk,
        text: chunk.text.replaceAll('"v"', '"x"'),
      }));
      cluster.deliver({ from, to, message: { ...message, chunks } });
      forged++;
      return false;
    };
    cluster.run(500);
    expect([forged, appliedBy(cluster)]).toEqual([1, [36, 36, 36, 36]]);
    expect(JSON.stringify(installsOf(cluster, 3))).toMatch(/^[^x]*"index"[^x]*\\"v\\"[^x]*$/);
  });

  it("survives a crash after any of its records", () => {
    const cluster = clusterOf(SMALL);
    cluster.isolate(3);
    write(cluster, 1, 36);
    const node = cluster.node(3);
    const { disk } = node;
    for (let kept = 0; kept < 24; kept += 2) {
      node.disk = [...disk];
      cluster.restart(3);
      node.isDiskStalled = true;
      cluster.run(150);
      node.isDiskStalled = false;
      cluster.restart(3, kept);
      cluster.run(300);
      expect(node.core.view().applied).toBe(36);
    }
  });

  it("needs one snapshot, although the others take the next while it is sent", () => {
    const cluster = clusterOf({ ...SMALL, snapshotAfter: 1 });
    const value = "v".repeat(2 ** 17);
    const writeNext = (count: number) => call(cluster, 1, put(`${count % 12}`, value));
    cluster.isolate(3);
    for (let count = 0; count < 36; count++) writeNext(count);
    cluster.heal();
    const base = () => cluster.node(0).disk[1];
    const before = base();
    const held: typeof cluster.inFlight = [];
    cluster.passes = (packet) => packet.message.kind !== "fetch" || held.push(packet) === 0;
    cluster.run(150);
    let count = 0;
    for (; base() === before; count++) writeNext(count);
    cluster.heal();
    for (const packet of held) cluster.deliver(packet);
    cluster.run(300);
    expect([appliedBy(cluster)[3], installsOf(cluster, 3).length]).toEqual([36 + count, 1]);
  });
});

describe("PBFT's messages", () => {
  it("do not grow with the log, the state or the number of reads", () => {
    const cluster = clusterOf({ interval: 4, window: 8, snapshotAfter: 1 });
    const value = "v".repeat(300_000);
    cluster.isolate(3);
    for (let key = 0; key < 23; key++) call(cluster, 1, put(`${key % 6}`, value));
    cluster.heal();
    cluster.isolate(0);
    const sent = record(cluster);
    const answers = [0, 1, 2, 3, 4, 5].map((key) => cluster.node(3).request(get(`${key}`)));
    cluster.run(2_000);
    for (const answer of answers) expect(answer()).toMatchObject({ result: `=${value}` });
    const kinds = sent.map(({ message }) => message.kind);
    expect(kinds).toEqual(expect.arrayContaining(["new-view", "batch", "chunks"]));
    expect(Math.max(...sent.map(({ message }) => JSON.stringify(message).length))).toBeLessThan(
      7e5,
    );
  });
});
