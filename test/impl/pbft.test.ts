/** Tests the parts of PBFT's replica that the model omits: batches, signatures and recovery. */
import { describe, expect, it } from "vitest";
import type {
  Batch,
  Certificate,
  Content,
  PbftRecord,
  Request,
  ViewChange,
} from "../../impl/traitors/pbft/messages.ts";
import { Replica } from "../../impl/traitors/pbft/replica.ts";
import { checkpointStatement, digestOfBatch } from "../../impl/traitors/pbft/signing.ts";
import { changeBy, KEYS, keysFor, prepareBy, requestOf } from "./pbft/setup.ts";

const group = {
  replicas: 4,
  faulty: 1,
  window: 4,
  interval: 2,
  batchLengthMax: 100,
  snapshotAfter: 1e6,
};
const CLIENT = 4;
const BATCH = [requestOf("a")];
const DIGEST = digestOfBatch(BATCH);

/** A replica whose service appends to `lines`, and returns their number. */
const replicaAt = (site: number, lines: string[] = []): Replica =>
  new Replica(site, group, KEYS[site]!, {
    execute: (operations) => operations.map((operation) => String(lines.push(operation))),
    snapshot: () => [...lines],
    restore: (chunks) => void lines.splice(0, lines.length, ...chunks),
  });

const restarted = (site: number, records: readonly PbftRecord[]): Replica => {
  const replica = replicaAt(site);
  replica.recover(records);
  return replica;
};

const certificateBy = (...signers: readonly number[]): Certificate => ({
  view: 0,
  slot: 1,
  digest: DIGEST,
  signatures: signers.map((by) => prepareBy(by, 0, BATCH)),
});

const newViewOf = (certificate: Certificate): Content => ({
  kind: "new-view",
  view: 1,
  changes: [1, 2, 3].map((by) => changeBy(by, 1, certificate)),
});

const kindsOf = ({ messages }: ReturnType<Replica["receive"]>): readonly string[] =>
  messages.map(({ kind }) => kind);

describe("a PBFT replica", () => {
  it("executes all requests of a batch once a quorum has committed it", () => {
    const lines: string[] = [];
    const replica = replicaAt(1, lines);
    const batch = [requestOf("a"), requestOf("b", 1, 5)];
    const digest = digestOfBatch(batch);
    replica.receive(0, { kind: "pre-prepare", view: 0, slot: 1, batch });
    replica.receive(0, prepareBy(0, 0, batch));
    expect(kindsOf(replica.receive(2, prepareBy(2, 0, batch)))).toEqual(["commit"]);
    replica.receive(0, { kind: "commit", view: 0, slot: 1, digest });
    const { messages } = replica.receive(2, { kind: "commit", view: 0, slot: 1, digest });
    expect(lines).toEqual(["a", "b"]);
    expect(messages).toEqual([
      { to: [4], kind: "reply", incarnation: 1, number: 1, result: "1" },
      { to: [5], kind: "reply", incarnation: 1, number: 1, result: "2" },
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
    ["from another group", prepareBy(2, 0, BATCH, keysFor(2, "elsewhere"))],
    ["signed for another view", { ...prepareBy(2, 1, BATCH), view: 0 }],
    ["signed for another slot", { ...good, slot: 2 }],
    ["for a later view", prepareBy(2, 1, BATCH)],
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
      const replica = replicaAt(0);
      replica.receive(1, newViewOf(certificateBy(...signers)));
      return [replica.view, replica.agreements.get(1)?.digest];
    };
    expect(enter(0, 2, 3)).toEqual([1, DIGEST]);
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
    const [one, two, three] = [1, 2, 3].map((by) => changeBy(by, 1, proof)) as [
      ViewChange,
      ViewChange,
      ViewChange,
    ];
    expect(of(one, two, three)).toBe(1);
    expect(of(one, two)).toBe(0);
    expect(of(one, two, two)).toBe(0);
    expect(of(one, two, { ...three, prepared: [] })).toBe(0);
    expect(of(one, two, changeBy(3, 2, proof))).toBe(0);
  });

  it("executes a re-proposal once it has the batch with that digest", () => {
    const lines: string[] = [];
    const replica = replicaAt(0, lines);
    replica.receive(1, newViewOf(certificateBy(1, 2, 3)));
    for (const by of [1, 2]) {
      replica.receive(by, prepareBy(by, 1, BATCH));
      replica.receive(by, { kind: "commit", view: 1, slot: 1, digest: DIGEST });
    }
    replica.receive(3, { kind: "batch", slot: 1, batch: [requestOf("b")] });
    expect([lines, replica.wanted]).toEqual([[], [{ slot: 1, digest: DIGEST }]]);
    expect(replica.batches.all).toEqual([]);
    replica.receive(3, { kind: "batch", slot: 1, batch: BATCH });
    expect([lines, replica.wanted]).toEqual([["a"], []]);
  });

  it("asks for a state only if a quorum has signed its checkpoint", () => {
    const state = { slot: 2, digest: DIGEST };
    const signatures = [0, 2, 3].map((by) => ({
      by,
      signature: KEYS[by]!.sign(checkpointStatement(state)),
    }));
    const replica = replicaAt(1);
    replica.receive(0, { kind: "stable", stable: { ...state, signatures: signatures.slice(1) } });
    expect(replica.missing).toBeNull();
    replica.receive(0, { kind: "stable", stable: { ...state, signatures } });
    expect(replica.missing?.slot).toBe(2);
  });
});

describe("a PBFT replica that restarts", () => {
  const order = { kind: "pre-prepare", view: 0, slot: 1, batch: BATCH } as const;
  const other = { ...order, batch: [requestOf("b")] };

  it("prepares no second batch for a sequence number", () => {
    const { records } = replicaAt(1).receive(0, order);
    expect(kindsOf(restarted(1, []).receive(0, other))).toEqual(["prepare"]);
    expect(kindsOf(restarted(1, records).receive(0, other))).toEqual([]);
  });

  it("assigns no sequence number twice", () => {
    expect(restarted(0, replicaAt(0).propose(BATCH).records).nextSlot).toBe(2);
  });

  it("shows its certificates in a view change", () => {
    const replica = replicaAt(2);
    const records = [order, prepareBy(0, 0, BATCH), prepareBy(1, 0, BATCH)].flatMap(
      (content) => replica.receive(0, content).records,
    );
    expect(restarted(2, records).timeout().messages).toMatchObject([
      { change: { prepared: [{ view: 0, slot: 1, digest: DIGEST }] } },
    ]);
  });

  it("does not return to a view that it has left", () => {
    const replica = restarted(2, replicaAt(2).timeout().records);
    expect([replica.view, replica.isChanging]).toEqual([1, true]);
    expect(kindsOf(replica.receive(0, order))).toEqual([]);
  });

  it("keeps the re-proposals of a new view, whichever of its records are lost", () => {
    const { records } = replicaAt(0).receive(1, newViewOf(certificateBy(1, 2, 3)));
    for (let kept = 0; kept <= records.length; kept++)
      expect(
        kindsOf(restarted(0, records.slice(0, kept)).receive(1, { ...other, view: 1 })),
      ).toEqual([]);
  });
});
