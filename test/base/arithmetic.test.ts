import { describe, expect, it } from "vitest";
import { parseComparisons, parseQuantity, valueOfQuantity } from "../../checks/base/arithmetic.ts";
import { range } from "../../checks/base/collections.ts";
import { termText } from "../../checks/base/linear.ts";
import { and, isTrue, not, reaches } from "../../checks/proofs/solver/formula.ts";

const names = new Map(Object.entries({ n: "n", t: "t", nodes: "n" }));
const sizes = range(12).flatMap((n) => range(5).map((t) => ({ n, t })));
const valuesOf = (size: Record<string, number>) => (name: string) => size[name]!;

describe("a threshold", () => {
  it.each<[string, (n: number, t: number) => number]>([
    ["2t + 1", (_, t) => 2 * t + 1],
    ["(nodes + T) / 2", (n, t) => Math.ceil((n + t) / 2)],
    ["> (n + t) / 2", (n, t) => Math.floor((n + t) / 2) + 1],
    ["> n / 2 + t", (n, t) => Math.floor(n / 2) + t + 1],
    ["≥ 2n/3 − 1.5 × t", (n, t) => Math.ceil((4 * n - 9 * t) / 6) + 0],
    ["-(t - n)", (n, t) => n - t],
    ["> min(n / 3, max(t, 2))", (n, t) => Math.floor(Math.min(n / 3, Math.max(t, 2))) + 1],
  ])("%s has one value in a model and in a formula", (text, expected) => {
    const quantity = parseQuantity(text, names);
    for (const size of sizes) {
      const value = expected(size.n, size.t);
      expect(valueOfQuantity(quantity, valuesOf(size))).toBe(value);
      const isReached = (count: number) => isTrue(reaches(count, quantity), valuesOf(size));
      expect([isReached(value - 1), isReached(value)]).toEqual([false, true]);
    }
  });

  it.each([
    ["n * t", "a product of variables is not linear"],
    ["n / t", "divide by a positive number only"],
    ["n / 0", "divide by a positive number only"],
    ["1 + min(n, t)", "min(...) must be a whole threshold"],
    ["m + 1", 'unknown name "m"'],
    ["(n + 1", 'expected ")", actual the end'],
    ["", "expected a number or a name, actual the end"],
    ["n; 1", 'expected the end, actual ";"'],
    ["9999999 t", "a number is too large"],
    ["(".repeat(1000), "the expression is too long"],
  ])("%.20s is refused", (text, message) => {
    expect(() => parseQuantity(text, names)).toThrow(message);
  });
});

describe("a condition", () => {
  it.each<[string, (n: number, t: number) => boolean]>([
    ["n > 3t", (n, t) => n > 3 * t],
    ["n >= 3.5t and t == 2", (n, t) => n >= 7 && t === 2],
    ["1 <= t < n / 3, n ≤ 10", (n, t) => t >= 1 && 3 * t < n && n <= 10],
  ])("%s and its negation split the sizes", (text, expected) => {
    const formula = and(parseComparisons(text, names));
    for (const size of sizes) {
      const truths = [formula, not(formula)].map((variant) => isTrue(variant, valuesOf(size)));
      expect(truths).toEqual([expected(size.n, size.t), !expected(size.n, size.t)]);
    }
  });

  it("needs a comparison", () => {
    expect(() => parseComparisons("3t", names)).toThrow("expected a comparison, as in n > 3t");
  });
});

it("a term is printed with its positive parts first", () => {
  expect([{ t: -2, n: 1, "": -1 }, { prepare: 2 }, {}].map(termText)).toEqual([
    "n - 2t - 1",
    "2 × prepare",
    "0",
  ]);
});
