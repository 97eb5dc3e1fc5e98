/** What the completion of a call that did not succeed says: its error counts, its value does not. */
import { describe, expect, it } from "vitest";
import { readEvents } from "../../../checks/histories/formats/read-events.ts";
import { readHistory } from "../../../checks/histories/formats/read-history.ts";
import {
  LimitedCheck,
  transactions,
} from "../../../checks/histories/transactions/check-transactions.ts";
import { edn, log, type Op, table, timeline, verdictOf } from "./read.ts";

const FORMATS = [edn, table, log, timeline];
const VALUES = [
  ":timed-out",
  "nil",
  "7",
  '"no reply"',
  "[]",
  "[1 2]",
  "[:timeout 5]",
  "{:error 1}",
  "#{1}",
  "[[:w 9 9]]",
];

describe.each(["info", "fail"])("the value of :%s is ignored", (type) => {
  it.each([
    ["write", "1"],
    ["write", "[:k 1]"],
    ["read", "nil"],
    ["cas", "[1 2]"],
    ["append", '"a"'],
    ["incr", "1"],
    ["add", "1"],
    ["broadcast", "1"],
    ["enqueue", "1"],
    ["dequeue", "nil"],
    ["acquire", "nil"],
    ["transfer", "{:from 0, :to 1, :amount 2}"],
    ["echo", '"a"'],
    ["generate", "nil"],
    ["txn", "[[:w 1 1]]"],
    ["send", "[[:send 1 1]]"],
    ["poll", "[[:poll]]"],
  ])("in %s %s", (f, invoked) => {
    for (const format of FORMATS) {
      const usual = readHistory(format([f, invoked, invoked, type]));
      for (const value of VALUES) {
        // A word in place of a refused compare-and-set's value is its error.
        if (f === "cas" && type === "fail" && /^[:"]/.test(value)) continue;
        const text = format([f, invoked, value, type]);
        expect(readHistory(text), text).toEqual(usual);
      }
    }
  });

  it.each([
    ["[[:append :x 1]]", "[[:r :x [1]]]"],
    ["[[:w :x 1]]", "[[:r :x 1]]"],
  ])("in a transaction %s", async (write, read) => {
    for (const text of FORMATS.flatMap((format) =>
      VALUES.map((value) => format(["txn", write, value, type], ["txn", "[[:r :x nil]]", read])),
    )) {
      const check = new LimitedCheck({});
      await check.read((consume) => readEvents(() => [text], "transactions", consume));
      await check.analyse();
      const { anomalies, assumptions } = check.reportFor("serializable");
      expect([anomalies.map(({ name }) => name), assumptions], text).toEqual([
        type === "info" ? [] : ["G1a"],
        undefined,
      ]);
    }
  });

  it("in a transaction without an invocation", () => {
    const others = [[["append", "x", 1]], [["r", "x", [1]]]].map((value) => ({
      type: "ok",
      value,
    }));
    expect(transactions([{ type, f: "txn", value: "timed-out" }, ...others]).verdict).toBe(
      "possible",
    );
  });
});

describe.each([
  ["read", "nil", '[:key-does-not-exist "no"]'],
  ["cas", "[2 3]", ":not-found"],
])("a %s that finds no key", (f, value, error) => {
  const missing: Op = [f, value, value, "fail", error];
  it.each([
    ["yes", [missing, ["write", "1"]]],
    ["no", [["write", "1"], missing]],
  ] as const)("observes that: %s", async (verdict, ops) => {
    for (const format of FORMATS) expect(await verdictOf(format(...ops))).toBe(verdict);
  });
});

it("a read of a set that finds no key has merely failed", async () => {
  const missing: Op = ["read", "nil", "nil", "fail", ":not-found"];
  expect(await verdictOf(edn(["add", "1"], missing, ["read", "nil", "[1]"]))).toBe("yes");
});
