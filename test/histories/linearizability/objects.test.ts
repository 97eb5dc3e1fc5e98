import { describe, expect, it } from "vitest";
import { UsageError } from "../../../checks/base/errors.ts";
import { checkHistory } from "../../../checks/histories/linearizability/check-history.ts";
import type {
  CheckHistoryOptions,
  OwnObject,
} from "../../../checks/histories/linearizability/history.ts";
import { withFootprints } from "../../../checks/histories/linearizability/multi-register.ts";
import { byKey } from "../../../checks/histories/linearizability/values.ts";
import type { Json } from "../../../checks/results/trace.ts";
import { queue } from "../../../models/language/objects.ts";
import { inTurn } from "./simulated.ts";

type Calls = Parameters<typeof inTurn>[0];

const historyOf = (calls: Calls) => inTurn(calls, { key: "k", since: 0 });
const check = (options: CheckHistoryOptions, ...calls: Calls) =>
  checkHistory(historyOf(calls), options);

describe("a store", () => {
  const get = (answer: Json) => [{ do: "get" }, answer] as const;
  const increment = (answer: number) => [{ do: "increment", amount: 2 }, answer] as const;
  const remove = [{ do: "delete" }] as const;

  it("has no value after a delete, whatever its initial value", async () => {
    const options = { object: "store", initial: 5 } as const;
    expect(await check(options, remove, get(null))).toMatchObject({ verdict: "yes" });
    expect(await check(options, remove, get(5))).toMatchObject({
      conflict: [{ call: { do: "delete" } }, { answer: 5 }],
    });
  });

  it("increments a missing value from 0, which reads may return instead of null", async () => {
    for (const initial of [null, 0])
      expect(
        await check({ object: "store" }, get(initial), increment(2), remove, increment(2)),
      ).toMatchObject({ verdict: "yes", initial });
  });

  it("rejects two increments that return the same value", async () => {
    const { conflict } = await check({ object: "store" }, increment(2), increment(2));
    expect(conflict).toHaveLength(2);
  });
});

describe("a multi-register", () => {
  const txn = (...value: Json[]) => [{ do: "txn", value }, value] as const;
  const options = { object: "multi-register" } as const;

  it("is split into the groups of registers that transactions link", () => {
    const links = [[1, 2], [3, 4], [5], [2, 3], [6, 5], [7]];
    const all = historyOf(links.map((keys) => txn(...keys.map((key) => ["w", key, 1]))));
    const groups = byKey(withFootprints(all)).map((part) => part.map(({ client }) => client));
    expect(groups).toEqual([["c0", "c1", "c3"], ["c2", "c4"], ["c5"]]);
  });

  it("starts with 0, unless a read returns null", async () => {
    expect(await check(options, txn(["r", "x", 0]))).toMatchObject({ verdict: "yes", initial: 0 });
    expect(await check(options, txn(["r", "x", 0], ["r", "y", null]))).toMatchObject({
      verdict: "no",
      initial: null,
    });
  });

  it.each([
    [txn(["append", "x", 1]), 'line 1: txn on a multi-register: expected steps like ["r"'],
    [[{ do: "txn", value: [["w", "x", 1]] }, [["w", "x", 2]]], "line 1: txn returned other steps"],
    [[{ do: "txn", value: [["r", "x", null]] }, []], "line 1: txn returned other steps"],
  ] as const)("refuses the transaction %j", async (call, message) => {
    await expect(check(options, call)).rejects.toThrow(message);
  });
});

describe("an object of the user's own", () => {
  it("may be one of the model language, and compares responses by value", async () => {
    const calls = (answer: Json): Calls => [
      [{ do: "enqueue", value: { a: 1, b: 2 } }],
      [{ do: "dequeue" }, answer],
    ];
    const options = { object: queue<Json>() };
    expect(await check(options, ...calls({ b: 2, a: 1 }))).toMatchObject({ verdict: "yes" });
    expect(await check(options, ...calls({ a: 1 }))).toMatchObject({
      conflict: [{ call: { do: "dequeue" }, answer: { a: 1 } }],
    });
  });

  it("has no session guarantees", async () => {
    const options = { object: queue(), guarantee: "monotonic-reads" } as const;
    expect(await check(options, [{ do: "read" }])).toMatchObject({
      verdict: "unknown",
      reason: "this guarantee is for a register or a store",
    });
  });

  const returning = (effect: unknown): object => ({ initial: 0, apply: () => effect });
  const circular: unknown[] = [];
  circular.push(circular);
  const APPLY = "line 1: the object's apply, for pop,";

  it.each<[object: unknown, message: string]>([
    [undefined, "object: expected a name, or { initial, apply } with a function as apply"],
    [{ initial: 0 }, "object: expected a name, or { initial, apply } with a function as apply"],
    [{ apply: () => null }, "the object's initial state is not JSON: it contains undefined"],
    [{ initial: 0, apply: () => BigInt("x") }, `${APPLY} threw: Cannot convert x to a BigInt`],
    [returning(undefined), `${APPLY} must return { state, answer }, or null if`],
    [returning(Promise.resolve(null)), `${APPLY} must return { state, answer }, or null if`],
    [returning({ state: [new Set()], answer: 1 }), "state that is not JSON: it contains a Set"],
    [returning({ state: 1, answer: NaN }), "answer that is not JSON: it contains NaN"],
    [returning({ state: circular, answer: 1 }), "state that is circular"],
    [{ ...returning({ state: 1, answer: null }), isRead: () => true }, "despite isRead"],
  ])("is refused with one message if it is malformed (%#)", async (object, message) => {
    const result = check({ object: object as OwnObject }, [{ do: "pop" }]);
    await expect(result).rejects.toThrow(UsageError);
    await expect(result).rejects.toThrow(message);
  });
});
