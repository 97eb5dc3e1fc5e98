import { expect, it } from "vitest";
import { Random } from "../../../checks/base/random.ts";
import {
  chooseVictims,
  LINK_FAULTS,
  nodeListText,
} from "../../../checks/harness/nemesis/faults.ts";

const namesOf = (count: number) => Array.from({ length: count }, (_, index) => `n${index}`);

/** For each description that some seed gives, whom each node reaches. */
const shapesOf = (name: "partition" | "one-way", count: number) => {
  const names = namesOf(count);
  const faults = Array.from({ length: 40 }, (_, seed) =>
    LINK_FAULTS[name](names, new Random(seed)),
  );
  return Object.fromEntries(
    faults.map(({ description, drops }) => [
      description,
      names.map((from) => names.flatMap((to, at) => (drops!(from, to) ? [] : [at])).join("")),
    ]),
  );
};

it("cuts the links that a partition's description names", () => {
  expect(shapesOf("partition", 5)).toEqual({
    "n0 | n1 n2 n3 n4": ["0", "1234", "1234", "1234", "1234"],
    "n0 n1 | n2 n3 n4": ["01", "01", "234", "234", "234"],
    "n1 n2 | n3 n4, bridged by n0": ["01234", "012", "012", "034", "034"],
    "ring n0 n1 n2 n3 n4": ["014", "012", "123", "234", "034"],
  });
});

it("cuts one direction only in a one-way fault", () => {
  expect(shapesOf("one-way", 3)).toEqual({
    "from n0 to n1 n2": ["0", "012", "012"],
    "from n0 n1 to n2": ["01", "01", "012"],
  });
});

it.each([2, 3, 4, 6, 7, 9])("cuts some link in every fault of %d nodes", (count) => {
  for (const name of ["partition", "one-way"] as const)
    for (const [description, reached] of Object.entries(shapesOf(name, count))) {
      const fewest = Math.min(...reached.map(({ length }) => length));
      expect(fewest).toBeLessThan(count);
      expect(fewest).toBeGreaterThan(description.startsWith("ring") ? count / 2 : 0);
    }
});

it("drops and repeats the share of messages that it names", () => {
  const drop = LINK_FAULTS.drop([], new Random(1));
  const duplicate = LINK_FAULTS.duplicate([], new Random(2));
  const shareOf = (happens: () => boolean) =>
    Array.from({ length: 5000 }).filter(happens).length / 50;
  expect(shareOf(drop.drops)).toBeCloseTo(Number.parseInt(drop.description), -0.7);
  expect(shareOf(() => duplicate.repeats() !== null)).toBeCloseTo(
    Number.parseInt(duplicate.description),
    -0.7,
  );
});

it.each([
  ["test", 5, 5, { 2: "n0 n4", 6: "n0 n2", 13: "n1 n4" }, { 5: "n0 n1 n2 n3 n4", 12: "n3" }],
  ["cluster", 4, 3, { 0: "n0", 14: "n0", 24: "n2" }, { 7: "n0 n1 n2 n3", 12: "n2", 28: "n0" }],
])("keeps the victims that the seed 7 has in %s", (command, all, founders, paused, crashed) => {
  const shufflesFirst = command === "test";
  const target = { names: namesOf(all), founders: namesOf(founders), shufflesFirst };
  for (const [victims, choices] of [
    [paused, ["one", "minority"]],
    [crashed, ["one", "minority", "all"]],
  ] as const)
    for (const [fault, expected] of Object.entries(victims)) {
      const random = new Random(7, 2 + Number(fault));
      expect(nodeListText(chooseVictims(target, random, choices))).toBe(expected);
    }
});
