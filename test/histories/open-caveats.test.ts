/** A caveat that could hide a violation refuses the pass of a history, until it is settled. */
import { describe, expect, it } from "vitest";
import {
  readHistory,
  type ReadHistoryOptions,
} from "../../checks/histories/formats/read-history.ts";
import { checkHistory } from "../../checks/histories/linearizability/check-history.ts";
import type { CheckHistoryOptions } from "../../checks/histories/linearizability/history.ts";
import {
  transactions,
  type TransactionsOptions,
} from "../../checks/histories/transactions/check-transactions.ts";
import type { RefusedCaveat } from "../../checks/results/caveats.ts";
import { strategos, temporaryFolder, write } from "../cli/strategos.ts";
import { edn, jsonLines, type Op } from "./formats/read.ts";
import { checkAll, final, inTurn, pending, read, type Step } from "./invariants/histories.ts";
import {
  committed,
  inSession,
  inTurn as invoked,
  type Operation,
  operation,
} from "./transactions/notation.ts";

const kindsOf = ({ refused = [] }: { readonly refused?: readonly RefusedCaveat[] }) =>
  refused.map(({ kind }) => kind);

const check = async (text: string, options: ReadHistoryOptions = {}) => {
  const history = readHistory(text, options);
  const result = await checkHistory(history.operations, history);
  return [result.verdict, ...kindsOf(result)];
};

describe("reads of nil", () => {
  const LOST: Op[] = [
    ["write", "1"],
    ["read", "nil", "1"],
    ["read", "nil"],
  ];

  it.each<[string, string[], ...Op[]]>([
    ["a register that loses its value", ["reads-of-nil"], ...LOST],
    ["a register that has no value yet", [], ["read", "nil"], ["write", "1"]],
    ["a key that loses its value", ["reads-of-nil"], ["write", "[7 1]"], ["read", "[7 nil]"]],
    ["a key that is never written", [], ["write", "[7 1]"], ["read", "[8 nil]"]],
    [
      "a transaction that misses a write",
      ["reads-of-nil"],
      ["txn", "[[:w :x 1]]"],
      ["txn", "[[:r :x nil] [:w :y 1]]"],
    ],
    ["a transaction that misses none", [], ["txn", "[[:r :x nil] [:w :x 1]]"]],
    ["a counter", ["reads-of-nil"], ["add", "1"], ["read", "nil", "1"], ["read", "nil"]],
  ])("of %s leave open %j", async (_, kinds, ...ops) => {
    expect(await check(edn(...ops))).toEqual(["yes", ...kinds]);
  });

  it("end linearize with 3 and the option, which settles them either way", async () => {
    const file = write(temporaryFolder(), "lost.edn", edn(...LOST));
    const run = (...flags: string[]) => strategos(["linearize", file, ...flags]);
    const { status, out } = await run();
    expect([status, out]).toEqual([
      3,
      expect.stringMatching(/line\s+5[^]*--reads-of-nil\s+observed/),
    ]);
    expect((await run("--reads-of-nil", "observed")).status).toBe(1);
    expect((await run("--reads-of-nil", "skipped")).status).toBe(0);
    expect(await run("--accepts", "reads-of-nil")).toMatchObject({
      status: 0,
      out: expect.stringMatching(/assumed +a read of nil/),
    });
    expect(await run("--accepts", "reads-of-nill")).toMatchObject({
      status: 2,
      err: expect.stringContaining('did you mean "reads-of-nil"'),
    });
  });
});

describe("a failed compare-and-set", () => {
  const failing = (from: number): Op => [
    "cas",
    `[${from} 9]`,
    `[${from} 9]`,
    "fail",
    ":wrong-version",
  ];
  const LOST_READ: Op = ["read", "nil"];

  it.each<[string, string[], ...Op[]]>([
    ["another value", [], failing(2)],
    ["the current value", ["failed-cas"], failing(1)],
    ["another value, before a lost write", ["reads-of-nil"], failing(2), LOST_READ],
  ])("from %s leaves open %j", async (_, kinds, ...ops) => {
    expect(await check(edn(["write", "1"], ...ops))).toEqual(["yes", ...kinds]);
  });

  it("without an error says only that it had no effect, unless the option says more", async () => {
    const text = edn(["write", "1"], ["cas", "[1 9]", "[1 9]", "fail"], ["read", "nil", "1"]);
    expect(await check(text)).toEqual(["yes"]);
    expect(await check(text, { failedCas: "observed" })).toEqual(["no"]);
  });

  const failingWith = (fields: string) =>
    edn(["write", "1"], ["cas", "[1 9]", "[1 9]", "fail"], ["read", "nil", "1"]).replace(
      ":type :fail",
      `:type :fail ${fields}`,
    );

  it("without an error needs no assumption", async () => {
    const history = readHistory(failingWith(":time 5"));
    expect((await checkHistory(history.operations, history)).assumptions).toBeUndefined();
  });

  it.each([
    [":reason :precondition-failed", ["no"]],
    [":outcome :mismatch", ["no"]],
    [":cause :wrong-version", ["yes", "failed-cas"]],
    [":reason :unavailable", ["yes"]],
  ])("takes its error from %s", async (fields, result) => {
    expect(await check(failingWith(fields))).toEqual(result);
  });

  it("is settled by its option", async () => {
    const text = edn(["write", "1"], failing(1), ["read", "nil", "1"]);
    expect(await check(text, { failedCas: "skipped" })).toEqual(["yes"]);
    expect(await check(text, { failedCas: "observed" })).toEqual(["no"]);
  });
});

it.each([
  ["write", "1"],
  ["write", "[7 1]"],
  ["enqueue", "1"],
  ["txn", "[[:w :x 1]]"],
])("a history whose only call is %s %s tests nothing", async (name, value) => {
  expect(await check(edn([name, value]))).toEqual(["yes", "no-reads"]);
});

describe("a history in the native format", () => {
  const call = (fields: object, answer?: unknown, client = "a") => [
    { client, ...fields },
    answer === undefined ? { client, outcome: "unknown" } : { client, answer },
  ];
  const READ = { do: "read" };
  const WRITE = { do: "write", value: 1 };

  it.each<[string, string[], ...object[][]]>([
    ["unanswered reads", ["no-reads"], call({ do: "add", amount: 1 }, null), call(READ)],
    ["only reads", ["no-writes"], call(READ, null)],
    ["a timed-out write that nobody reads", ["no-writes"], call(WRITE), call(READ, null)],
    ["a timed-out write that is read", [], call(WRITE), call(READ, 1)],
    [
      "a client whose final read is unanswered",
      ["no-final-read"],
      call({ do: "add", value: 1 }, null),
      call({ ...READ, final: true }, [1]),
      call({ ...READ, final: true }, undefined, "b"),
    ],
  ])("with %s leaves open %j", async (_, kinds, ...calls) => {
    expect(await check(jsonLines(...calls.flat()))).toEqual(["yes", ...kinds]);
  });

  it.each(["read-your-writes", "monotonic-reads", "monotonic-writes", "sequential"] as const)(
    "tests %s only with a client that makes several calls",
    async (guarantee) => {
      const kindsWith = async (...clients: string[]) => {
        const calls = clients.flatMap((client, at) =>
          at === 0 ? call(WRITE, null, client) : call(READ, 1, client),
        );
        const history = readHistory(jsonLines(...calls));
        return kindsOf(await checkHistory(history.operations, { ...history, guarantee }));
      };
      expect(await kindsWith("a", "b", "c")).toEqual(["no-sessions"]);
      expect(await kindsWith("a", "a", "a")).toEqual([]);
    },
  );

  it("may number its nodes", async () => {
    const text = jsonLines(
      ...call({ do: "add", value: 1 }, null),
      ...call({ ...READ, node: 1, final: true }, [1]),
      ...call({ ...READ, node: 2, final: true }),
    );
    expect(await check(text)).toEqual(["unknown"]);
  });

  const staleReadAt = (time: (second: number) => string) =>
    jsonLines(
      ...[...call(READ, null, "b"), ...call(WRITE, null)].map((event, at) => ({
        ...event,
        time: time([5, 6, 1, 2][at]!),
      })),
    );

  it.each(["2027-01-05 10:00:0#.123 +0000 UTC m=+0.5", "170000000#.123", "10:00:0#,123"])(
    "is ordered by times such as %s",
    async (form) => {
      expect(await check(staleReadAt((second) => form.replace("#", `${second}`)))).toEqual(["no"]);
    },
  );

  it("may not have a time that cannot be read", () => {
    expect(() => readHistory(staleReadAt((second) => `${second}s ago`))).toThrow(
      '1: expected a number or an ISO date as "time"',
    );
  });

  it.each([
    ["in different units", ["yes", "file-guess"], (at: number) => [at, 1000 * at + 500]],
    ["too coarse", ["yes", "file-guess"], () => [7, 7]],
    ["back to back", ["no"], (at: number) => [at, at + 1]],
  ])("whose times of one client are %s gives %j", async (_, expected, timesAt) => {
    const calls = [WRITE, { ...WRITE, value: 2 }, { ...READ, answer: 1 }].map((fields, at) => {
      const [start, end] = timesAt(at + 1);
      return { client: "a", answer: null, ...fields, start, end };
    });
    expect(await check(jsonLines(...calls))).toEqual(expected);
  });

  it("shows both adds of a counter that return the same value", async () => {
    const [a, b] = ["a", "b"].map((client) => call({ do: "add", amount: 1 }, 2, client));
    const history = readHistory(jsonLines(a![0]!, b![0]!, a![1]!, b![1]!));
    expect((await checkHistory(history.operations, history)).conflict).toHaveLength(2);
  });

  describe("of the user's own object", () => {
    const bookings = (field: string) => {
      const object = {
        initial: 0,
        apply: (last: number, booking: Record<string, number>) => ({
          state: booking[field] ?? 0,
          answer: booking[field] !== last,
        }),
      };
      const booking = call({ do: "book", [field]: 9 }, true);
      return check(jsonLines(...booking, ...booking), { object });
    };

    it("may call an argument start", async () => {
      expect(await bookings("start")).toEqual(["no"]);
    });

    it.each(["time", "node"])("may not call an argument %s", async (field) => {
      await expect(bookings(field)).rejects.toThrow(`reserves the field "${field}"`);
    });
  });
});

describe("a guess in reading a file", () => {
  it("is open", async () => {
    expect(await check(edn(["write", "1", "2"], ["read", "nil", "2"]))).toEqual([
      "yes",
      "file-guess",
    ]);
  });

  /** By the lines, the read of 1 overlaps the write of 2, which lasts from time 30 to 40. */
  const overlapping = (readAt: number | undefined) =>
    [
      { client: "a", do: "write", value: 1, time: 10 },
      { client: "a", answer: null, time: 20 },
      { client: "b", do: "read", time: readAt },
      { client: "a", do: "write", value: 2, time: 30 },
      { client: "b", answer: 1, time: 60 },
      { client: "a", answer: null, time: 40 },
    ]
      .map((event) => JSON.stringify(event))
      .join("\n");

  it.each([
    [35, []],
    [50, ["file-guess"]],
    [undefined, ["file-guess"]],
  ])("of the order is checked both ways: a read at %s leaves open %j", async (time, kinds) => {
    expect(await check(overlapping(time))).toEqual(["yes", ...kinds]);
  });
});

describe("a check without search", () => {
  const call = (fields: Step["call"], answer: Step["answer"] = null): Step => ({
    call: fields,
    answer,
  });
  const add = (value: number) => call({ do: "add", value });
  const plus = call({ do: "add", amount: 1 });
  const at = (node: string, step: Step): Step => ({ ...step, node });
  const transfer = call({ do: "transfer", from: "a", to: "b", amount: 1 });
  const send = (value: number): Step => ({ ...call({ do: "send", value }, value), key: "k" });
  const poll = (...offsets: number[]) =>
    call({ do: "poll", offsets: { k: 0 } }, { k: offsets.map((offset) => [offset, offset]) });
  const commit = call({ do: "commit-offsets", offsets: { k: 1 } });
  const SET = { object: "set" } as const;
  const COUNTER = { object: "counter", guarantee: "eventual" } as const;

  it.each<[CheckHistoryOptions, string[], ...Step[]]>([
    [SET, [], add(1), at("n0", read([])), at("n0", read([1])), at("n1", read([1]))],
    [SET, ["replicas-differ"], add(1), at("n0", read([])), at("n1", read([1]))],
    [
      SET,
      ["replicas-differ", "no-final-read"],
      add(1),
      pending(add(2)),
      final(read([1])),
      final(read([1, 2]), "n1"),
    ],
    [SET, ["no-final-read"], add(1), final(read([1])), add(2)],
    [SET, ["no-final-read"], at("n2", add(1)), final(read([1]))],
    [SET, ["no-final-read"], add(1), at("n0", read([1])), at("n1", pending(read([])))],
    [SET, ["replicas-differ"], add(1), final(read([1])), at("n2", read([]))],
    [COUNTER, ["no-final-read"], plus, at("n2", read(0)), final(read(1))],
    [
      { object: "bank", initial: { a: 2, b: 0 } },
      ["no-final-read"],
      transfer,
      final(read({ a: 1, b: 1 })),
      transfer,
    ],
    [COUNTER, ["replicas-differ"], plus, at("n0", read(0)), at("n1", read(1))],
    [COUNTER, ["no-final-read"], plus, final(read(1)), plus],
    [{ object: "bank", initial: 2 }, [], transfer, read({ a: 0, b: 2 })],
    [
      { object: "bank", initial: { a: 1, b: 1 } },
      ["stale-balances"],
      transfer,
      read({ a: 0, b: 2 }),
      read({ a: 1, b: 1 }),
    ],
    [{ object: "bank" }, ["stale-balances"], read({ a: 1, b: 1 }), transfer, read({ a: 1, b: 1 })],
    [
      { object: "bank" },
      ["uncompared-balances"],
      read({ a: 1, b: 1 }),
      transfer,
      read({ a: 0, b: 2 }),
      pending(final(read(null))),
    ],
    [
      { object: "bank" },
      ["uncompared-total", "uncompared-balances"],
      transfer,
      read({ a: 0, b: 2 }),
    ],
    [
      { object: "bank" },
      ["uncompared-total", "uncompared-balances"],
      transfer,
      read({ a: 0, b: 1 }),
      read({ a: 0, b: 1 }),
    ],
    [{ object: "bank", initial: 2 }, ["no-transfers"], read({ a: 1, b: 1 })],
    [{ object: "bank" }, [], read({ a: 1, b: 1 }), transfer, read({ a: 0, b: 2 })],
    [{ object: "log" }, ["no-final-read"], send(1), poll(1), send(2)],
    [{ object: "log" }, ["retention"], send(1), send(2), poll(1, 2), commit, poll(2)],
  ])("of %j leaves open %j, until that is accepted", async (options, kinds, ...steps) => {
    const result = await checkAll(inTurn(...steps), options);
    expect([result.verdict, ...kindsOf(result)]).toEqual(["yes", ...kinds]);
    const accepted = await checkAll(inTurn(...steps), { ...options, accepts: kinds });
    expect([accepted.refused, accepted.assumptions]).toEqual([undefined, result.assumptions]);
  });
});

it.each(["fail", "info"])("a history whose only read ends with %s is vacuous", async (type) => {
  const ops: Op[] = [
    ["write", "1"],
    ["read", "nil", "nil", type],
  ];
  expect(await check(edn(...ops))).toEqual(["yes", "no-reads"]);
  expect(await check(edn(...ops, ["read", "nil", "1"]))).toEqual(["yes"]);
});

describe("transactions", () => {
  const PADDING = Array.from({ length: 1000 }, (_, at) => `z<${at}`);
  /** No order of the writes to x and y explains these reads, though no cycle shows that. */
  const UNORDERED = ["x<1 a<1", "x<2 b<1", "y<1 c<1", "y<2 d<1"].concat([
    "x>1 c>1 d>1",
    "x>2 c>1 d>1",
    "y>1 a>1 b>1",
    "y>2 a>1 b>1",
  ]);
  const SNAPSHOTS = { level: "snapshot-isolation" } as const;

  it.each<[TransactionsOptions, string[], readonly Operation[]]>([
    [{}, [], committed("x<1", "x>1")],
    [{}, ["no-reads"], committed("x<1")],
    [{}, ["no-writes"], committed("x<1 x>1", "y>")],
    [{}, ["unwritten-value"], committed("x<1", "x>7")],
    [{ initial: 7 }, [], committed("x<1", "x>7", "x>1")],
    [{}, ["unrecorded-writes"], committed("x>1")],
    [SNAPSHOTS, [], committed("x> y<1", "y> x<1", ...PADDING)],
    [SNAPSHOTS, ["unordered-writes"], committed(...UNORDERED, ...PADDING)],
    [{}, ["unordered-writes"], committed(...UNORDERED, ...PADDING)],
    [{ level: "read-committed" }, [], committed(...UNORDERED, ...PADDING)],
    [{}, [], committed("x<1", "x<2", "x>1", "x>2", ...PADDING)],
    [{}, ["unstated-level"], invoked("x+1", "x+2", "x=1")],
    [{}, ["unstated-level"], inSession("x+1", "x+2", "x=1")],
    [{ level: "serializable" }, [], invoked("x+1", "x+2", "x=1")],
    // Write skew is allowed, unless both transactions also append to one list.
    [SNAPSHOTS, [], committed("x= y+1", "y= x+1", "z+1", "z+2")],
    [SNAPSHOTS, ["unread-appends"], committed("x= y+1 z+1", "y= x+1 z+2")],
    [
      { level: "strict-serializable" },
      ["no-invocations"],
      [...invoked("x+1"), operation("x=1", "ok", 1)],
    ],
  ])("with %j leave open %j, until that is accepted", (options, kinds, history) => {
    const report = transactions(history, options);
    expect([report.verdict, ...kindsOf(report)]).toEqual(["possible", ...kinds]);
    expect(transactions(history, { ...options, accepts: kinds }).refused).toBeUndefined();
  });

  const native = (...calls: (readonly [name: string, steps: unknown[]])[]) =>
    calls.flatMap(([name, steps], client) => [
      { client, do: name, value: steps },
      { client, answer: steps },
    ]);
  const readThenAppend = (read: unknown, appended: unknown, element: number) => [
    ["r", read, []],
    ["append", appended, element],
  ];

  it.each([
    ["init", []],
    ["read", ["unchecked-calls"]],
  ])("beside a call of %s leave open %j", (f, kinds) => {
    const call = ["invoke", "ok"].map((type) => ({ type, f, process: 9, value: null }));
    expect(kindsOf(transactions([...invoked("x+1", "x=1"), ...call]))).toEqual(kinds);
  });

  it("are all calls with steps, whatever their name", () => {
    const history = native(
      ["txn", readThenAppend("x", "x", 1)],
      ["transaction", readThenAppend("x", "x", 2)],
    );
    expect(transactions(history).verdict).toBe("excluded");
  });

  it("take a number and its text for the same key", () => {
    const history = native(["txn", readThenAppend("1", 2, 1)], ["txn", readThenAppend("2", 1, 1)]);
    expect(transactions(history).verdict).toBe("excluded");
  });

  it("reject a committed read without a result", () => {
    expect(() => transactions(native(["txn", [["r", "x"]]]))).toThrow("a read with its result");
  });

  it("reject an unknown name in accepts", () => {
    expect(() => transactions(committed("x<1"), { accepts: ["no-read"] })).toThrow(
      'did you mean "no-reads"',
    );
  });
});
