import { describe, expect, it } from "vitest";
import { minimal } from "../../checks/base/ddmin.ts";

const upTo = (length: number): readonly number[] => Array.from({ length }, (_, at) => at);

describe("delta debugging", () => {
  it.each([[[]], [[0]], [[63]], [[3, 17, 40]], [upTo(64)]])(
    "keeps only the items needed for the failure: %j",
    (needed) => {
      const shows = (items: readonly number[]) =>
        needed.every((one) => items.includes(one)) ? items : null;
      expect(minimal(upTo(64), shows)).toEqual(needed);
    },
  );

  it("returns a 1-minimal result: no single item can be removed", () => {
    // The failure needs an odd number of items; removing an item also drops its dependent.
    const shows = (items: readonly number[]) => {
      const kept = items.filter((item) => item % 4 === 0 || items.includes(item - 1));
      return kept.length % 2 === 1 ? kept : null;
    };
    const least = minimal(upTo(31), shows);
    for (const [at] of least.entries()) expect(shows(least.toSpliced(at, 1))).toBeNull();
  });

  it("stops at its work limit", () => {
    let played = 0;
    const shows = (items: readonly number[]) => {
      played += items.length;
      return null;
    };
    expect(minimal(upTo(2_000), shows)).toHaveLength(2_000);
    expect(played).toBeLessThan(400_000);
  });
});
