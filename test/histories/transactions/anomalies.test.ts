/**
 * Expected anomalies of small histories, most of which also appear in Elle's tests
 * (jepsen-io/elle).
 */
import { describe, expect, it } from "vitest";
import { transactions } from "../../../checks/index.ts";
import { LEVELS } from "../../../checks/results/levels.ts";
import { committed, inTurn, operation, type Operation } from "./notation.ts";

/** The weakest isolation level that a history violates, followed by the names of all anomalies. */
const foundIn = (history: readonly Operation[]): readonly unknown[] => {
  const { excluded, anomalies } = transactions(history);
  return [excluded[0] ?? null, ...anomalies.map(({ name }) => name)];
};

describe("a history", () => {
  it.each<[string, readonly Operation[], readonly unknown[]]>([
    [
      "in which two transactions overwrite each other",
      committed("x+1 y+1", "x+2 y+2", "x=12 y=21"),
      ["read-uncommitted", "G0"],
    ],
    [
      "with a read of an aborted transaction",
      [operation("x+1", "fail"), operation("x=1")],
      ["read-committed", "G1a"],
    ],
    [
      "with an append to what an aborted transaction left",
      [operation("x+1", "fail"), ...committed("x+2", "x=12")],
      ["read-committed", "G1a"],
    ],
    [
      "with a read of the first of two appends",
      committed("x+1 x+2", "x=1"),
      ["read-committed", "G1b", "G-single"],
    ],
    [
      "with circular information flow",
      committed("x+1 y=1", "x+2 y+1", "x=12 y=1"),
      ["read-committed", "G1c"],
    ],
    ["with read skew", committed("x+1 y+1", "x+2 y=", "x=12"), ["snapshot-isolation", "G-single"]],
    [
      "in which two readers see two writers in different orders",
      committed("x+1", "x=1 y=", "y+1", "y=1 x="),
      ["snapshot-isolation", "G-nonadjacent"],
    ],
    [
      "in which two transactions update the same version",
      committed("x+0", "x=0 x+1", "x=0 x+2"),
      ["snapshot-isolation", "lost-update"],
    ],
    [
      "in which two transactions overwrite what the other has read",
      committed("x+1 y=", "y+1 x="),
      ["serializable", "write-skew"],
    ],
    [
      "with an anti-dependency cycle of three transactions",
      committed("x= y+1", "y= z+1", "z= x+1"),
      ["serializable", "G2"],
    ],
    [
      "with two reads of which neither is a prefix of the other",
      committed("x+1 y=1", "x+2", "x+3 y+1", "x=13", "x=123"),
      ["read-committed", "incompatible-orders", "G1c"],
    ],
    [
      "with a duplicate element",
      committed("x+1", "x+2", "x=121"),
      ["read-uncommitted", "repeated-element"],
    ],
    [
      "with the appends of one transaction in another order",
      committed("x+1 x+2", "x=21"),
      ["read-committed", "incompatible-orders", "G1b"],
    ],
    [
      "with an element that was never appended",
      committed("x=1"),
      ["read-uncommitted", "garbage-read"],
    ],
    [
      "with a read of what the transaction appends later",
      committed("x=1 x+1"),
      ["read-committed", "future-read"],
    ],
    [
      "with a transaction that misses its own append",
      committed("x+6 x="),
      ["snapshot-isolation", "internal"],
    ],
    [
      "with a transaction that reads two versions",
      committed("x+1", "x= x=1"),
      ["snapshot-isolation", "internal", "G-single"],
    ],
    [
      "with a stale read",
      inTurn("x+1", "x+2", "x=1", "x=12"),
      ["strict-serializable", "real-time"],
    ],
    [
      "with a read that misses the earlier of two concurrent commits",
      [
        operation("x+1", "invoke", 1),
        operation("y+1", "invoke", 2),
        operation("x+1", "ok", 1),
        operation("y+1", "ok", 2),
        ...inTurn("x= y=1"),
      ],
      ["strict-serializable", "real-time"],
    ],
    [
      "with a read of only one of two appends of an indeterminate transaction",
      [operation("x+1 y+1", "info", 1), operation("x=1 y=")],
      ["snapshot-isolation", "G-single"],
    ],
  ])("%s has the expected anomalies", (_, history, found) => {
    expect(foundIn(history)).toEqual(found);
  });

  it.each<[string, readonly Operation[]]>([
    ["with appends of one transaction on what it read", committed("x= x+1 x+2", "x=12")],
    ["whose transactions see their own appends", committed("x+1 x=1 x+2 x=12", "x=12")],
    ["with stale reads but no real-time order", committed("x+1", "x+2", "x=1", "x=12")],
    [
      "with an indeterminate transaction, which may have read anything",
      [operation("x+2 y=", "info"), ...committed("x+1 y+1", "x=12 y=1")],
    ],
    [
      "with a pending append, which may take effect later",
      [operation("x+1", "invoke", 1), operation("x=", "invoke"), operation("x=")],
    ],
  ])("%s violates no isolation level", (_, history) => {
    expect(foundIn(history)).toEqual([null]);
  });
});

describe("an anomaly", () => {
  it("is reported with its transactions and a reason for each edge of the cycle", () => {
    const [anomaly] = transactions(inTurn("x+1 y+1", "x+2 y=", "x=12")).anomalies;
    expect(anomaly).toEqual({
      name: "G-single",
      title: "read skew",
      excludes: "snapshot-isolation",
      forbiddenBy: LEVELS.slice(LEVELS.indexOf("snapshot-isolation")),
      cycle: [
        { kind: "rw", key: "y" },
        { kind: "ww", key: "x" },
      ],
      transactions: [
        { operation: 3, steps: ["append 2 to x", "read [] in y"] },
        { operation: 1, steps: ["append 1 to x", "append 1 to y"] },
      ],
      why: [
        "T1 before T2: T1 read [] in y, without 1, which T2 appended",
        "T2 before T1: T1 appended 2 to x after T2 had appended 1",
      ],
    });
  });

  it("is reported with the shortest cycle, even if there are longer ones", () => {
    const history = [5, 3, 4].flatMap((length) =>
      Array.from({ length }, (_, at) => ({
        type: "ok",
        value: [
          ["r", `${length}.${at}`, []],
          ["append", `${length}.${(at + 1) % length}`, 1],
        ],
      })),
    );
    const [anomaly] = transactions(history).anomalies;
    expect([anomaly?.name, anomaly?.transactions.length]).toEqual(["G2", 3]);
  });

  it("may be a cycle of a thousand transactions", () => {
    const size = 1000;
    const chain = Array.from({ length: size }, (_, at) => ["append", "ring", at]);
    const history = chain.map((step, at) => {
      const closing = at === 0 ? [["append", "end", 1]] : [];
      return { type: "ok", value: [step, ...(at === size - 1 ? [["r", "end", null]] : closing)] };
    });
    const reader = { type: "ok", value: [["r", "ring", chain.map(([, , element]) => element)]] };
    const [anomaly] = transactions([...history, reader]).anomalies;
    expect([anomaly?.name, anomaly?.transactions.length]).toEqual(["G-single", size]);
  });
});
