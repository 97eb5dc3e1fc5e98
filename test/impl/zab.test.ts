import { describe, expect, it } from "vitest";
import { syncedRecords } from "../../impl/adapters/consensus/zab.ts";
import {
  type Content,
  type DiskRecord,
  type Effects,
  type Transaction,
  zxidOf,
} from "../../impl/consensus/zab/values.ts";
import { Zab } from "../../impl/consensus/zab/zab.ts";

const SITES = [0, 1, 2];

/** Builds three ZAB servers on a reliable network, and records their disks and deliveries. */
const cluster = () => {
  const servers = SITES.map((site) => new Zab(site, SITES));
  const disks: DiskRecord[][] = SITES.map(() => []);
  const databases: Transaction["data"][][] = SITES.map(() => []);
  /** Delivers all messages in the order in which they were sent. */
  const carryOut = (first: number, effects: Effects): void => {
    const outputs = [{ site: first, ...effects }];
    for (const { site, records, messages, delivered } of outputs) {
      disks[site]!.push(...records);
      databases[site]!.push(...delivered.map(({ data }) => data));
      for (const message of messages)
        for (const to of message.to)
          outputs.push({ site: to, ...servers[to]!.receive(site, message) });
    }
  };
  return { servers, disks, databases, carryOut };
};

describe("ZAB servers", () => {
  it("deliver each transaction exactly once across leader changes", () => {
    const { servers, databases, carryOut } = cluster();
    for (const [leader, data] of ["a", "b", "c"].entries()) {
      for (const [site, server] of servers.entries()) carryOut(site, server.resign());
      carryOut(leader, servers[leader]!.lead());
      carryOut(leader, servers[leader]!.propose(data));
    }
    expect(databases).toEqual(SITES.map(() => ["a", "b", "c"]));
  });

  it("redeliver their history after a restart", () => {
    const { servers, disks, databases, carryOut } = cluster();
    carryOut(0, servers[0]!.lead());
    carryOut(0, servers[0]!.propose("a"));
    carryOut(0, servers[0]!.propose("b"));
    for (const site of SITES) servers[site] = Zab.recover(site, SITES, disks[site]!);
    carryOut(2, servers[2]!.lead());
    expect(databases).toEqual(SITES.map(() => ["a", "b", "a", "b"]));
  });
});

describe("a ZAB follower", () => {
  const transaction = { zxid: zxidOf(1, 1), data: "a" };
  const step = (server: Zab, ...messages: readonly Content[]): readonly DiskRecord[] =>
    messages.flatMap((message) => server.receive(0, message).records);
  const lessons: readonly Content[] = [
    { kind: "leading" },
    { kind: "leader-info", epoch: 2 },
    { kind: "difference", epoch: 2, by: "diff", after: 0n, missing: [transaction] },
    { kind: "new-leader", epoch: 2 },
  ];

  it("never persists an epoch without its history, whenever the power fails", () => {
    const records = step(new Zab(1, SITES), ...lessons);
    const left = [...records.keys(), records.length].map((steps) => {
      const { ledger } = Zab.recover(1, SITES, syncedRecords(records.slice(0, steps)));
      return [ledger.currentEpoch, ledger.history.length];
    });
    expect(left.filter(([epoch, length]) => epoch === 2 && length === 0)).toEqual([]);
    expect(left.at(-1)).toEqual([2, 1]);
  });

  it("throws if a committed transaction is missing from its log", () => {
    const server = new Zab(1, SITES);
    step(server, ...lessons);
    const committed = zxidOf(1, 2);
    expect(() => step(server, { kind: "up-to-date", epoch: 2, committed })).toThrow(
      /^transaction 0x100000002 is committed, but is not in the log$/,
    );
    step(server, { kind: "up-to-date", epoch: 2, committed: transaction.zxid });
    expect(() => step(server, { kind: "commit", zxid: zxidOf(2, 1) })).toThrow(
      /^transaction 0x200000001 is committed, but is not the next one in the log$/,
    );
  });
});
