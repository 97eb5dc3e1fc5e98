/** Tests that the protocol comparison page is up to date. */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { agreements, leftOut } from "../../models/compare.ts";
import { groups } from "../../models/index.ts";
import { COMPARISON, comparisonPage } from "../../scripts/comparison-page.ts";

it("docs/COMPARISON.md matches the checker's results", async () => {
  const page = await comparisonPage();
  expect(readFileSync(COMPARISON, "utf8"), "it is out of date: run `npm run docs`").toBe(page);
});

it("compared and excluded models exist, and none is listed twice", () => {
  const named = [...agreements.map(({ model }) => model), ...leftOut.flatMap(({ names }) => names)];
  expect(new Set(named).size).toBe(named.length);
  const known = groups.flatMap(({ purpose, models }) => [
    purpose,
    ...models.map(({ name }) => name),
  ]);
  expect(known).toEqual(expect.arrayContaining(named));
});
