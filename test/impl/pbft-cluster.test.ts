/** Tests PBFT as a service on four nodes. */
import { generateKeyPairSync } from "node:crypto";
import { describe, expect, it } from "vitest";
import { get, keyValueStore, put } from "../../impl/services/key-value.ts";
import type { ServiceRequest } from "../../impl/services/state-machine.ts";
import pbft, { type PbftMessage, type PbftOptions } from "../../impl/traitors/pbft.ts";
import { pack, unpack } from "../../impl/traitors/pbft/operations.ts";
import {
  checkpointStatement,
  digestOfBatch,
  prepareStatement,
} from "../../impl/traitors/pbft/signing.ts";
import {
  call,
  changeBy,
  clusterOf,
  KEYS,
  optionsAt,
  type PbftCluster,
  record,
  requestOf,
  termsOf,
  write,
} from "./pbft/setup.ts";

const done = (result: string) => ({ outcome: "done", result });

describe("a PBFT node", () => {
  it("signs all reads and writes of a turn as one request, and executes them in order", () => {
    const cluster = clusterOf();
    const sent = record(cluster);
    const requests = [put("k", "1"), get("k"), put("k", "2"), get("k")];
    const answers = requests.map((request) => cluster.node(2).request(request));
    cluster.settle();
    expect(answers.map((answer) => answer())).toMatchObject(["ok", "=1", "ok", "=2"].map(done));
    expect(sent.filter(({ message }) => message.kind === "request")).toHaveLength(3);
    for (const node of cluster.nodes) expect(node.applied).toEqual(['["k","1"]', '["k","2"]']);
  });

  it("orders the requests that wait for the window as one batch", () => {
    const cluster = clusterOf({ window: 1, interval: 1 });
    const answers = cluster.nodes.map((node) => node.request(put("k", `${node.self}`)));
    cluster.settle();
    for (const answer of answers) expect(answer()).toMatchObject(done("ok"));
    expect(cluster.node(0).core.view().applied).toBe(2);
  });

  it("repeats a request whose replies were lost, which is executed once", () => {
    const cluster = clusterOf();
    cluster.passes = ({ message }) => message.kind !== "reply";
    const answer = cluster.node(1).request(put("k", "v"));
    cluster.settle();
    expect(answer()).toBeUndefined();
    cluster.heal();
    cluster.run(300);
    expect(answer()).toMatchObject(done("ok"));
    expect(cluster.node(0).applied).toHaveLength(1);
  });

  it("does not believe one reply, however often it comes", () => {
    const cluster = clusterOf();
    const answer = cluster.node(1).request(get("k"));
    cluster.node(1).endTurn();
    const [nonce] = cluster.inFlight.flatMap(({ message }) =>
      message.kind === "request" ? unpack(message.request.operation) : [],
    );
    const result = pack([nonce!.slice(1), "=lie"]);
    const message = { kind: "reply", incarnation: 1, number: 1, result } as const;
    for (const from of [3, 3, 7]) cluster.deliver({ from, to: 1, message });
    cluster.settle();
    expect(answer()).toMatchObject(done(""));
  });

  it("refuses what it cannot take", () => {
    const cluster = clusterOf({ pendingMax: 1 });
    const requests: ServiceRequest[] = [
      put("k", "v".repeat(1e6)),
      { kind: "transfer-leadership", to: 1 },
      { kind: "change-members", voters: [0], learners: [] },
      put("k", "1"),
      put("k", "2"),
    ];
    const answers = requests.map((request) => cluster.node(0).request(request));
    cluster.settle();
    const refusals = ["too-large", "unsupported", "unsupported", null, "busy"].map((reason) =>
      reason === null ? done("ok") : { outcome: "refused", reason },
    );
    expect(answers.map((answer) => answer())).toMatchObject(refusals);
    expect(call(cluster, 0, get("k"))).toMatchObject(done("=1"));
  });

  it("says after its timeout whether a write has left it", () => {
    const cluster = clusterOf({ timeout: 200 });
    cluster.isolate(1);
    const sent = cluster.node(1).request(put("k", "sent"));
    cluster.settle();
    const queued = cluster.node(1).request(put("k", "queued"));
    cluster.run(200);
    expect([sent(), queued()]).toMatchObject([
      { outcome: "unknown", reason: "timeout" },
      { outcome: "refused", reason: "busy" },
    ]);
    cluster.heal();
    expect(call(cluster, 1, put("k", "next"))).toMatchObject(done("ok"));
    expect(cluster.node(0).applied).not.toContain('["k","queued"]');
  });

  it("stops if its state machine is not deterministic", () => {
    let machines = 0;
    const machine = () => {
      const id = machines++;
      return { ...keyValueStore(), snapshot: () => [id === 3 ? "other" : "same"] };
    };
    const cluster = clusterOf({ machine, interval: 1, snapshotAfter: 1 });
    expect(() => write(cluster, 0, 5)).toThrow("the state machine must be deterministic");
  });
});

describe("PBFT after restarts", () => {
  it("executes a node's new requests, although their numbers start again", () => {
    const cluster = clusterOf();
    call(cluster, 1, put("k", "old"));
    cluster.restart(1);
    expect(call(cluster, 1, get("k"))).toMatchObject(done("=old"));
  });

  const wipe = (cluster: PbftCluster, self: number) => {
    Object.assign(cluster.node(self), { disk: [], incarnation: 0 });
    cluster.restart(self);
  };

  it.each([
    ["the same read", get("k"), get("k"), "=other", "=other"],
    ["the same write", put("k", "v"), put("k", "v"), "ok", "=v"],
    ["another request", get("k"), put("k", "v"), "ok", "=v"],
  ])("gives a node that has lost its disk no old reply to %s", (_, old, next, result, value) => {
    const cluster = clusterOf();
    call(cluster, 1, old);
    call(cluster, 2, put("k", "other"));
    wipe(cluster, 1);
    expect(call(cluster, 1, next)).toMatchObject(done(result));
    expect(call(cluster, 2, get("k"))).toMatchObject(done(value));
  });

  it("serves a node that has lost its disk, and its count of starts, once it has caught up", () => {
    const cluster = clusterOf();
    cluster.restart(1);
    write(cluster, 1, 3);
    wipe(cluster, 1);
    cluster.run(300);
    expect(call(cluster, 1, get("2"))).toMatchObject(done("=v"));
  });

  it.each([1, 3, 11])("keeps %i writes, and goes on, when all nodes lose power", (count) => {
    const cluster = clusterOf({ interval: 2, window: 4, snapshotAfter: 3_000 });
    write(cluster, 1, count);
    for (const { self } of cluster.nodes) cluster.node(self).boot();
    for (const { self } of cluster.nodes) cluster.restart(self);
    const answers = Array.from({ length: count }, (_, at) => cluster.node(3).request(get(`${at}`)));
    cluster.run(200);
    for (const answer of answers) expect(answer()).toMatchObject(done("=v"));
  });

  it.each<[Partial<PbftOptions>, string]>([
    [{ cluster: "other" }, "cluster test, not cluster other"],
    [{ interval: 8 }, "interval 32, not interval 8"],
    [{ publicKeys: [0, 2, 1, 3].map((at) => optionsAt(0).publicKeys[at]!) }, "publicKeys"],
  ])("refuses a log with other settings (%#)", (options, error) => {
    const cluster = clusterOf();
    cluster.settle();
    const boot = { self: 0, peers: cluster.peers, incarnation: 2, records: cluster.node(0).disk };
    expect(() => pbft({ ...optionsAt(0), ...options }).start(boot)).toThrow(error);
  });
});

describe("PBFT's view changes", () => {
  it("replace a primary that has stopped, which learns the view when it returns", () => {
    const cluster = clusterOf();
    cluster.isolate(0);
    const answer = cluster.node(2).request(put("k", "v"));
    cluster.run(1_000);
    expect(answer()).toMatchObject(done("ok"));
    cluster.restart(0);
    cluster.run(300);
    expect(cluster.node(0).core.view()).toMatchObject({ role: "follower", term: 1, applied: 1 });
  });

  it("replace a primary that ignores one client and serves the others", () => {
    const cluster = clusterOf({ electionTimeout: 200 });
    cluster.passes = ({ to, message }) =>
      !(to === 0 && message.kind === "request" && message.request.client === 6);
    const answer = cluster.node(2).request(put("k", "v"));
    for (let time = 0; time < 6; time++) {
      cluster.node(3).request(get("k"));
      cluster.run(50);
    }
    expect([answer(), termsOf(cluster)]).toMatchObject([done("ok"), [1, 1, 1, 1]]);
  });

  it("wait twice as long for each further view", () => {
    const cluster = clusterOf({ electionTimeout: 100 });
    cluster.passes = ({ message }) => message.kind !== "new-view" && message.kind !== "pre-prepare";
    cluster.node(2).request(put("k", "v"));
    cluster.run(2_500);
    // The views last about 100, 200, 400, 800 and 1,600 ms.
    expect(termsOf(cluster)).toEqual([4, 4, 4, 4]);
  });

  it.each([
    ["was disconnected", 50, (cluster: PbftCluster, primary: number) => cluster.isolate(primary)],
    [
      "was silent long ago",
      1_000,
      (cluster: PbftCluster, primary: number) => (cluster.passes = ({ from }) => from !== primary),
    ],
  ])("wait no longer than at first if the last primary %s", (_, pause, stop) => {
    const cluster = clusterOf({ electionTimeout: 100 });
    for (const primary of [0, 1]) {
      cluster.run(pause);
      stop(cluster, primary);
      cluster.run(150);
      expect(cluster.node(3).core.view().term).toBe(primary + 1);
      cluster.heal();
      cluster.run(100);
    }
  });

  it("end on a network that is slower than the first timeout", () => {
    const cluster = clusterOf({ electionTimeout: 100, timeout: 10_000 });
    const held: typeof cluster.inFlight = [];
    cluster.passes = (packet) => held.push(packet) === 0;
    const terms = Array.from({ length: 5 }, () => {
      const answer = cluster.node(3).request(put("k", "v"));
      for (let hops = 0; hops < 100 && answer() === undefined; hops++) {
        for (const packet of held.splice(0)) cluster.deliver(packet);
        cluster.run(100);
      }
      expect(answer()).toMatchObject(done("ok"));
      return cluster.node(3).core.view().term;
    });
    expect(terms.slice(2)).toEqual([2, 2, 2]);
  });

  it("are not started by a node that was cut off", () => {
    const cluster = clusterOf({ electionTimeout: 100 });
    cluster.isolate(3);
    const answer = cluster.node(3).request(put("k", "v"));
    cluster.run(500);
    cluster.heal();
    cluster.run(200);
    expect([answer(), termsOf(cluster)]).toMatchObject([done("ok"), [0, 0, 0, 0]]);
  });

  it("are not started by a client that leaves out the primary", () => {
    const cluster = clusterOf({ electionTimeout: 200 });
    const message = { kind: "request", request: requestOf("no operation", 1, 7) } as const;
    for (const to of [1, 2]) cluster.deliver({ from: 3, to, message });
    cluster.run(500);
    expect([cluster.node(1).core.view().applied, termsOf(cluster)]).toEqual([1, [0, 0, 0, 0]]);
  });

  it.each([
    [
      "are joined once f + 1 replicas have signed",
      [2, 3],
      (by: number) => changeBy(by, 1e15),
      1e15,
    ],
    ["need more than one replica", [3, 3], (by: number) => changeBy(by, 9), 0],
    ["ignore a wrong signature", [2, 3], (by: number) => ({ ...changeBy(by, 8), view: 9 }), 0],
    ["ignore a relayed view-change", [2, 3], () => changeBy(3, 9), 0],
    ["ignore clients", [6, 7], (by: number) => changeBy(by, 9), 0],
  ])("%s", (_, senders, changeOf, view) => {
    const cluster = clusterOf();
    for (const from of senders)
      cluster.deliver({ from, to: 1, message: { kind: "view-change", change: changeOf(from) } });
    expect(cluster.node(1).core.view().term).toBe(view);
  });
});

describe("a PBFT node that is flooded", () => {
  it("buffers one vote of each kind for each near view and sequence number", () => {
    const cluster = clusterOf({ interval: 2, window: 2 });
    const say = (message: PbftMessage) => cluster.deliver({ from: 2, to: 1, message });
    for (let view = 0; view < 4; view++)
      for (let slot = 0; slot < 7; slot++)
        for (const batch of [[requestOf("a")], [requestOf("b")]]) {
          const order = { view, slot, digest: digestOfBatch(batch) };
          const signature = KEYS[2]!.sign(prepareStatement(view, slot, order.digest));
          say({ kind: "pre-prepare", view, slot, batch });
          say({ kind: "batch", slot, batch });
          say({ kind: "prepare", ...order, by: 2, signature });
          say({ kind: "commit", ...order });
          say({
            kind: "checkpoint",
            ...order,
            by: 2,
            signature: KEYS[2]!.sign(checkpointStatement(order)),
          });
        }
    cluster.settle();
    // Two views ahead, two windows of two sequence numbers, and a prepare and a commit for each.
    expect(cluster.node(1).core.view().buffered).toBe(2 * 4 * 2);
    expect(cluster.node(1).disk).toHaveLength(1);
  });

  it("answers one status in a tick, and one fetch and one repeated request in a turn", () => {
    const cluster = clusterOf({ interval: 1 });
    const sent = record(cluster);
    write(cluster, 3, 1);
    const progress = { low: 0, settled: 0, ordered: 0, wanted: [], changes: [] };
    const messages: PbftMessage[] = [
      sent[0]!.message,
      { kind: "status", view: 0, isChanging: false, suspects: false, ...progress },
      { kind: "fetch", last: 1, after: 0, snapshot: null },
      { kind: "fetch", last: 1, after: 0, snapshot: { slot: 1e15, count: 1e15, digest: "" } },
    ];
    cluster.deliver({ from: 3, to: 1, message: messages[1]! });
    cluster.node(1).fire("tick");
    cluster.settle();
    sent.length = 0;
    for (let time = 0; time < 50; time++)
      for (const message of messages) cluster.deliver({ from: 3, to: 1, message });
    cluster.settle();
    expect(sent.map(({ message }) => message.kind)).toEqual(["stable", "reply", "entries"]);
  });
});

describe("PBFT's input", () => {
  const { publicKeys } = optionsAt(0);
  const other = generateKeyPairSync("x25519").publicKey.export({ type: "spki", format: "pem" });
  it.each<[Partial<PbftOptions>, string]>([
    [{ heartbeat: 0 }, "option heartbeat"],
    [{ heartbeat: 400 }, "at least two heartbeats"],
    [{ window: 8 }, "window must be from the interval, 32, to 4096: 8"],
    [{ privateKey: "secret" }, "privateKey must be an Ed25519 key"],
    [{ privateKey: publicKeys[0]! }, "privateKey must be an Ed25519 key"],
    [{ privateKey: optionsAt(1).privateKey }, "does not belong to publicKeys[0]"],
    [{ publicKeys: publicKeys.with(2, other) }, "publicKeys[2] must be an Ed25519 key"],
    [{ publicKeys: publicKeys.with(2, publicKeys[1]!) }, "the same public key"],
    [{ publicKeys: publicKeys.slice(0, 3) }, "at least 4 nodes: 3"],
    [{ publicKeys: optionsAt(0, 5).publicKeys }, "the nodes must be 0 to 4"],
  ])("has its options checked (%#)", (options, error) => {
    const boot = { self: 0, peers: [0, 1, 2, 3], incarnation: 1, records: [] };
    expect(() => pbft({ ...optionsAt(0), ...options }).start(boot)).toThrow(error);
  });

  it.each([
    ["slot", 1.5],
    ["view", -1],
    ["digest", "0".repeat(65)],
  ])("is refused with a malformed %s", (field, value) => {
    const { message } = pbft(optionsAt(0)).codecs;
    const commit = { kind: "commit", view: 0, slot: 1, digest: "0".repeat(64) };
    expect(message.decode(commit)).toEqual(commit);
    expect(() => message.decode({ ...commit, [field]: value })).toThrow(field);
  });

  it("has no items if a client has not packed it", () => {
    expect(unpack(pack(["", "a\n1 ", ""]))).toEqual(["", "a\n1 ", ""]);
    for (const text of ["", "\n", "abc", "2\nabc", "4\nabc", "3 -3 3\nabc", "1.5 1.5\nabc", " \n"])
      expect(unpack(text)).toEqual([]);
  });
});
