import { describe, expect, it } from "vitest";
import { MultiPaxos } from "../../impl/consensus/multi-paxos/multi-paxos.ts";
import type { Options } from "../../impl/consensus/multi-paxos/options.ts";
import type { Request } from "../../impl/consensus/multi-paxos/values.ts";
import { Cluster } from "./multi-paxos/cluster.ts";

const request = (client: number, number = 1): Request => ({ client, number, command: "x" });

const promise = { kind: "promise", ballot: 1, snapshot: null, accepted: [] } as const;

/** Returns server 1 of three, as the leader of ballot 1. */
const leader = (options?: Partial<Options>): MultiPaxos => {
  const server = new MultiPaxos(1, [1, 2, 3], options);
  server.leaderTimeout();
  server.receive(2, promise);
  return server;
};

const accepted = (slot: number) => ({ kind: "accepted", ballot: 1, slot }) as const;

describe("a Multi-Paxos leader", () => {
  it("batches the requests that arrive while its window is full", () => {
    const server = leader({ window: 1 });
    server.submit([request(1)]);
    for (const client of [2, 3]) expect(server.submit([request(client)]).messages).toEqual([]);
    const { applied, messages } = server.receive(2, accepted(1));
    expect(applied).toEqual([request(1)]);
    expect(messages).toContainEqual({
      to: [2, 3],
      kind: "accept",
      ballot: 1,
      slot: 2,
      batch: [request(2), request(3)],
    });
  });

  it("applies slots in order, and a duplicate request only once", () => {
    const server = leader();
    server.submit([request(1)]);
    server.submit([request(1), request(2)]);
    expect(server.receive(2, accepted(2)).applied).toEqual([]);
    expect(server.receive(2, accepted(1)).applied).toEqual([request(1), request(2)]);
    expect(server.submit([request(1)]).messages).toEqual([]);
  });

  it("resends a proposal to the servers that have not accepted it", () => {
    const server = new MultiPaxos(1, [1, 2, 3, 4, 5]);
    server.leaderTimeout();
    for (const site of [2, 3]) server.receive(site, promise);
    server.submit([request(1)]);
    server.receive(2, accepted(1));
    const open = server
      .heartbeat()
      .messages.map((message) => [message.to, message.kind === "heartbeat" && message.open.length]);
    expect(open).toEqual([
      [[2], 0],
      [[3], 1],
      [[4], 1],
      [[5], 1],
    ]);
  });

  it("steps down on learning of a higher ballot, and exceeds it in its next prepare", () => {
    const server = leader();
    server.receive(3, { kind: "refused", promised: 7 });
    expect(server.phase).toBe("follower");
    expect(server.leaderTimeout().messages).toEqual([
      { to: [2, 3], kind: "prepare", ballot: 8, first: 1 },
    ]);
  });
});

it("a lagging Multi-Paxos server catches up from the leader after a heartbeat", () => {
  const cluster = new Cluster();
  cluster.elect(1);
  cluster.isolated = [3];
  cluster.submit(1, 1, 1);
  cluster.isolated = [];
  cluster.step(1, (core) => core.heartbeat());
  expect(cluster.host(3).applied).toEqual(["request 1 of client 1"]);
});

it("a single server is a majority", () => {
  const server = new MultiPaxos(1, [1]);
  server.leaderTimeout();
  expect(server.submit([request(1)]).applied).toEqual([request(1)]);
});

it.each([{ window: 0 }, { batchSizeMax: Number.NaN }])("rejects a limit below 1: %j", (options) => {
  expect(() => new MultiPaxos(1, [1], options)).toThrow(/must be at least 1/);
});
