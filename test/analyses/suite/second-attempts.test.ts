import { expect, it } from "vitest";
import { checkSubjects } from "../../../checks/analyses/suite/check-all.ts";
import { runSequentially } from "../../../checks/analyses/suite/runner.ts";
import { withSecondAttempts } from "../../../checks/analyses/suite/second-attempts.ts";
import { conclusionOfAll } from "../../../checks/results/conclusion.ts";
import twoPhaseCommit from "../../../models/commit/two-phase-commit.ts";

const NO_TIME = 1e-9;
const pinned = twoPhaseCommit.scenarios["participants-crash"]!;
const { expect: _, ...unpinned } = pinned;
const model = { ...twoPhaseCommit, scenarios: { unpinned, pinned }, bugs: {} };

const runWith = (fastest: number) =>
  checkSubjects(
    [{ model, module: null }],
    {},
    {},
    withSecondAttempts(runSequentially, { search: NO_TIME, fastest }),
  );

it("repeats a slow check with fastest, unless its counts are pinned", async () => {
  const { results } = await runWith(600);
  expect(
    results.map(({ scenario, stopped, fastest }) => [scenario, stopped, fastest !== undefined]),
  ).toEqual([
    ["unpinned", null, true],
    ["pinned", null, false],
  ]);
});

it("leaves a run incomplete if the second attempt is too slow as well", async () => {
  const run = await runWith(NO_TIME);
  expect(run.results.map(({ ok }) => ok)).toEqual([false, true]);
  expect(conclusionOfAll(run)).toBe("incomplete");
});
