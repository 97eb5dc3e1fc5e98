/** Tests the parts of PBFT that the model omits: batches, real signatures and bounded memory. */
import { describe, expect, it } from "vitest";
import type { Step } from "../../impl/step.ts";
import type {
  Batch,
  Certificate,
  Content,
  Message,
  Request,
  ViewChange,
} from "../../impl/traitors/pbft/messages.ts";
import { Replica } from "../../impl/traitors/pbft/replica.ts";
import { Server } from "../../impl/traitors/pbft/server.ts";
import {
  viewChangeStatement,
  digestOfBatch,
  prepareStatement,
  checkpointStatement,
  requestStatement,
  type Statement,
} from "../../impl/traitors/pbft/signing.ts";
import { State } from "../../impl/traitors/pbft/state.ts";
import { prngOf } from "../fuzz/prng.ts";
import { sized } from "../support/tiers.ts";
import { Cluster, keysFor, Log } from "./pbft/cluster.ts";

const group = { replicas: 4, faulty: 1, window: 4, interval: 2, batchLengthMax: 100 };

/** Whether one list is a prefix of the other. */
const isPrefixOfOther = (one: readonly string[], other: readonly string[]): boolean =>
  one.every((line, at) => line === (other[at] ?? line));

describe("correct PBFT servers", () => {
  it("execute the same requests and reply to all clients, despite equivocating replicas", () => {
    const ends = new Set<string>();
    for (let run = 0; run < sized(20, 200); run++) {
      const prng = prngOf(1, run);
      const [size, traitors] =
        run % 5 === 4
          ? [{ replicas: 7, faulty: 2 }, [0, 1 + prng.below(6)]]
          : [{}, [prng.below(4)]];
      const cluster = new Cluster({ ...group, ...size }, traitors, 3, prng);
      for (let round = 0; round < 5; round++) {
        for (const client of cluster.clients.keys()) cluster.invoke(client, `${client} ${round}`);
        for (let time = 0; cluster.clients.some(({ result }) => result === null); time++) {
          expect(time, `run ${run}`).toBeLessThan(20);
          if (time > 0) cluster.timeout();
          // Fire some view-change timers prematurely, while the primary is still making progress.
          if (prng.chance(0.3)) {
            cluster.deliver(prng.below(60));
            cluster.timeout();
          }
          cluster.deliverAll();
        }
      }
      for (const { lines } of cluster.logs)
        for (const other of cluster.logs) expect(isPrefixOfOther(lines, other.lines)).toBe(true);
      const [longest] = cluster.logs.map(({ lines }) => lines.length).toSorted((a, b) => b - a);
      expect(longest).toBe(15);
      for (const { replica } of cluster.loyal) ends.add(`view ${replica.view}`);
    }
    expect(ends.size).toBeGreaterThan(1);
  });
});

const everyone = [0, 1, 2, 3];
const keys = everyone.map((site) => keysFor(site));
const CLIENT = 4;

const requestOf = (operation: string, number = 1, client = CLIENT): Request => {
  const unsigned = { client, number, operation };
  return { ...unsigned, signature: keysFor(client).sign(requestStatement(unsigned)) };
};
const BATCH = [requestOf("a")];

const replicaAt = (site: number): Replica => new Replica(site, group, keys[site]!, new Log());

const prepareBy = (by: number, view: number, batch: Batch, name = "test") => {
  const digest = digestOfBatch(batch);
  const signature = keysFor(by, name).sign(prepareStatement(view, 1, digest));
  return { kind: "prepare", view, slot: 1, digest, by, signature } as const;
};
const certificateBy = (...signers: readonly number[]): Certificate => ({
  view: 0,
  slot: 1,
  batch: BATCH,
  signatures: signers.map((by) => prepareBy(by, 0, BATCH)),
});
const changeBy = (by: number, certificate: Certificate, view = 1): ViewChange => {
  const unsigned = { view, stable: null, prepared: [certificate] };
  return { ...unsigned, by, signature: keys[by]!.sign(viewChangeStatement(unsigned)) };
};
const kindsOf = ({ messages }: Step<Message>): readonly string[] =>
  messages.map(({ kind }) => kind);

describe("a PBFT replica", () => {
  it("executes all requests of a batch once a quorum has committed it", () => {
    const log = new Log();
    const replica = new Replica(1, group, keys[1]!, log);
    const batch = [requestOf("a"), requestOf("b", 1, 5)];
    const digest = digestOfBatch(batch);
    replica.receive(0, { kind: "pre-prepare", view: 0, slot: 1, batch });
    replica.receive(0, prepareBy(0, 0, batch));
    expect(kindsOf(replica.receive(2, prepareBy(2, 0, batch)))).toEqual(["commit"]);
    replica.receive(0, { kind: "commit", view: 0, slot: 1, digest });
    const { messages } = replica.receive(2, { kind: "commit", view: 0, slot: 1, digest });
    expect(log.lines).toEqual(["a", "b"]);
    expect(messages).toEqual([
      { to: [4], kind: "reply", number: 1, result: "1" },
      { to: [5], kind: "reply", number: 1, result: "2" },
    ]);
  });

  const good = prepareBy(2, 0, BATCH);
  it.each<readonly [string, Content]>([
    ["for another batch", { ...good, digest: digestOfBatch([requestOf("b")]) }],
    ["with one wrong bit", { ...good, signature: good.signature.with(9, good.signature[9]! ^ 1) }],
    ["with a truncated signature", { ...good, signature: good.signature.slice(0, -1) }],
    ["without a signature", { ...good, signature: new Uint8Array() }],
    ["attributed to another replica", { ...good, by: 3 }],
    ["from a client", prepareBy(CLIENT, 0, BATCH)],
    ["from an unknown site", { ...good, by: 99 }],
    ["from another group", prepareBy(2, 0, BATCH, "elsewhere")],
    ["signed for another view", { ...prepareBy(2, 1, BATCH), view: 0 }],
    ["signed for another slot", { ...good, slot: 2 }],
    ["for a later view", prepareBy(2, 1, BATCH)],
    ["for a fractional slot", { ...good, slot: 1.5 }],
  ])("ignores a prepare %s", (_, vote) => {
    const replica = replicaAt(1);
    replica.receive(2, vote);
    const votes = [...replica.agreements.values()].flatMap(({ prepares }) => [...prepares.votes]);
    expect(votes).toEqual([]);
    replica.receive(2, good);
    expect(replica.agreements.get(1)!.prepares.votes.size).toBe(1);
  });

  it("counts a duplicate vote once", () => {
    const replica = replicaAt(1);
    replica.receive(0, { kind: "pre-prepare", view: 0, slot: 1, batch: BATCH });
    for (let time = 0; time < 5; time++) expect(kindsOf(replica.receive(2, good))).toEqual([]);
  });

  const [request] = BATCH as [Request];
  it.each<readonly [string, Batch]>([
    ["that is empty", []],
    ["with a forged operation", [{ ...request, operation: "b" }]],
    ["with a request from a replica", [requestOf("a", 1, 0)]],
    ["with two requests from one client", [request, requestOf("b", 2)]],
    ["that is too long", [requestOf("a".repeat(101))]],
  ])("rejects a batch %s", (_, batch) => {
    const order = { kind: "pre-prepare", view: 0, slot: 1, batch } as const;
    expect(replicaAt(1).receive(0, order).messages).toEqual([]);
  });

  it("accepts a new view only if its prepared certificates have a quorum", () => {
    const enter = (...signers: readonly number[]) => {
      const changes = [1, 2, 3].map((by) => changeBy(by, certificateBy(...signers)));
      const replica = replicaAt(0);
      replica.receive(1, { kind: "new-view", view: 1, changes });
      return [replica.view, replica.agreements.get(1)?.batch];
    };
    expect(enter(0, 2, 3)).toEqual([1, BATCH]);
    for (const signers of [[2, 3], [2, 3, 3], [2, 3, CLIENT], []])
      expect(enter(...signers)).toEqual([0, undefined]);
  });

  it("rejects a new view without a quorum of valid view-change messages", () => {
    const proof = certificateBy(0, 2, 3);
    const of = (...changes: readonly ViewChange[]) => {
      const replica = replicaAt(0);
      replica.receive(1, { kind: "new-view", view: 1, changes });
      return replica.view;
    };
    const [one, two, three] = [1, 2, 3].map((by) => changeBy(by, proof)) as [
      ViewChange,
      ViewChange,
      ViewChange,
    ];
    expect(of(one, two, three)).toBe(1);
    expect(of(one, two)).toBe(0);
    expect(of(one, two, two)).toBe(0);
    expect(of(one, two, { ...three, prepared: [] })).toBe(0);
    expect(of(one, two, changeBy(3, proof, 2))).toBe(0);
  });

  it("installs only a snapshot that matches the stable checkpoint", () => {
    const state = new State(new Log());
    state.execute(BATCH);
    state.execute([]);
    const { slot, digest } = state;
    const signatures = [0, 2, 3].map((by) => ({
      by,
      signature: keys[by]!.sign(checkpointStatement({ slot, digest })),
    }));
    const replica = replicaAt(1);
    replica.receive(0, {
      kind: "stable",
      stable: { slot, digest, signatures: signatures.slice(1) },
    });
    expect(replica.missing).toBeNull();
    replica.receive(0, { kind: "stable", stable: { slot, digest, signatures } });
    expect(replica.missing?.slot).toBe(2);
    replica.install(new State(new Log()).snapshot());
    expect([replica.state.slot, replica.missing?.slot]).toEqual([0, 2]);
    replica.install(state.snapshot());
    expect([replica.state.slot, replica.missing]).toEqual([2, null]);
  });
});

describe("a PBFT server", () => {
  it("batches the requests that arrive while its window is full", () => {
    const cluster = new Cluster({ ...group, window: 1, interval: 1 }, [], 6, prngOf(1, 0));
    for (const client of cluster.clients.keys()) cluster.invoke(client, `${client}`);
    cluster.deliverAll();
    const { slot } = cluster.loyal[0]!.replica.state;
    expect(cluster.logs[0]!.lines.toSorted()).toEqual(["0", "1", "2", "3", "4", "5"]);
    expect([slot > 1, slot < 6]).toEqual([true, true]);
  });

  it("resends the cached reply to a duplicate request, without executing it again", () => {
    const cluster = new Cluster(group, [], 1, prngOf(1, 0));
    const [sent] = cluster.clients[0]!.invoke("a").messages;
    const { request } = sent!;
    for (let time = 0; time < 2; time++) {
      cluster.send(request);
      cluster.deliverAll();
    }
    expect(cluster.loyal[0]!.request(request).messages).toEqual([
      { to: [CLIENT], kind: "reply", number: 1, result: "1" },
    ]);
    expect(cluster.logs.map(({ lines }) => lines)).toEqual(everyone.map(() => ["a"]));
  });

  it("stores at most one vote per site, slot and kind, even under flooding", () => {
    const server = new Server(1, group, keys[1]!, new Log());
    const [liar, near] = [2, 2 * group.window];
    const say = (content: Content) => server.receive(liar, content);
    const sign = (statement: Statement) => ({ by: liar, signature: keys[liar]!.sign(statement) });
    for (let view = 0; view < 5; view++) {
      const change = { view, stable: null, prepared: [] };
      say({ kind: "view-change", change: { ...change, ...sign(viewChangeStatement(change)) } });
      for (let slot = -1; slot < 2 * near; slot += 0.5)
        for (const operation of ["a", "b"]) {
          const batch = [requestOf(operation)];
          const order = { view, slot, digest: digestOfBatch(batch) };
          say({ kind: "pre-prepare", view, slot, batch });
          say({ kind: "prepare", ...order, ...sign(prepareStatement(view, slot, order.digest)) });
          say({ kind: "commit", ...order });
          say({ kind: "checkpoint", ...order, ...sign(checkpointStatement(order)) });
        }
    }
    const { agreements, checkpoints } = server.replica;
    const polls = [...agreements.values()].flatMap(({ prepares, commits }) => [prepares, commits]);
    const votes = [...polls, ...checkpoints.polls.values()].map((poll) => poll.votes.size);
    expect(votes).toEqual(Array.from({ length: 3 * near }, () => 1));
    // Buffered for each of two future PBFT views: one view-change, and a prepare and a commit per
    // sequence number. Also the pre-prepares of the view in which the faulty replica is primary.
    expect(server.early.size).toBe(2 * (1 + 2 * near) + near);
  });
});
