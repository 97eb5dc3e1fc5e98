/** The page on split brains, against what the checker finds now. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { SPLIT_BRAIN, splitBrainPage } from "../../scripts/split-brain-page.ts";
import { explored } from "../support/explored.ts";

it("docs/SPLIT-BRAIN.md shows what the checker finds", async () => {
  const page = await splitBrainPage(explored);
  expect(readFileSync(SPLIT_BRAIN, "utf8"), "it is out of date: run `npm run docs`").toBe(page);
});
