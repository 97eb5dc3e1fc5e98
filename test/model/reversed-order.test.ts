import { expect, it } from "vitest";
import { reversalsOf } from "../../checks/model/reversed-order.ts";

it("reverses all sets of an input, and then each alone", () => {
  const input = { own: new Set([1, 2]), others: new Map([["peer", new Set([1, 2])]]) };
  const orders = reversalsOf(input)
    .map((reverse) => reverse(input))
    .map(({ own, others }) => `${[...own].join("")} ${[...others.get("peer")!].join("")}`);

  expect(orders).toEqual(["21 21", "21 12", "12 21"]);
});

it("has no reversal of an input whose sets have one member", () => {
  expect(reversalsOf([{ own: new Set([1]), log: [1, 2] }])).toEqual([]);
});
