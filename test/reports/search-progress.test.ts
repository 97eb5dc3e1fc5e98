import { setTimeout } from "node:timers/promises";
import { expect, test } from "vitest";
import { withSearchProgress } from "../../checks/reports/world/search-progress.ts";

test("progress shows before the first run, never drops, and ends with the search", async () => {
  const shown: string[] = [];
  const show = (text: string) => shown.push(text);
  await withSearchProgress(1, show, async (countRuns) => {
    await expect.poll(() => shown[0], { timeout: 60_000 }).toMatch(/^starting, [\d.]+ s$/);
    countRuns(7);
    countRuns(5);
    await expect.poll(() => shown.at(-1), { timeout: 60_000 }).toMatch(/^7 runs, /);
  });

  shown.length = 0;
  await setTimeout(10);
  expect(shown).toEqual([]);
});
