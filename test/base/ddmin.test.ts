import { describe, expect, it } from "vitest";
import { ddmin } from "../../checks/base/ddmin.ts";

const upTo = (length: number): readonly number[] => Array.from({ length }, (_, at) => at);

describe("delta debugging", () => {
  it.each([[[]], [[0]], [[63]], [[3, 17, 40]], [upTo(64)]])(
    "keeps only the items needed for the failure: %j",
    (needed) => {
      const reproduces = (items: readonly number[]) =>
        needed.every((item) => items.includes(item)) ? items : null;
      expect(ddmin(upTo(64), reproduces)).toEqual(needed);
    },
  );

  it("returns a 1-minimal result: no single item can be removed", () => {
    // Drop each item whose predecessor is missing, except multiples of 4. The failure reproduces if
    // an odd number of items remain.
    const reproduces = (items: readonly number[]) => {
      const kept = items.filter((item) => item % 4 === 0 || items.includes(item - 1));
      return kept.length % 2 === 1 ? kept : null;
    };
    const shrunk = ddmin(upTo(31), reproduces);
    for (const [at] of shrunk.entries()) expect(reproduces(shrunk.toSpliced(at, 1))).toBeNull();
  });

  it("stops at its work limit", () => {
    let played = 0;
    const reproduces = (items: readonly number[]) => {
      played += items.length;
      return null;
    };
    expect(ddmin(upTo(2_000), reproduces)).toHaveLength(2_000);
    expect(played).toBeLessThan(400_000);
  });
});
