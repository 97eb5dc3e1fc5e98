/** An interrupted check is reported neither as a failure nor as a final result. */
import { describe, expect, it } from "vitest";
import { EXIT_STATUSES } from "../../checks/cli/execute.ts";
import { conclusionOfCell } from "../../checks/results/conclusion.ts";
import { bounds, checkAll, type Progress } from "../../checks/index.ts";
import { gridText } from "../../checks/reports/bounds/grid-text.ts";
import { gridOf } from "../../checks/reports/bounds/grid.ts";
import { githubReporter } from "../../checks/reports/suite/github.ts";
import { junitReporter } from "../../checks/reports/suite/junit.ts";
import { markdownReporter } from "../../checks/reports/suite/markdown.ts";
import { dotReporter, textReporter } from "../../checks/reports/suite/text.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import type { Model } from "../../models/language/protocol.ts";
import oralMessages from "../../models/traitors/oral-messages.ts";

const again = (): string => "again";

/** Returns options that abort the first check matching the predicate, at the end of a BFS level. */
const interrupting = <Check>(shouldInterrupt: (check: Check) => boolean) => {
  const controller = new AbortController();
  const onProgress = (_: Progress, check: Check): void => {
    if (shouldInterrupt(check)) controller.abort();
  };
  return { signal: controller.signal, onProgress };
};

describe("an interrupted check --all", () => {
  const scenarios = {
    small: { parameters: { participants: 1 } },
    large: { parameters: { participants: 9 } },
  };
  const model: Model = { ...twoPhaseCommit, scenarios, bugs: {} };

  it.each([
    ["text", textReporter(again), "stop  two-phase-commit large  interrupted, "],
    ["dot", dotReporter(again), "2 checks, 1 as expected, 1 interrupted"],
    ["github", githubReporter(again, ""), "title=two-phase-commit large::interrupted before"],
    ["markdown", markdownReporter(again), "| interrupted |"],
    ["junit", junitReporter(again, null), 'MiB" type="interrupted"'],
  ])("is reported as interrupted by the %s reporter", async (_, reporter, said) => {
    const isLarge = ({ scenario }: { readonly scenario: string }): boolean => scenario === "large";
    const run = await checkAll(model, interrupting(isLarge));
    const text =
      run.results.map((result) => reporter.onResult(result, null)).join("") + reporter.end(run);
    expect(text).toContain(said);
    expect(text).not.toMatch(/FAIL|[Nn]ot as expected|actual budget-exceeded/);
  });
});

describe("an interrupted `bounds` run", () => {
  it("marks the running cell and the unstarted cells as interrupted", async () => {
    const options = interrupting((cell: Record<string, number>) => cell["participants"] === 9);
    const axes = { participants: "1,9,10" };
    const report = await bounds(twoPhaseCommit, { axes, ...options });
    expect(report.cells.map(({ interrupted }) => interrupted)).toEqual([undefined, true, true]);
    const text = gridText(gridOf(twoPhaseCommit, report, {}, again));
    expect(text).toMatch(/holds +interrupted +interrupted\n/);
    expect(text).not.toContain("unknown:");
  });

  it("does not report a number of lies that it has not minimised", async () => {
    const controller = new AbortController();
    const { ic2 } = oralMessages.properties;
    // Abort when the violation is found, before the number of lies is minimised.
    const holds = (seen: object): boolean => ic2!.holds(seen) || (controller.abort(), false);
    const model = { ...oralMessages, properties: { ic2: { ...ic2!, holds } } };
    const report = await bounds(model, { nodes: 4, traitors: 2, signal: controller.signal });
    expect(report.cells).toMatchObject([{ verdict: "violated", interrupted: true }]);
    expect(gridText(gridOf(model, report, {}, again))).toContain("violated, interrupted");
    expect(report.cells.map((cell) => EXIT_STATUSES[conclusionOfCell(cell)])).toEqual([3]);
  });
});
