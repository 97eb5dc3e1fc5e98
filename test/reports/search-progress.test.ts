import { setTimeout } from "node:timers/promises";
import { expect, test } from "vitest";
import { withSearchProgress } from "../../checks/reports/world/search-progress.ts";

test("progress shows before the first run, never drops, and ends with the search", async () => {
  const shown: string[] = [];
  const show = (text: string) => shown.push(text);
  const announced: number[] = [];
  const announce = ({ attempts }: { attempts: number }) => announced.push(attempts);
  await withSearchProgress({ interval: 1, show, announce }, async ({ onRuns, onViolation }) => {
    await expect.poll(() => shown[0], { timeout: 60_000 }).toMatch(/^starting, [\d.]+ s$/);
    onRuns(7, 0);
    onRuns(5, 0);
    await expect.poll(() => shown.at(-1), { timeout: 60_000 }).toMatch(/^7 runs, /);

    const violation = { property: "p", reason: null, token: "1" };
    onViolation({ ...violation, attempts: 0, deviations: 9 });
    onViolation({ ...violation, attempts: 2, deviations: 4 });
    await expect
      .poll(() => shown.at(-1), { timeout: 60_000 })
      .toMatch(/^shrinking, 4 deviations left after 2 attempts, /);
  });
  expect(announced).toEqual([0]);

  shown.length = 0;
  await setTimeout(10);
  expect(shown).toEqual([]);
});
