import { expect, it } from "vitest";
import { checkAll } from "../../checks/index.ts";
import { junitReporter } from "../../checks/reports/suite/junit.ts";
import { dotReporter } from "../../checks/reports/suite/text.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";

const again = (): string => "again";

it("never shows a result that is not ok as a pass, even without differences", async () => {
  const scenarios = { small: { parameters: { participants: 1 } } };
  const run = await checkAll({ ...twoPhaseCommit, scenarios, bugs: {} });
  const result = { ...run.results[0]!, ok: false, differences: [] };
  expect(dotReporter(again).onResult(result, null)).toContain("x");
  expect(junitReporter(again, null).end({ ...run, results: [result] })).toContain("<failure");
});
