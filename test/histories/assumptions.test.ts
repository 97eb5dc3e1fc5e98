/** A pass names what it rests on, and nothing else. */
import { describe, expect, it } from "vitest";
import { readHistory } from "../../checks/histories/formats/read-history.ts";
import { checkHistory } from "../../checks/histories/linearizability/check-history.ts";
import type { CheckHistoryOptions } from "../../checks/histories/linearizability/history.ts";
import {
  transactions,
  type TransactionsOptions,
} from "../../checks/histories/transactions/check-transactions.ts";
import { edn, type Op } from "./formats/read.ts";
import { checkAll, final, inTurn, pending, read, type Step } from "./invariants/histories.ts";
import {
  committed,
  inTurn as invoked,
  type Operation,
  operation,
} from "./transactions/notation.ts";

const containing = (parts: readonly string[]) =>
  parts.length === 0 ? undefined : parts.map((part) => expect.stringContaining(part));

describe("a linearizable history", () => {
  const [zero, increment]: [Op, Op] = [
    ["read", "nil", "0"],
    ["incr", "1", "1"],
  ];
  it.each<[string, Partial<CheckHistoryOptions>, string[], ...Op[]]>([
    ["a read of 0", { object: "register" }, ["initial value is 0"], zero, increment],
    ["that, if it is stated", { object: "register", initial: 0 }, [], zero, increment],
    ["a read of a 0 that was written", {}, [], ["write", "0"], zero, increment],
    [
      "a read of a 0 that is written later",
      {},
      ["initial value is 0"],
      zero,
      ["write", "0"],
      increment,
    ],
    ["an increment of nothing", { object: "register" }, [], increment, ["read", "nil", "1"]],
    ["a compare-and-set from 0", {}, ["initial value is 0"], ["cas", "[0 0]"], increment],
    [
      "a read of no text",
      {},
      ['initial value is ""'],
      ["get", "[1 nil]", '[1 ""]'],
      ["append", '[1 "a"]'],
    ],
    [
      "a transaction",
      {},
      ["initial value is 0"],
      ["txn", "[[:r 1 nil] [:w 1 1]]", "[[:r 1 0] [:w 1 1]]"],
    ],
    ["a lost write", {}, ["a read of nil says nothing"], ["write", "1"], ["read", "nil"]],
    ["a read of nil that passes either way", {}, [], ["read", "nil"], ["write", "1"]],
    [
      "a guess of the reader",
      {},
      ["line 2: a completion has"],
      ["write", "1", "2"],
      ["read", "nil", "2"],
    ],
  ])("with %s and %j assumes %j", async (_, options, parts, ...ops) => {
    const history = readHistory(edn(...ops), options);
    const { verdict, assumptions } = await checkHistory(history.operations, {
      ...history,
      ...options,
    });
    expect([verdict, assumptions]).toEqual(["yes", containing(parts)]);
  });
});

describe("a check without search", () => {
  const call = (fields: Step["call"], answer: Step["answer"] = null): Step => ({
    call: fields,
    answer,
  });
  const [add, plus] = [
    (value: number) => call({ do: "add", value }),
    call({ do: "add", amount: 1 }),
  ];
  const [transfer, balances] = [
    call({ do: "transfer", from: "a", to: "b", amount: 1 }),
    read({ a: 0, b: 2 }),
  ];
  const send = (value: number): Step => ({ ...call({ do: "send", value }, value), key: "k" });
  const poll = (...some: number[]) =>
    call({ do: "poll", offsets: { k: 0 } }, { k: some.map((at) => [at, at]) });
  const commit = call({ do: "commit-offsets", offsets: { k: 1 } });
  const [SET, LOG] = [{ object: "set" }, { object: "log" }] as const;
  const COUNTER = { object: "counter", guarantee: "eventual" } as const;
  const BANK = { object: "bank", initial: { a: 1, b: 1 } } as const;

  it.each<[CheckHistoryOptions, string[], ...Step[]]>([
    [SET, [], add(1), read([]), final(read([1]))],
    [SET, ["all replicas agree"], add(1), read([1])],
    [SET, ["are not lost"], add(1), final(read([1])), add(2)],
    [COUNTER, [], plus, read(0), final(read(1))],
    [COUNTER, ["are not lost"], plus, final(read(1)), plus],
    [COUNTER, ["converge"], plus, pending(plus), final(read(1)), final(read(2), "n1")],
    [BANK, [], transfer, final(balances)],
    [BANK, [], pending(transfer), pending(transfer), final(balances)],
    [BANK, [], transfer, balances],
    [{ object: "bank", initial: 2 }, ["only their total"], transfer, balances],
    [
      { object: "bank", negativeBalances: true },
      ["initial total is 2", "after the last read"],
      read({ a: 1, b: 1 }),
      transfer,
      balances,
      transfer,
    ],
    [{ object: "bank" }, ["initial total is 2", "only their total"], transfer, final(balances)],
    [LOG, [], send(1), final(poll(1))],
    [LOG, ["are not lost"], send(1), poll(1), send(2)],
    [LOG, ["discarded"], send(1), send(2), poll(1, 2), commit, poll(2)],
  ])("of %j assumes %j", async (options, parts, ...steps) => {
    const { verdict, assumptions } = await checkAll(inTurn(...steps), options);
    expect([verdict, assumptions]).toEqual(["yes", containing(parts)]);
  });
});

describe("a possible isolation level", () => {
  const long = committed("x<1", ...Array<string>(1000).fill("x>1"));
  const unread = committed("x+1", "x=1", "x+2", "x+3");
  it.each<[TransactionsOptions, string[], readonly Operation[]]>([
    [{}, [], committed("x<1", "x>1 y>")],
    [{}, ["initial value is 7"], committed("x<1", "x>1 y>7")],
    [{ initial: 7 }, [], committed("x<1", "x>1 y>7")],
    [{}, ["unrecorded writes"], committed("x>7")],
    [{}, ["there are none"], committed("x<1")],
    [{}, [], long],
    [{ level: "read-committed" }, [], long],
    [{ level: "snapshot-isolation" }, [], unread],
    [{}, [], unread],
    [{ level: "strict-serializable" }, [], invoked("x+1", "x=1")],
    [
      { level: "strict-serializable" },
      ["real time"],
      [...invoked("x+1"), operation("x=1", "ok", 1)],
    ],
  ])("with %j assumes %j", (options, parts, history) => {
    const { verdict, assumptions } = transactions(history, options);
    expect([verdict, assumptions]).toEqual(["possible", containing(parts)]);
  });

  it.each([
    [null, "x<1 y>7"],
    [null, "x>7"],
    [0, "x<1 y>7"],
    [0, "x<1 y>"],
    [0, "x>"],
  ])("is excluded by a stated initial value of %j in %s", (initial, steps) => {
    const { anomalies, assumptions } = transactions(committed(steps), { initial });
    expect([anomalies[0]?.name, assumptions]).toEqual(["garbage-read", undefined]);
  });

  it("needs an initial value that is no write, and lists that start empty", () => {
    expect(() => transactions(committed("x<1 x>1"), { initial: 1 })).toThrow("could not tell it");
    expect(() => transactions(committed("x+1 x=1"), { initial: 0 })).toThrow("lists start empty");
    expect(transactions(committed("x+1 x=1"), { initial: [] }).verdict).toBe("possible");
  });
});
