import { expect, it } from "vitest";
import { withThreads } from "../../checks/jobs/cores.ts";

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
