import { expect, it } from "vitest";
import { range } from "../../checks/base/collections.ts";
import { hunksOf, patched, patchOf } from "../../checks/reports/explore/patch.ts";

/** All texts of up to three lines, each of which may repeat another or be its end. */
const TEXTS = range(3)
  .reduce(
    (texts) => [
      ...new Set([
        ...texts,
        ...texts.flatMap((text) => ["", "a", "ba", "$&"].map((line) => `${text}\n${line}`)),
      ]),
    ],
    ["a"],
  )
  .map((text) => text.slice(2));

it("turns any text into any other", () => {
  for (const before of TEXTS)
    for (const after of TEXTS) expect(patched(before, patchOf(before, after))).toBe(after);
});

it("keeps distant changes apart", () => {
  expect(hunksOf("a\nb\nc\nd\ne", "a\nc\nd\nE")).toEqual([
    { oldStart: 1, removed: ["b"], newStart: 1, added: [] },
    { oldStart: 4, removed: ["e"], newStart: 3, added: ["E"] },
  ]);
});

it("fits a text that has changed elsewhere, but not one in which its place is in doubt", () => {
  const patch = patchOf("a\nguard\nb", "a\nb");
  expect(patched("new\nA\nguard\nB", patch)).toBe("new\nA\nB");
  expect(patched("a\nreworded\nb", patch)).toBeNull();
  expect(patched("guard\na\nguard\nb", patch)).toBeNull();
});
