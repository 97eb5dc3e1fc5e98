import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { Subsets } from "../../../checks/histories/linearizability/conflicts/subsets.ts";
import type { Operation, HistorySpec } from "../../../checks/histories/linearizability/history.ts";
import { checkHistory } from "../../../checks/histories/linearizability/check-history.ts";
import { ORDER_GUARANTEES } from "../../../checks/results/constants.ts";
import { runs, SEED } from "../../support/tiers.ts";
import { holdsByBruteForce, KINDS, normalOf, ORDERS, specOf, subsetsOf } from "./orders.ts";
import { historyOf, inStore, onlyReadsAndWrites } from "./random.ts";

type Operations = readonly Operation[];

/**
 * Finds by brute force the subsets of a history that prove it inconsistent: each includes the
 * writes that its reads saw, and has no consistent superset.
 */
const conflictsOf = (given: Operations, spec: HistorySpec): readonly Operations[] => {
  const { all, originalsOf } = normalOf(given, spec);
  const kept = subsetsOf(all).filter((some) => holdsByBruteForce(originalsOf(some), spec));
  const subsets = new Subsets(all, spec);
  return subsetsOf(all)
    .filter(
      (some) =>
        some
          .flatMap((operation) => subsets.sourcesOf(operation))
          .every((group) => group.some((source) => some.includes(source))) &&
        !kept.some((larger) => some.every((operation) => larger.includes(operation))),
    )
    .map(originalsOf);
};

const expectFewest = async (histories: fc.Arbitrary<Operations>, spec: HistorySpec) => {
  let [found, ofSeveral] = [0, 0];
  await fc.assert(
    fc.property(histories, async (all) => {
      const { conflict, isFewest } = await checkHistory(all, spec);
      if (conflict === null) return;
      found++;
      if (conflict.length > 1) ofSeveral++;
      const conflicts = conflictsOf(all, spec);
      expect(conflicts).toContainEqual(conflict);
      const fewest = Math.min(...conflicts.map(({ length }) => length));
      // An increment that is a conflict alone is shown with another that returned the same sum.
      const isWithRival =
        fewest === 1 &&
        conflict.length === 2 &&
        conflict.every(({ call, answer }) => call.do !== "read" && answer === conflict[0]!.answer);
      expect({ size: isWithRival ? 1 : conflict.length, isFewest }).toEqual({
        size: fewest,
        isFewest: true,
      });
    }),
    {
      numRuns: runs({ usual: 400, nightly: 20_000 }),
      seed: SEED,
    },
  );
  expect(found).toBeGreaterThan(30);
  expect(ofSeveral).toBeGreaterThan(0);
};

describe("the reported conflict has minimum size across all keys", () => {
  describe.each(ORDERS)("%s", (guarantee) => {
    it.each(KINDS)("%s", (object) =>
      expectFewest(historyOf(object, { most: 6, clients: 3 }), specOf(object, guarantee)),
    );
  });

  it.each(ORDER_GUARANTEES.slice(2))("%s", (guarantee) => {
    const histories = historyOf("register", { most: 7, clients: 2, isDistinct: true });
    const spec = { object: "store", guarantee, initial: 0 } as const;
    return expectFewest(histories.map(onlyReadsAndWrites).map(inStore), spec);
  });
});
