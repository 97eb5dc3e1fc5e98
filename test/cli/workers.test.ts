import { availableParallelism } from "node:os";
import { expect, it } from "vitest";
import { usableCores, withThreads } from "../../checks/cli/input/workers.ts";
import { temporaryFolder, write } from "./strategos.ts";

it.each([
  { cores: 8, searches: 1, workers: 8 },
  { cores: 8, searches: 3, workers: 2 },
  { cores: 8, searches: 9, workers: 1 },
  { cores: 96, searches: 1, workers: 16 },
])("$searches searches on $cores cores get $workers threads each, after a second", (machine) => {
  const { cores, searches, workers } = machine;
  expect(withThreads({}, searches, cores)).toEqual({ workers, workersAfter: 1 });
});

it("a requested number of threads is kept, and starts at once", () => {
  expect(withThreads({ workers: 3 }, 8)).toEqual({ workers: 3 });
});

it("a container's CPU quota limits the cores", () => {
  const folder = temporaryFolder();
  const all = availableParallelism();
  expect(usableCores(write(folder, "half", "50000 100000"))).toBe(1);
  expect(usableCores(write(folder, "none", "max 100000"))).toBe(all);
  expect(usableCores(`${folder}/missing`)).toBe(all);
});
