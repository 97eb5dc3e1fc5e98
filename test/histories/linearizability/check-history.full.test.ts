import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { type Operation } from "../../../checks/histories/linearizability/history.ts";
import { checkHistory } from "../../../checks/histories/linearizability/check-history.ts";
import { runs, SEED } from "../../support/tiers.ts";
import {
  INITIAL,
  isLinearizable,
  isSequential,
  KINDS,
  specOf,
  stepOfKeys,
  STEPS,
  verdictOf,
} from "./orders.ts";
import { historyOf, onTwoKeys } from "./random.ts";

describe("the search for a valid order", () => {
  it.each(KINDS)("agrees with brute force on random histories: %s", async (object) => {
    const verdicts = { yes: 0, no: 0, unknown: 0, vacuous: 0 };
    await fc.assert(
      fc.property(historyOf(object, { most: 7, clients: 3 }), async (operations) => {
        for (const [guarantee, expected] of [
          ["linearizable", isLinearizable],
          ["sequential", isSequential],
        ] as const) {
          const { verdict } = await checkHistory(operations, specOf(object, guarantee));
          verdicts[verdict]++;
          expect(verdict, guarantee).toBe(
            verdictOf(operations, expected(operations, INITIAL[object], STEPS[object])),
          );
        }
      }),
      { numRuns: runs({ usual: 500, nightly: 50_000 }), seed: SEED },
    );
    // Require both verdicts to occur often, or the comparison would be vacuous.
    expect(Math.min(verdicts.yes, verdicts.no)).toBeGreaterThan(100);
  });

  it.each(KINDS.filter((object) => object !== "store"))(
    "keeps a separate state for each key: %s",
    async (object) => {
      const verdicts = { yes: 0, no: 0, unknown: 0, vacuous: 0 };
      const step = stepOfKeys(INITIAL[object], STEPS[object]);
      await fc.assert(
        fc.property(historyOf(object, { most: 7, clients: 3 }), async (all) => {
          const operations = onTwoKeys(all);
          for (const [guarantee, expected] of [
            ["linearizable", isLinearizable],
            ["sequential", isSequential],
          ] as const) {
            const { verdict } = await checkHistory(operations, specOf(object, guarantee));
            verdicts[verdict]++;
            expect(verdict, guarantee).toBe(
              verdictOf(operations, expected(operations, new Map(), step)),
            );
          }
        }),
        { numRuns: runs({ usual: 300, nightly: 50_000 }), seed: SEED },
      );
      expect(Math.min(verdicts.yes, verdicts.no)).toBeGreaterThan(50);
    },
  );

  it.each([[[]], [[{ ...called("read", 5, [2, 3]), key: "k", call: { do: "get" } }]]])(
    "rejects an append to a number, whether or not the number was read",
    async (reads) => {
      const operations = [
        { ...called("write", null, [0, 1]), key: "k", call: { do: "put", value: 5 } },
        ...reads,
        { ...called("write", null, [4, 5]), key: "k", call: { do: "append", value: "x" } },
      ];
      expect(await checkHistory(operations, { object: "store" })).toMatchObject({ verdict: "no" });
    },
  );

  it("rejects dequeuing an element that was enqueued under another key", async () => {
    const operations = [
      { ...called("enqueue", 1, [0, 1]), key: "k1" },
      { ...called("dequeue", 1, [2, 3]), key: "k2" },
    ];
    const request = { object: "queue", guarantee: "sequential" } as const;
    expect(await checkHistory(operations, request)).toMatchObject({ verdict: "no" });
  });
});

/** Builds an operation with the given interval; without an end it is pending. */
const called = (
  name: string,
  value: number | null,
  [start, end]: readonly [start: number, end?: number],
): Operation => {
  const isQuery = name === "read" || name === "dequeue";
  const known = isQuery ? value : null;
  return {
    client: `c${start}`,
    key: null,
    call: isQuery ? { do: name } : { do: name, value },
    answer: end === undefined ? undefined : known,
    start,
    end: end ?? null,
    line: start + 1,
  };
};

/**
 * A hard history: many concurrent enqueues, and a value dequeued before its enqueue. A duplicate
 * value and a pending dequeue force the general search.
 */
const hard: readonly Operation[] = [
  ...Array.from({ length: 14 }, (_, index) => called("enqueue", index % 13, [index, 100 + index])),
  called("dequeue", null, [50]),
  called("dequeue", 99, [200, 201]),
  called("enqueue", 99, [210, 211]),
];

describe("checkHistory", () => {
  it("reports only the conflicting operations", async () => {
    const noise = Array.from({ length: 30 }, (_, index) =>
      called(index % 2 === 0 ? "write" : "read", 1 + (index >> 1), [2 * index, 2 * index + 1]),
    );
    const stale = called("read", 3, [70, 71]);
    const { verdict, conflict } = await checkHistory([...noise, stale], { object: "register" });
    expect(verdict).toBe("no");
    expect(conflict).toHaveLength(3);
    expect(conflict).toEqual(expect.arrayContaining([noise[4], stale]));
  });

  it("returns the initial value it assumed, for rechecking the conflict alone", async () => {
    const read = { ...called("read", null, [0, 1]), key: "k1", call: { do: "get" } };
    const get = { ...read, answer: "y" };
    const append = {
      ...called("write", null, [2, 3]),
      key: "k2",
      call: { do: "append", value: "x" },
    };
    const { verdict, conflict, initial } = await checkHistory([get, append], { object: "store" });
    expect({ verdict, conflict, initial }).toEqual({ verdict: "no", conflict: [get], initial: "" });
    expect(await checkHistory([get], { object: "store", initial: initial! })).toMatchObject({
      verdict,
    });
    const fromNull = await checkHistory([read, append], { object: "store" });
    expect(fromNull).toMatchObject({ verdict: "yes", initial: null });
  });

  it("quickly rejects a read of a value that was never written", async () => {
    const pending = Array.from({ length: 60 }, (_, index) => called("write", index, [index]));
    const [known, invented] = [called("read", 7, [70, 71]), called("read", 77, [72, 73])];
    const result = await checkHistory([...pending, known, invented], {
      object: "register",
      seconds: 5,
    });
    expect(result).toMatchObject({ verdict: "no", conflict: [invented], isFewest: true });
  });

  it("accepts a counter that is read as 0 and never incremented", async () => {
    const result = await checkHistory([called("read", 0, [0, 1])], { object: "counter" });
    expect(result).toMatchObject({ verdict: "yes" });
  });

  it("preserves program order when a client's operations share a timestamp", async () => {
    const operations = [
      called("write", 1, [0, 1]),
      { ...called("read", null, [1, 2]), client: "c0" },
    ];
    const result = await checkHistory(operations, { object: "register", guarantee: "sequential" });
    expect(result).toMatchObject({ verdict: "no", conflict: operations });
  });

  it("quickly accepts a linearizable history as sequentially consistent", async () => {
    // Each client reads another's write, so no client's operations can be ordered in isolation.
    const operations = Array.from({ length: 2_000 }, (_, index) => ({
      ...called(index % 2 === 0 ? "write" : "read", (index >> 1) % 9, [2 * index, 2 * index + 1]),
      client: `c${(index * 7 + (index >> 3)) % 10}`,
    }));
    const request = { object: "register", guarantee: "sequential", seconds: 2 } as const;
    expect(await checkHistory(operations, request)).toMatchObject({ verdict: "yes" });
  });

  it("reaches a verdict despite twenty pending writes", async () => {
    const pending = Array.from({ length: 20 }, (_, index) => called("write", index % 10, [index]));
    const reads = [3, 5, 3].map((value, index) =>
      called("read", value, [30 + 2 * index, 31 + 2 * index]),
    );
    const result = (last: number) =>
      checkHistory([...pending, ...reads, called("read", last, [40, 41])], { object: "register" });
    expect(await result(5)).toMatchObject({ verdict: "yes" });
    expect(await result(3)).toMatchObject({ verdict: "yes" });
    expect(await result(77)).toMatchObject({ verdict: "no" });
  });

  it.each([
    [{ memory: 1 }, "1 MiB were not enough"],
    [{ seconds: 0.01 }, "0.01 seconds were not enough"],
    [{ signal: AbortSignal.abort() }, "interrupted"],
  ])("returns unknown at the limit %j", async (limits, reason) => {
    const result = await checkHistory(hard, { object: "queue", ...limits });
    expect(result).toEqual({ verdict: "unknown", conflict: null, reason });
  });

  it("allows only the holder to release a lock", async () => {
    const resultWith = (thief: string) => {
      const calls = [
        ["ann", "acquire"],
        [thief, "release"],
        ["bob", "acquire"],
      ] as const;
      const operations = calls.map(([client, name], at) => ({
        ...called(name, null, [2 * at, 2 * at + 1]),
        client,
        call: { do: name },
      }));
      return checkHistory(operations, { object: "lock" });
    };
    expect(await resultWith("ann")).toMatchObject({ verdict: "yes" });
    expect(await resultWith("carl")).toMatchObject({
      verdict: "no",
      conflict: [{ client: "carl", call: { do: "release" } }],
    });
  });

  it("calls a history vacuous if no call succeeded, unless it is violated all the same", async () => {
    const refused = (from: number) => ({
      ...called("write", null, [2, 3]),
      call: { do: "compare-and-set", from, to: 9 },
      answer: false,
    });
    const verdicts = [[], [called("write", 1, [0])], [refused(1)], [refused(0)]].map(
      async (all) => (await checkHistory(all, { object: "register", initial: 0 })).verdict,
    );
    expect(await Promise.all(verdicts)).toEqual(["vacuous", "vacuous", "vacuous", "no"]);
    const { reason } = await checkHistory([], { object: "register" });
    expect(reason).toBe("no call succeeded, so it is trivially linearizable");
  });

  it("rejects operations that the object does not support", async () => {
    const request = checkHistory([called("write", 1, [0, 1])], { object: "queue" });
    await expect(request).rejects.toThrow(
      'line 1: a queue has no "write": expected enqueue, dequeue',
    );
  });
});
