/**
 * Bounds the cost of checking long histories in steps and bytes, which are more stable than time.
 */
import { describe, expect, it } from "vitest";
import type { Operation } from "../../../checks/histories/linearizability/history.ts";
import { checkHistory } from "../../../checks/histories/linearizability/check-history.ts";
import { orderSearch } from "../../../checks/histories/linearizability/dispatch.ts";
import { byKey } from "../../../checks/histories/linearizability/values.ts";
import { SEARCHED_OBJECTS } from "../../../checks/results/constants.ts";
import type { Json } from "../../../checks/results/trace.ts";
import { inTurn, simulated, withEqualValues } from "./simulated.ts";

const txn = (...value: Json[]) => [{ do: "txn", value }, value] as const;

const size = { clients: 8, calls: 10_000 };

describe("10,000 operations by 8 clients", () => {
  it.each([
    ["register", 1, 0.5],
    ["store", 1, 0.5],
    ["queue", 4, 32],
    ["lock", 2, 2],
    ["counter", 2, 2],
  ] as const)(
    "on a %s take fewer than %d steps each, and less than %d MiB",
    (object, steps, memory) => {
      for (const seed of [1, 2, 3]) {
        const searches = byKey(simulated(seed, { object, ...size })).map((part) =>
          orderSearch(part, { object, guarantee: "linearizable", initial: null }),
        );
        expect(searches.map((search) => search.advance(100_000))).toEqual(searches.map(() => true));
        const sum = (of: "steps" | "bytes") => searches.reduce((all, one) => all + one[of], 0);
        expect(sum("steps")).toBeLessThan(steps * size.calls);
        expect(sum("bytes")).toBeLessThan(memory * 2 ** 20);
      }
    },
  );
});

describe("a violation after thousands of correct operations", () => {
  const VIOLATIONS = {
    register: [[{ do: "write", value: 1 }], [{ do: "read" }, null]],
    store: [[{ do: "put", value: 8 }], [{ do: "put", value: 9 }], [{ do: "get" }, 8]],
    queue: [[{ do: "enqueue", value: "last" }], [{ do: "dequeue" }, null]],
    lock: [[{ do: "acquire" }], [{ do: "acquire" }]],
    mutex: [[{ do: "acquire" }], [{ do: "acquire" }]],
    "multi-register": [txn(["w", 0, 8], ["w", 1, 8]), txn(["r", 1, null])],
    counter: [[{ do: "add", amount: 1 }], [{ do: "read" }, 0]],
  } as const;

  it.each(SEARCHED_OBJECTS)(
    "is reported with a minimum number of operations: %s",
    async (object) => {
      const clients = object === "multi-register" ? 4 : 8;
      const right = simulated(1, { object, clients, calls: 3_000 });
      const wrong = inTurn(VIOLATIONS[object], { key: right[0]!.key, since: 1e6 });
      const { conflict, isFewest } = await checkHistory([...right, ...wrong], { object });
      expect({ calls: conflict?.length, isFewest }).toEqual({
        calls: wrong.length,
        isFewest: true,
      });
      expect(conflict).toContain(wrong.at(-1));
    },
  );

  it("is isolated in a queue history with duplicate values", async () => {
    const right = withEqualValues(simulated(1, { object: "queue", clients: 8, calls: 1_000 }), 5);
    const wrong = inTurn([[{ do: "enqueue", value: 0 }], [{ do: "dequeue" }]], {
      key: null,
      since: 1e6,
    });
    expect((await checkHistory([...right, ...wrong], { object: "queue" })).conflict).toEqual(wrong);
  });
});

describe("twenty pending operations", () => {
  const lost = (operations: readonly Operation[]): readonly Operation[] =>
    operations.map((one, at) => (at % 500 === 0 ? { ...one, answer: undefined, end: null } : one));

  it.each(SEARCHED_OBJECTS)(
    "do not prevent accepting a linearizable %s history",
    async (object) => {
      const operations = lost(simulated(1, { object, ...size }));
      expect(await checkHistory(operations, { object, memory: 16 })).toMatchObject({
        verdict: "yes",
      });
    },
  );
});

it("does not try every choice among pending writes whose values nobody reads", () => {
  const pending = inTurn(
    Array.from({ length: 80 }, (_, at) => [{ do: "write", value: 100 + at }]),
    { key: null, since: 0 },
  ).map((operation) => ({ ...operation, answer: undefined, end: null }));
  // Only a pending write explains each refusal, and nothing explains the last read.
  const refusals = [1, 2, 3, 4, 5, 6].flatMap((value) => [
    [{ do: "write", value }] as const,
    [{ do: "compare-and-set", from: value, to: 0 }, false] as const,
  ]);
  const all = [
    ...pending,
    ...inTurn([...refusals, [{ do: "read" }, 6]], { key: null, since: 200 }),
  ];
  const spec = { object: "register", guarantee: "linearizable", initial: null } as const;
  expect(orderSearch(all, spec).advance(100)).toBe(false);
});

it("frees the search state of each finished key, however many keys there are", async () => {
  const operations = Array.from({ length: 10_000 }, (_, at) =>
    inTurn([[{ do: "add", amount: 1 }]], { key: `k${at}`, since: 2 * at }),
  ).flat();
  const hard = simulated(1, { object: "counter", clients: 8, calls: 1_000 });
  const all = [...hard.map((operation) => ({ ...operation, key: "hard" })), ...operations];
  expect(await checkHistory(all, { object: "counter", memory: 1 })).toMatchObject({
    verdict: "yes",
  });
});
