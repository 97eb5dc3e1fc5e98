import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { checkHistory } from "../../../checks/histories/linearizability/check-history.ts";
import { orderSearch } from "../../../checks/histories/linearizability/dispatch.ts";
import { isQueueLinearizable } from "../../../checks/histories/linearizability/fast-paths/queue.ts";
import { isRegisterLinearizable } from "../../../checks/histories/linearizability/fast-paths/register.ts";
import type { Call, Operation } from "../../../checks/histories/linearizability/history.ts";
import { ORDER_GUARANTEES } from "../../../checks/results/constants.ts";
import type { Json } from "../../../checks/results/trace.ts";
import { runs } from "../../support/tiers.ts";
import { holdsByBruteForce, isLinearizable, specOf, STEPS, verdictOf } from "./orders.ts";
import { historyOf, inStore, onlyReadsAndWrites } from "./random.ts";
import { holdsByDefinition } from "./sessions.ts";
import { simulated, withEqualValues } from "./simulated.ts";

describe("a register history with distinct written values", () => {
  it("gets the same verdict from the zone test as from brute force", async () => {
    const verdicts = { true: 0, false: 0 };
    await fc.assert(
      fc.property(historyOf("register", { most: 8, clients: 4, isDistinct: true }), (all) => {
        const operations = onlyReadsAndWrites(all);
        const isOrdered = isRegisterLinearizable(operations, 0);
        verdicts[`${isOrdered!}`]++;
        expect(isOrdered).toBe(isLinearizable(operations, 0, STEPS.register));
      }),
      { numRuns: runs({ usual: 4_000, nightly: 100_000 }) },
    );
    expect(Math.min(verdicts.true, verdicts.false)).toBeGreaterThan(200);
  });
});

describe("a queue history with distinct enqueued values", () => {
  it("gets the same verdict from the fast path as from brute force", async () => {
    const verdicts = { true: 0, false: 0 };
    await fc.assert(
      fc.property(historyOf("queue", { most: 8, clients: 4, isDistinct: true }), (all) => {
        const isOrdered = isQueueLinearizable(all);
        verdicts[`${isOrdered!}`]++;
        expect(isOrdered).toBe(isLinearizable(all, [], STEPS.queue));
      }),
      { numRuns: runs({ usual: 4_000, nightly: 100_000 }) },
    );
    expect(Math.min(verdicts.true, verdicts.false)).toBeGreaterThan(200);
  });
});

describe("a linearizable queue history with two responses swapped", () => {
  const spec = specOf("queue", "linearizable");
  const swapped = (seed: number, calls: number): readonly Operation[] => {
    const all = simulated(seed, { object: "queue", clients: 4, calls });
    const taken = all.filter(({ call }) => call.do === "dequeue");
    const pair = [taken[seed % taken.length], taken[(seed + 2) % taken.length]];
    return all.map((operation) =>
      pair.includes(operation)
        ? { ...operation, answer: pair[1 - pair.indexOf(operation)]!.answer }
        : operation,
    );
  };
  const seeds = Array.from(
    { length: runs({ usual: 600, nightly: 30_000 }) },
    (_, seed) => 7_919 * seed,
  );

  it("gets the same verdict from the fast path as from the search, with pending operations", () => {
    const verdicts = seeds.map((seed) => {
      const all = swapped(seed, 16).map((one, at) =>
        (at + seed) % 7 === 0 ? { ...one, answer: undefined, end: null } : one,
      );
      const isOrdered = isQueueLinearizable(all);
      expect(isOrdered, `seed ${seed}`).toBe(orderSearch(all, spec).advance(1e8));
      return isOrdered;
    });
    expect(new Set(verdicts)).toEqual(new Set([true, false]));
  });

  it("gets the same verdict from the search as from brute force, with duplicate values", () => {
    const verdicts = seeds.map((seed) => {
      const all = withEqualValues(swapped(seed, 11), 3);
      const isOrdered = orderSearch(all, spec).advance(1e8);
      expect(isOrdered, `seed ${seed}`).toBe(holdsByBruteForce(all, spec));
      return isOrdered;
    });
    expect(new Set(verdicts)).toEqual(new Set([true, false]));
  });
});

/** Builds a completed operation. Operations with different `line` values do not overlap. */
const completed = (client: string, call: Call, answer: Json, line: number): Operation => ({
  client,
  key: null,
  call,
  answer,
  start: 2 * line,
  end: 2 * line + 1,
  line,
});

describe("a session guarantee", () => {
  it.each(ORDER_GUARANTEES.slice(2))(
    "is checked according to its definition: %s",
    async (guarantee) => {
      const verdicts = { yes: 0, no: 0, unknown: 0, vacuous: 0 };
      await fc.assert(
        fc.property(
          historyOf("register", { most: 8, clients: 3, isDistinct: true }),
          async (all) => {
            const operations = inStore(onlyReadsAndWrites(all));
            const { verdict } = await checkHistory(operations, {
              object: "store",
              guarantee,
              initial: 0,
            });
            verdicts[verdict]++;
            expect(verdict).toBe(verdictOf(operations, holdsByDefinition(operations, guarantee)));
          },
        ),
        { numRuns: runs({ usual: 3_000, nightly: 50_000 }) },
      );
      expect(Math.min(verdicts.yes, verdicts.no)).toBeGreaterThan(100);
    },
  );

  it.each(ORDER_GUARANTEES.slice(2))(
    "treats a client's writes to a key as ordered: %s",
    async (guarantee) => {
      const operations = [
        completed("a", { do: "write", value: 1 }, null, 1),
        completed("a", { do: "write", value: 2 }, null, 2),
        // Read-your-writes constrains only the writer; other clients may read older versions.
        completed(guarantee === "read-your-writes" ? "a" : "b", { do: "read" }, 2, 3),
        completed(guarantee === "read-your-writes" ? "a" : "b", { do: "read" }, 1, 4),
      ];
      const { verdict } = await checkHistory(operations, { object: "register", guarantee });
      expect(verdict).toBe("no");
    },
  );

  it("is checked quickly for a client with many writes", async () => {
    const operations = Array.from({ length: 40_000 }, (_, index): Operation => {
      const value = index >> 1;
      return index % 2 === 0
        ? completed("a", { do: "write", value }, null, index)
        : completed("a", { do: "read" }, value, index);
    });
    const options = { object: "register", guarantee: "read-your-writes" } as const;
    expect(await checkHistory(operations, options)).toMatchObject({ verdict: "yes" });
  });

  it("is reported as unknown after a timeout", async () => {
    // Monotonic writes orders each write after the client's earlier writes to all other keys, which
    // gives millions of edges.
    const operations = Array.from({ length: 10_000 }, (_, value) => ({
      ...completed("a", { do: "put", value }, null, value),
      key: `k${value}`,
    }));
    const options = { object: "store", guarantee: "monotonic-writes", seconds: 0.1 } as const;
    expect(await checkHistory(operations, options)).toMatchObject({
      verdict: "unknown",
      reason: "0.1 seconds were not enough",
    });
  });

  const write = { key: null, answer: null, call: { do: "write", value: 1 } };

  it("is reported as unknown if reads cannot be matched to writes", async () => {
    const twice = [
      { ...write, client: "a", start: 0, end: 1, line: 1 },
      { ...write, client: "b", start: 2, end: 3, line: 2 },
    ];
    const options = { object: "register", guarantee: "monotonic-reads" } as const;
    expect(await checkHistory(twice, options)).toEqual({
      verdict: "unknown",
      conflict: null,
      initial: null,
      reason: expect.stringMatching(/^line 2: .*reads cannot be matched to writes$/),
    });
  });
});
