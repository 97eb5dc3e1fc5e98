import { describe, expect, it } from "vitest";
import type { MessageBody } from "../../../checks/harness/maelstrom/message.ts";
import { Random } from "../../../checks/base/random.ts";
import { createServices } from "../../../checks/harness/maelstrom/services.ts";
import { MAELSTROM_WORKLOADS } from "../../../checks/harness/maelstrom/workloads.ts";
import { Recorder } from "../../../checks/harness/run/recorder.ts";
import { checkHistory } from "../../../checks/histories/linearizability/check-history.ts";

const [STORES, SEEDS] = [["lin-kv", "seq-kv", "lww-kv"], Array.from({ length: 20 }, (_, n) => n)];

/** A service, with a clock that stands still unless the test moves it. */
const started = (name: string, seed = 1) => {
  const clock = { now: 0 };
  const service = createServices(new Random(seed), () => clock.now)[name]!;
  const read = (src: string, key = "x") => service(src, { type: "read", key })["value"] ?? null;
  const write = (src: string, value: number, key = "x") =>
    service(src, { type: "write", key, value });
  return { clock, service, read, write };
};

/** The verdicts on short histories of three clients, one for each seed. */
const verdictsOf = async (name: string, guarantee: "linearizable" | "sequential") => {
  const { workload, bodyOf, answerOf } = MAELSTROM_WORKLOADS["lin-kv"]({ nodes: [], keyCount: 2 });
  const verdicts = SEEDS.map(async (seed) => {
    const [{ service }, recorder] = [started(name, seed), new Recorder()];
    const random = new Random(seed, 1);
    const generator = workload.start(random);
    for (let count = 0; count < 24; count++) {
      const client = `n${random.below(3)}`;
      const request = generator.next(client);
      const answer = answerOf(request, service(client, bodyOf(request)));
      const perform = () => (request.do === "put" ? null : answer);
      generator.observe!(client, request, await recorder.record(client, request, perform));
    }
    return (await checkHistory(recorder.operations(), { object: "store", guarantee })).verdict;
  });
  return new Set(await Promise.all(verdicts));
};

describe.each(STORES)("the store %s", (name) => {
  /** The replies to requests of one sender, each made once all replicas have converged. */
  const repliesTo = (...requests: MessageBody[]): unknown[] => {
    const { service, clock } = started(name);
    return requests.map((request) => {
      clock.now += 1000;
      const { type, code, value } = service("n0", request);
      return code ?? (value === undefined ? type : value);
    });
  };

  it("reads, writes and compares, with the errors of the protocol", () => {
    const cas = { type: "cas", key: 1, from: 2, to: 3 };
    const read = { type: "read", key: 1 };
    expect(repliesTo(read, cas, { type: "write", key: 1, value: 2 }, cas, cas, read)).toEqual([
      20,
      20,
      "write_ok",
      "cas_ok",
      22,
      3,
    ]);
  });

  it("creates a missing key on request, but still compares an existing one", () => {
    const cas = { type: "cas", key: 1, to: 3, create_if_not_exists: true };
    const refused = { ...cas, create_if_not_exists: false };
    expect(repliesTo(refused, cas, cas, { type: "read", key: 1 })).toEqual([20, "cas_ok", 22, 3]);
  });

  it("compares keys and values as JSON, and stores null", () => {
    expect(
      repliesTo(
        { type: "write", key: { a: 1, b: 2 }, value: { c: [1], d: 2 } },
        { type: "cas", key: { b: 2, a: 1 }, from: { d: 2, c: [1] }, to: null },
        { type: "read", key: { a: 1, b: 2 } },
        { type: "write", key: 1, value: 1 },
        { type: "read", key: "1" },
      ),
    ).toEqual(["write_ok", "cas_ok", null, "write_ok", 20]);
  });

  it("refuses other requests", () => {
    expect(repliesTo({ type: "ts" }, {})).toEqual([10, 10]);
  });
});

describe("lin-kv", () => {
  it("is linearizable", async () => {
    expect(await verdictsOf("lin-kv", "linearizable")).toEqual(new Set(["yes"]));
  });
});

describe("seq-kv", () => {
  it("is sequentially consistent, but not linearizable", async () => {
    expect(await verdictsOf("seq-kv", "sequential")).toEqual(new Set(["yes"]));
    expect(await verdictsOf("seq-kv", "linearizable")).toContain("no");
  });

  it("lags by a bounded number of writes, and catches up with a sender that polls", () => {
    const { read, write } = started("seq-kv");
    for (let value = 1; value <= 1000; value++) write("n0", value);
    const firsts = Array.from({ length: 500 }, (_, sender) => Number(read(`c${sender}`)));
    expect([Math.min(...firsts), Math.max(...firsts)]).toEqual([968, 1000]);
    const polls = Array.from({ length: 30 }, () => Number(read("n1")));
    expect(polls).toEqual(polls.toSorted((one, other) => one - other));
    expect(polls.at(-1)).toBe(1000);
  });

  it("is up to date for a sender that has written a new value, but not an old one", () => {
    const readAfter = (value: number) => (seed: number) => {
      const { read, write } = started("seq-kv", seed);
      write("n1", 1, "barrier");
      write("n0", 1);
      write("n1", value, "barrier");
      return read("n1");
    };
    expect(new Set(SEEDS.map(readAfter(2)))).toEqual(new Set([1]));
    expect(new Set(SEEDS.map(readAfter(1)))).toEqual(new Set([1, null]));
  });
});

describe("lww-kv", () => {
  it("is not sequentially consistent", async () => {
    expect(await verdictsOf("lww-kv", "sequential")).toContain("no");
  });

  it("lets several senders win the same compare-and-set", () => {
    const { service, clock, write } = started("lww-kv");
    write("n0", 0);
    clock.now = 1000;
    const replies = SEEDS.map((to) =>
      service(`n${to}`, { type: "cas", key: "x", from: 0, to: to + 1 }),
    );
    expect(replies.filter(({ type }) => type === "cas_ok")).toHaveLength(5);
  });

  it.each([3, 100])("diverges after %i writes, and then converges on one of them", (writes) => {
    const { read, write, clock } = started("lww-kv");
    const values = () => new Set(Array.from({ length: 50 }, () => read("n0")));
    for (let value = 1; value <= writes; value++) write("n0", value);
    expect(values().size).toBeGreaterThan(1);
    clock.now = 500;
    expect([...values()]).toEqual([expect.any(Number)]);
  });

  it("may prefer an earlier write, but only within the skew of its clocks", () => {
    const winner = (gap: number) => (seed: number) => {
      const { read, write, clock } = started("lww-kv", seed);
      write("n0", 1);
      clock.now = gap;
      write("n0", 2);
      clock.now = 1000;
      return read("n0");
    };
    expect(new Set(SEEDS.map(winner(1)))).toEqual(new Set([1, 2]));
    expect(new Set(SEEDS.map(winner(20)))).toEqual(new Set([2]));
  });
});

describe("lin-tso", () => {
  it("counts from 0 for all senders together", () => {
    const { service } = started("lin-tso");
    expect(["n0", "n1", "n0"].map((src) => service(src, { type: "ts" }))).toEqual(
      [0, 1, 2].map((ts) => ({ type: "ts_ok", ts })),
    );
    expect(service("n0", { type: "read" })).toMatchObject({ type: "error", code: 10 });
  });
});
