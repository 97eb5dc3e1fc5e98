import { expect, it } from "vitest";
import { rearrange } from "../../checks/base/combinatorics.ts";

it("visits each arrangement of each range once", () => {
  const [kinds, starts] = [
    [0, 0, 1, 2, 5, 3, 3, 4],
    [0, 0, 0, 0, 4, 5, 5, 5],
  ];
  const order = [...kinds.keys()];
  const seen: string[] = [];
  do seen.push(order.map((item) => kinds[item]).join(""));
  while (rearrange(order, kinds, starts));
  expect([seen.length, new Set(seen).size]).toEqual([12 * 3, 12 * 3]);
  expect(seen.filter((text) => !/^[012]{4}5[34]{3}$/.test(text))).toEqual([]);
});
