import { expect, it } from "vitest";
import { raftBugTexts } from "../../../tools/bench/consensus.ts";

const found = (searchSeconds: number) => ({
  isFound: true,
  runs: 100 * searchSeconds,
  searchSeconds,
  shrinking: { seconds: 50, before: 30, after: 4 },
  programSeconds: 0,
});
const missed = { ...found(1), isFound: false, shrinking: null };

it("compares the median search with the aim, and leaves the shrinking out", () => {
  const [, , row, aim] = raftBugTexts(new Map([["bug", [found(2), missed, found(12)]]]));
  expect(row).toMatch(/bug +2 of 3 +1,200 +12\.0 +50\.0 +30 +4$/);
  expect(aim).toMatch(/12\.00, met$/);
});

it("does not meet the aim if most seeds miss a bug", () => {
  const [, , row, aim] = raftBugTexts(new Map([["bug", [missed, found(2), missed]]]));
  expect(row).toMatch(/bug +1 of 3 +missed +missed +50\.0 +30 +4$/);
  expect(aim).toMatch(/NOT met$/);
});
