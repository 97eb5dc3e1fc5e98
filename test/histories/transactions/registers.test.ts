import { describe, expect, it } from "vitest";
import { transactions } from "../../../checks/index.ts";
import { LEVELS } from "../../../checks/results/levels.ts";
import { committed, inSession, inTurn, operation, type Operation } from "./notation.ts";

/** The weakest isolation level that a history violates, followed by the names of all anomalies. */
const foundIn = (history: readonly Operation[]): string => {
  const { anomalies, excluded, alsoExcluded = [] } = transactions(history);
  const weakest = LEVELS.find((level) => excluded.includes(level) || alsoExcluded.includes(level));
  return [weakest, ...anomalies.map(({ name }) => name)].join(" ");
};

/** Each of two writes to x precedes the reader of the other, but only through further keys. */
const RELAYED = ["x<1 a<1", "x<2 b<1", "a>1 c<1", "b>1 d<1", "x>1 d>1", "x>2 c>1"];
const CROSSED = ["x<1 a>", "x<2 b>", "x>1 b<1", "x>2 a<1"];

describe("a history of registers", () => {
  it.each<[string, readonly Operation[]]>([
    ["read-uncommitted G0 G1c", committed("x<1 y>2 y<1", "x>1 x<2 y<2")],
    ["read-uncommitted garbage-read", committed("x<1 y>", "x>7")],
    ["read-committed G1a", [operation("x<1", "fail"), operation("x>1")]],
    ["read-committed G1b", committed("x<1 x<2", "x>1")],
    ["read-committed G1c", committed("x<1 y>1", "y<1 x>1")],
    ["read-committed future-read", committed("x>1 x<1")],
    ["snapshot-isolation internal", committed("x<1 x<2 x>1")],
    ["snapshot-isolation lost-update", committed("x<1", "x>1 x<2", "x>1 x<3")],
    ["snapshot-isolation G-single", committed("x<1 y<1", "x>1 y>")],
    ["snapshot-isolation G-single", committed("x<1 y<1", "x<2 y<2", "x>1 y>2")],
    ["snapshot-isolation G-nonadjacent", committed("x<1", "y<1", "x>1 y>", "y>1 x>")],
    ["snapshot-isolation long-fork", committed("x>1 y>", "y>1 x>")],
    ["repeatable-read write-skew", committed("x> y<1", "y> x<1")],
    ["strong-session-snapshot-isolation session", inSession("x<1", "x<2", "x>1")],
    ["strong-snapshot-isolation real-time", inTurn("x<1", "x<2", "x>1")],
    ["snapshot-isolation no-snapshot-order", committed(...RELAYED)],
    ["repeatable-read no-serial-order", committed(...CROSSED)],
    ["", committed("x<1", "x<2", "x>1", "x>2", "x>")],
    ["", committed("x> y>", "x>1 y>", "x>1 y>1")],
    ["", [operation("x<1", "info"), ...inSession("x>", "x>1")]],
  ])("shows %j", (found, history) => {
    expect(foundIn(history)).toBe(found);
  });

  it("passes if it has a serial order, however long it is", () => {
    const refusalsOf = (reads: number) =>
      transactions(committed("x<1", ...Array<string>(reads).fill("x>1"))).refused;
    expect([refusalsOf(50), refusalsOf(1000)]).toEqual([undefined, undefined]);
  });

  it("that no order explains is reduced to the transactions that matter", () => {
    const [anomaly] = transactions(committed("x<3 y<1", ...CROSSED, "y>1 x>3")).anomalies;
    expect(anomaly?.transactions.map((transaction) => transaction.operation)).toEqual([1, 2, 3, 4]);
  });

  it("starts with null if it is native, as that of a test is", () => {
    const native = [
      ["w", "x", 1],
      ["r", "x", 7],
    ].flatMap((step) => [
      { client: "ann", do: "txn", value: [step] },
      { client: "ann", answer: [step] },
    ]);
    expect(transactions(native).anomalies.map(({ name }) => name)).toEqual(["garbage-read"]);
    expect(transactions(native).notes).toContainEqual(expect.stringContaining("start as null"));
  });

  it("of Jepsen may start with one other value than null, if that is never written", () => {
    const { verdict, assumptions } = transactions(committed("x>0 y>0 x<1", "x>1"));
    expect([verdict, assumptions]).toEqual(["possible", ["the initial value is 0"]]);
    for (const wrong of ["x>0 y>7 x<1", "x>0 y> x<1", "x>1 y<1"])
      expect(foundIn(committed(wrong))).toBe("read-uncommitted garbage-read");
  });

  it("names the transactions that prove an order of writes", () => {
    const [anomaly] = transactions(committed("x<1 y<1", "x<2 y<2", "x>1 y>2")).anomalies;
    expect(anomaly?.transactions.map((transaction) => transaction.operation)).toEqual([0, 1, 2]);
    expect(anomaly?.why).toEqual([
      "T1 before T2: T1 wrote 1 to y, and T2 wrote the newer 2: T3 read 2, and saw another write of T1",
      "T2 before T1: T2 wrote 2 to x, and T1 wrote the newer 1: T3 read 1, and saw another write of T2",
    ]);
  });

  it("finds write skew among many readers and writers of the initial values", () => {
    const others = [2, 3, 4, 5, 6, 7].flatMap((value) => [`x<${value} y<${value}`, "x> y>"]);
    expect(foundIn(committed(...others, "x> x<1"))).toBe("");
    expect(foundIn(committed(...others, "x> y<1", "y> x<1"))).toBe("repeatable-read write-skew");
  });

  it.each([
    [committed("x<1", "x<1"), "operation 1: 1 is written to x a second time"],
    [committed("x<1", "y+1"), "operation 1: appends to lists and writes to registers in one"],
    [committed("x>1", "x+1"), 'operation 0: expected a read of a list; actual ["r","x",1]'],
    [[{ type: "ok", value: [["w", "x", null]] }], "a write of null to x is not supported"],
  ])("is refused if reads cannot be traced to writes: %#", (history, message) => {
    expect(() => transactions(history)).toThrow(message);
  });
});
