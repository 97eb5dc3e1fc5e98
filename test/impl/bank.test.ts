import { describe, expect, it } from "vitest";
import { bankApi } from "../../impl/services/bank-api.ts";
import { bank, type BankOptions, type BankRequest } from "../../impl/services/bank.ts";
import { prngOf } from "../fuzz/prng.ts";
import { runBank } from "./bank/random-run.ts";
import { Cluster } from "./cluster.ts";

const banks = (options: Partial<BankOptions> = {}) => new Cluster(bank(options));
type Banks = ReturnType<typeof banks>;

const READ: BankRequest = { kind: "read" };
const transfer = (from: number, to: number, amount: number): BankRequest => ({
  kind: "transfer",
  from,
  to,
  amount,
});

const result = (kind: string) => ({ outcome: "done", result: { kind } });

const ask = (cluster: Banks, node: number, request: BankRequest, milliseconds = 0) => {
  const answer = cluster.node(node).request(request);
  cluster.run(milliseconds);
  return answer();
};

const balancesOf = (cluster: Banks, node = 0): readonly number[] | undefined => {
  const answer = ask(cluster, node, READ, 1_000);
  return answer?.outcome === "done" && answer.result.kind === "balances"
    ? answer.result.balances.map(([, balance]) => balance)
    : undefined;
};

const viewOf = (cluster: Banks, node: number) => cluster.node(node).core.view();

describe("a bank", () => {
  it.each([0, 1, 2])("takes transfers and reads on node %i", (node) => {
    const cluster = banks();
    expect(ask(cluster, node, transfer(0, 1, 5))).toMatchObject(result("committed"));
    expect(ask(cluster, node, transfer(0, 2, 15))).toMatchObject(result("committed"));
    expect(ask(cluster, node, transfer(0, 1, 1))).toMatchObject(result("insufficient-funds"));
    expect(ask(cluster, node, transfer(1, 5, 1))).toMatchObject(result("no-such-account"));
    expect(balancesOf(cluster, node)).toEqual([0, 25, 35, 20, 20]);
    expect(viewOf(cluster, 2)).toMatchObject({ role: "bank", balances: { 1: 25, 3: 20 } });
  });

  it("commits concurrent transfers in opposite directions, and one that another funds", () => {
    const cluster = banks();
    const requests = [
      transfer(0, 1, 10),
      transfer(1, 0, 10),
      transfer(0, 1, 10),
      transfer(0, 3, 10),
    ];
    const answers = requests.map((request) => cluster.node(0).request(request));
    cluster.settle();
    for (const answer of answers) expect(answer()).toMatchObject(result("committed"));
    expect(balancesOf(cluster)).toEqual([0, 30, 20, 30, 20]);
  });

  it("keeps its sums exact while a transfer of the largest amount is open", () => {
    const cluster = banks();
    cluster.node(0).request(transfer(0, 1, 2));
    cluster.node(0).request(transfer(2, 1, Number.MAX_SAFE_INTEGER));
    cluster.settle();
    cluster.passes = ({ to, message }) => to !== 2 || message.kind !== "commit";
    expect(ask(cluster, 0, transfer(0, 1, 1))).toMatchObject(result("committed"));
    const answer = cluster.node(0).request(transfer(1, 0, 23));
    cluster.settle();
    cluster.heal();
    cluster.run(500);
    expect(answer()).toMatchObject(result("committed"));
  });

  it("serves 64 clients on five accounts without conflicts, in bounded memory and disk", () => {
    const [cluster, prng] = [banks({ checkpointAfter: 100 }), prngOf(1, 0)];
    const ends: Record<string, number> = {};
    let left = 512;
    const next = (): BankRequest =>
      prng.chance(0.2) ? READ : transfer(prng.below(5), prng.below(5), 1 + prng.below(5));
    for (; left > 0; left -= 64) {
      const answers = Array.from({ length: 64 }, (_, at) => cluster.node(at % 3).request(next()));
      cluster.settle();
      for (const answer of answers.map((getAnswer) => getAnswer()!)) {
        const end = answer.outcome === "done" ? answer.result.kind : answer.reason;
        ends[end] = (ends[end] ?? 0) + 1;
      }
      for (const node of cluster.nodes) {
        expect(node.core.view().remembered).toBeLessThanOrEqual(2 * 64);
        expect(node.disk.length).toBeLessThan(100 + 4 * 64);
      }
    }
    expect(Object.keys(ends).toSorted()).toEqual(["balances", "committed", "insufficient-funds"]);
    expect(ends["committed"]).toBeGreaterThan(300);
  });

  it("keeps a transfer in doubt across restarts, and finishes it once the commit arrives", () => {
    const cluster = banks();
    cluster.passes = ({ message }) => message.kind !== "commit";
    expect(ask(cluster, 0, transfer(0, 1, 20))).toMatchObject(result("committed"));
    for (const node of [0, 1, 2]) cluster.restart(node);
    expect(ask(cluster, 1, READ, 3_000)).toMatchObject({ outcome: "refused", reason: "timeout" });
    expect([0, 1, 2].map((node) => viewOf(cluster, node).inDoubt)).toEqual([
      ["1.1"],
      ["1.1"],
      ["1.1"],
    ]);
    cluster.heal();
    expect(balancesOf(cluster)).toEqual([0, 40, 20, 20, 20]);
  });

  it.each([
    ["a commit", "commit", 2, 25],
    ["that its peer has not voted", "prepare", 1, 20],
  ])("learns %s from its peer while the coordinator is down", (_, lost, cut, balance) => {
    const cluster = banks();
    cluster.passes = ({ from, to, message }) => from > 0 || to !== cut || message.kind !== lost;
    ask(cluster, 0, transfer(0, 1, 5));
    cluster.isolate(0);
    expect(viewOf(cluster, 2).inDoubt).toHaveLength(1);
    cluster.run(1_000);
    expect(viewOf(cluster, 2)).toMatchObject({ inDoubt: [], balances: { 1: balance } });
  });

  it("is not changed by a replay of all messages, after it has forgotten and restarted", () => {
    const cluster = banks({ checkpointAfter: 1 });
    const sent: Banks["inFlight"] = [];
    cluster.passes = (packet) => sent.push(packet) > 0;
    for (const node of [0, 1, 2]) ask(cluster, node, transfer(0, 1, 5));
    cluster.heal();
    expect(viewOf(cluster, 1).remembered).toBe(1);
    for (const node of [null, 1, 2, 0]) {
      if (node !== null) cluster.restart(node);
      cluster.inFlight.push(...sent);
      expect(balancesOf(cluster)).toEqual([5, 35, 20, 20, 20]);
    }
  });

  it("acknowledges a commit that it has forgotten to a coordinator that has lost the end", () => {
    const cluster = banks();
    cluster.node(0).request(transfer(0, 1, 5));
    cluster.passes = ({ message }) => {
      cluster.node(0).isDiskStalled ||= message.kind === "ack";
      return true;
    };
    cluster.settle();
    ask(cluster, 0, transfer(0, 1, 1));
    expect(viewOf(cluster, 1)).toMatchObject({ inDoubt: ["1.2"], remembered: 1 });
    cluster.heal();
    cluster.node(0).isDiskStalled = false;
    cluster.restart(0);
    expect(viewOf(cluster, 0).inDoubt).toEqual(["1.1"]);
    expect(balancesOf(cluster)).toEqual([15, 25, 20, 20, 20]);
  });

  it("says whether a forwarded transfer may have happened", () => {
    const cluster = banks();
    cluster.passes = ({ message }) => message.kind !== "answer";
    expect(ask(cluster, 1, transfer(0, 1, 5), 4_000)).toMatchObject({ outcome: "unknown" });
    cluster.isolate(0);
    const refusal = { outcome: "refused", reason: "unavailable" };
    for (const node of [0, 1])
      expect(ask(cluster, node, transfer(0, 1, 1), 4_000)).toMatchObject(refusal);
    cluster.heal();
    expect(balancesOf(cluster)).toEqual([15, 25, 20, 20, 20]);
  });

  it.each([0, 1])("refuses requests above its limit on node %i", (node) => {
    const cluster = banks({ pendingMax: 2 });
    const answers = [1, 2, 3].map((amount) => cluster.node(node).request(transfer(0, 1, amount)));
    cluster.settle();
    const ends = [result("committed"), result("committed"), { outcome: "refused", reason: "busy" }];
    expect(answers.map((answer) => answer())).toMatchObject(ends);
  });

  it("begins a bounded number of transactions while a bank is silent", () => {
    const cluster = banks({ pendingMax: 4, timeout: 100 });
    cluster.passes = ({ to, message }) => to !== 2 || message.kind === "prepare";
    ask(cluster, 0, transfer(0, 1, 1));
    cluster.passes = ({ to }) => to !== 2;
    for (let time = 0; time < 20; time++) ask(cluster, 0, transfer(0, 1, 1), 300);
    expect([0, 1].map((node) => viewOf(cluster, node).remembered)).toEqual([4, 4]);
  });

  it("refuses other opening balances, other nodes and options out of range", () => {
    const cluster = banks();
    cluster.settle();
    const boot = { self: 1, peers: [0, 1, 2], incarnation: 2, records: cluster.node(1).disk };
    expect(() => bank({ balance: 30 }).start(boot)).toThrow(
      "the log is of node 1 with 5 accounts of 20, not of node 1 with 5 accounts of 30",
    );
    expect(() => bank().start({ ...boot, self: 2 })).toThrow("not of node 2");
    expect(() => bank().start({ ...boot, peers: [0, 1] })).toThrow("the nodes 0, 1 and 2");
    expect(() => bank({ accounts: 1 })).toThrow(/option accounts: .*2/);
  });

  it.each([0, 1, 2])("passes the random run %i", (run) => {
    expect(runBank(bank, prngOf(1, run))).toContain("committed");
  });
});

describe("the bank's HTTP interface", () => {
  const cluster = banks({ accounts: 2 });
  const call = (method: string, path: string, body = "") => {
    const reply = bankApi({ method, path: [path], headers: {}, body });
    if (reply === null || "status" in reply) return reply;
    const answer = ask(cluster, 1, reply.request);
    return answer?.outcome === "done" ? reply.respond(answer.result) : null;
  };

  it("transfers, and lists the accounts", () => {
    const paid = call("POST", "transfers", '{"from": 0, "to": 1, "amount": 5}');
    expect(paid).toEqual({ status: 200, body: { ok: true } });
    expect(call("GET", "accounts")?.body).toEqual({ accounts: { 0: 15, 1: 25 }, total: 40 });
    expect([call("GET", "transfers")?.status, call("GET", "kv")]).toEqual([405, null]);
  });

  it.each([
    ['{"from": 0, "to": 1, "amount": 99}', 409, "insufficient-funds"],
    ['{"from": 0, "to": 2, "amount": 1}', 404, "no-such-account"],
    ['{"from": 0, "to": 0, "amount": 1}', 400, "bad-request"],
    ['{"from": 0, "to": 1, "amount": 0}', 400, "bad-request"],
    ['{"from": 0, "to": 1, "amount": 0.5}', 400, "bad-request"],
    ["five", 400, "bad-request"],
  ])("says that the transfer %s has failed", (body, status, error) => {
    expect(call("POST", "transfers", body)).toMatchObject({
      status,
      body: { error, outcome: "failed" },
    });
  });
});
