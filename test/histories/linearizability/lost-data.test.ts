import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { checkHistory } from "../../../checks/histories/linearizability/check-history.ts";
import { refuteWithoutSearch } from "../../../checks/histories/linearizability/dispatch.ts";
import type { Operation } from "../../../checks/histories/linearizability/history.ts";
import { byKey } from "../../../checks/histories/linearizability/values.ts";
import { runs, SEED } from "../../support/tiers.ts";
import { holdsByBruteForce, normalOf, specOf, subsetsOf } from "./orders.ts";
import { historyOf } from "./random.ts";
import { inTurn, simulated } from "./simulated.ts";

const pending = (one: Operation): Operation => ({ ...one, answer: undefined, end: null });

describe("the sweep for lost data", () => {
  it.each(["register", "store", "multi-register"] as const)(
    "reports only calls that no others of a %s can make linearizable",
    async (object) => {
      const spec = specOf(object, "linearizable");
      let overwritten = 0;
      await fc.assert(
        fc.property(historyOf(object, { most: 7, clients: 3 }), fc.nat(2), (given, shift) => {
          // A coarse clock makes events simultaneous.
          const coarse = given.map((operation) => ({
            ...operation,
            start: operation.start >> (shift >> 1),
            end: operation.end === null ? null : operation.end >> (shift >> 1),
          }));
          const { all, originalsOf } = normalOf(coarse, spec);
          const conflict = refuteWithoutSearch(byKey(all), spec)?.conflict;
          if (conflict === undefined) return true;
          if (conflict.length > 1) overwritten++;
          return !subsetsOf(all.filter((operation) => !conflict.includes(operation))).some((more) =>
            holdsByBruteForce(originalsOf([...conflict, ...more]), spec),
          );
        }),
        {
          numRuns: runs({ usual: 600, nightly: 100_000 }),
          seed: SEED,
        },
      );
      expect(overwritten).toBeGreaterThan(5);
    },
  );

  const crashes = simulated(1, { object: "register", clients: 10, calls: 1_000 }).map((one, at) =>
    at % 10 === 0 ? pending(one) : one,
  );
  const write = (value: number) => [{ do: "write", value }] as const;
  const read = (value: number | null) => [{ do: "read" }, value] as const;
  const swap = (from: number, to: number, isDone: boolean) =>
    [{ do: "compare-and-set", from, to }, isDone] as const;
  const after = (...calls: Parameters<typeof inTurn>[0]) =>
    inTurn(calls, { key: null, since: 1e6 });
  const [unanswered, ...rest] = after(write(8), read(8), write(9), read(8));

  it.each([
    ["the initial value", after(write(9), read(null)), 2],
    ["a value written twice", after(write(8), write(8), write(9), read(8)), 3],
    ["a value that a compare-and-set replaced", after(write(8), swap(8, 9, true), read(8)), 3],
    ["an old value by a compare-and-set", after(write(8), write(9), swap(8, 7, true)), 3],
    ["a deleted value", after(write(8), [{ do: "delete" }], read(8)), 3],
    ["a pending write that was seen, then overwritten", [pending(unanswered!), ...rest], 4],
  ])("finds a read of %s among a hundred pending calls", async (_, wrong, size) => {
    const all = [...crashes, ...wrong];
    const refuted = refuteWithoutSearch([normalOf(all, SPEC).all], SPEC);
    expect(refuted?.conflict?.at(-1)?.start).toBe(wrong.at(-1)!.start);
    const { verdict, conflict } = await checkHistory(all, SPEC);
    expect({ verdict, size: conflict?.length }).toEqual({ verdict: "no", size });
  });

  it("names the write, not a read of the old value that was invoked at the same time", () => {
    const spans = [
      [0, 2],
      [0, 1],
      [1, 2],
      [3, 3],
    ] as const;
    const all = after(read(null), write(1), read(null), read(null)).map((one, at) => ({
      ...one,
      start: spans[at]![0],
      end: spans[at]![1],
    }));
    expect(refuteWithoutSearch([all], SPEC)?.conflict).toEqual([all[1], all[3]]);
  });

  it("lets a pending write restore a value", () => {
    const [late, ...others] = after(write(8), write(8), read(8), write(9), read(8));
    expect(refuteWithoutSearch([[pending(late!), ...others]], SPEC)).toBeNull();
  });
});

const SPEC = { object: "register", guarantee: "linearizable", initial: null } as const;
