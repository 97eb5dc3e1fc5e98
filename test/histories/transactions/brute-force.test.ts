/** Compares cycle detection with brute force on random transaction histories. */
import fc from "fast-check";
import { describe, expect, it } from "vitest";
import { transactions } from "../../../checks/index.ts";
import { sized } from "../../support/tiers.ts";
import { isSerializable, isSnapshotIsolated, type Tried } from "./brute-force.ts";

const LISTS = ["x", "y", "z"];

/** A random transaction skeleton, before its appended and read values are assigned. */
const drawn = fc.record({
  outcome: fc.oneof(
    { weight: 8, arbitrary: fc.constant("ok" as const) },
    { weight: 1, arbitrary: fc.constant("fail" as const) },
    { weight: 1, arbitrary: fc.constant("info" as const) },
  ),
  steps: fc.array(
    fc.record({ list: fc.constantFrom(...LISTS), isAppend: fc.boolean(), seen: fc.nat(3) }),
    { minLength: 1, maxLength: 3 },
  ),
});

/** Random histories whose reads are prefixes of one order, so many satisfy some isolation level. */
const histories = fc
  .tuple(fc.array(drawn, { minLength: 2, maxLength: 4 }), fc.infiniteStream(fc.nat(100)))
  .map(([all, ranks]): readonly Tried[] => {
    let count = 0;
    const appended = new Map(LISTS.map((list): [string, number[]] => [list, []]));
    const numbered = all.map(({ outcome, steps }) => ({
      outcome,
      steps: steps.map(({ list, isAppend, seen }) => {
        if (isAppend) appended.get(list)!.push(++count);
        return { list, appended: isAppend ? count : null, seen };
      }),
    }));
    const orders = new Map(
      [...appended].map(([list, elements]) => {
        const ranked = elements.map((element) => ({ element, rank: ranks.next().value ?? 0 }));
        return [list, ranked.toSorted((a, b) => a.rank - b.rank).map(({ element }) => element)];
      }),
    );
    return numbered.map(({ outcome, steps }) => ({
      outcome,
      steps: steps.map(({ seen, ...step }) => ({
        ...step,
        read: orders.get(step.list)!.slice(0, seen),
      })),
    }));
  });

/** Random histories with a final transaction that reads all committed appends. */
const readHistories = histories.map((history): readonly Tried[] => {
  const readIn = (list: string): readonly number[] => {
    const steps = history.flatMap(({ outcome, steps }) => (outcome === "ok" ? steps : []));
    const appended = steps.filter((step) => step.list === list && step.appended !== null);
    const reads = steps.filter((step) => step.list === list && step.appended === null);
    const longest = reads.toSorted((a, b) => b.read.length - a.read.length)[0]?.read ?? [];
    return [...new Set([...longest, ...appended.map((step) => step.appended!)])];
  };
  const steps = LISTS.map((list) => ({ list, appended: null, read: readIn(list) }));
  return [...history, { outcome: "ok", steps }];
});

const excludedBy = (history: readonly Tried[]): readonly string[] =>
  transactions(
    history.map(({ outcome, steps }) => ({
      type: outcome,
      value: steps.map(({ list, appended, read }) =>
        appended === null ? ["r", list, read] : ["append", list, appended],
      ),
    })),
  ).excluded;

/** Compares the checker with brute force on random histories; both verdicts must occur. */
const compare = (
  all: fc.Arbitrary<readonly Tried[]>,
  agrees: (history: readonly Tried[], isPossible: boolean) => boolean,
  isPossibleIn: (history: readonly Tried[]) => boolean,
): void => {
  const verdicts = new Set<boolean>();
  fc.assert(
    fc.property(all, (history) => {
      const isPossible = isPossibleIn(history);
      verdicts.add(isPossible);
      return agrees(history, isPossible);
    }),
    { numRuns: sized(1000, 50_000) },
  );
  expect(verdicts.size).toBe(2);
};

describe("a history", () => {
  const excludes = (history: readonly Tried[], level: string): boolean =>
    excludedBy(history).includes(level);

  it("is reported as not serializable if and only if brute force finds no order", () => {
    const agrees = (history: readonly Tried[], isPossible: boolean): boolean =>
      excludes(history, "serializable") !== isPossible;
    compare(histories, agrees, (history) => isSerializable(history));
  });

  it("is reported as violating snapshot isolation only if brute force finds no order", () => {
    const agrees = (history: readonly Tried[], isPossible: boolean): boolean =>
      !(excludes(history, "snapshot-isolation") && isPossible);
    compare(histories, agrees, (history) => isSnapshotIsolated(history));
  });

  it("gets the brute-force verdict on snapshot isolation if all appends were read", () => {
    const agrees = (history: readonly Tried[], isPossible: boolean): boolean =>
      excludes(history, "snapshot-isolation") !== isPossible;
    compare(readHistories, agrees, (history) => isSnapshotIsolated(history));
  });
});
