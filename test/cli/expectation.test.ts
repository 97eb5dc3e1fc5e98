import { describe, expect, it } from "vitest";
import { judgeDeadRules } from "../../checks/analyses/suite/dead-rules.ts";
import {
  unmetExpectations,
  expectationOf,
  type Expectation,
} from "../../checks/analyses/suite/expectation.ts";
import { EXIT_STATUSES } from "../../checks/cli/execute.ts";
import { conclusionOfCheck, worstConclusion } from "../../checks/results/conclusion.ts";
import type { CheckOptions, CheckReport } from "../../checks/index.ts";
import type { CheckResult } from "../../checks/results/check-all-report.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import { strategosHere, temporaryFolder } from "./strategos.ts";

const shown = async (...args: readonly string[]): Promise<string> =>
  (await strategosHere(["check", "two-phase-commit", ...args])).out;

describe("the report of a model's default scenario", () => {
  it("mentions the other scenarios if none was chosen", async () => {
    expect(await shown()).toMatch(
      /3 other scenarios[^]* npx strategos check --all two-phase-commit\n$/,
    );
  });

  it.each([
    [["--scenario", "nobody-crashes"]],
    [["--bug", "decides-on-first-vote"]],
    [["--expect", "holds-within-bounds"]],
    [["--json"]],
  ])("does not mention the other scenarios with %j", async (args) => {
    expect(await shown(...args)).not.toContain("other scenarios");
  });

  it("names a model by its path as the user typed it", async () => {
    // With a checkpoint, no trial follows the pass, whose command would be the next step.
    const { out } = await strategosHere([
      "check",
      "models/commit/two-phase-commit.ts",
      "--checkpoint",
      temporaryFolder(),
    ]);
    expect(out).toContain(" npx strategos check --all models/commit/two-phase-commit.ts\n");
  });
});

const expected = (options: CheckOptions, scenario: string) => {
  const { verdict, property, counts } = expectationOf(twoPhaseCommit, options, scenario);
  return { verdict, property, figures: Object.keys(counts) };
};

describe("the expected result", () => {
  it("of a scenario is its pinned verdict and counts", () => {
    expect(expected({}, "nobody-crashes")).toEqual({
      verdict: "holds-within-bounds",
      property: undefined,
      figures: ["states", "generated", "depth"],
    });
    expect(expected({}, "coordinator-crashes")).toEqual({
      verdict: "violated",
      property: "nobody-blocked",
      figures: ["length"],
    });
  });

  it("of a bug is a violation of its property, with a length only in its own scenario", () => {
    const bug = { bug: "decides-on-first-vote" };
    const broken = { verdict: "violated", property: "atomicity" };
    expect(expected(bug, "nobody-crashes")).toEqual({ ...broken, figures: ["length"] });
    expect(expected(bug, "participants-crash")).toEqual({ ...broken, figures: [] });
    const smaller = { ...bug, parameters: { participants: 2 } };
    expect(expected(smaller, "nobody-crashes")).toEqual({ ...broken, figures: [] });
  });

  it("with overridden parameters is that all properties hold, even for equal values", () => {
    const options = { parameters: { participants: 2 } };
    const { verdict, figures } = expected(options, "coordinator-crashes");
    expect({ verdict, figures }).toEqual({ verdict: "holds-within-bounds", figures: [] });
  });

  it("drops the counts if properties are filtered, but keeps them under search limits", () => {
    const figuresWith = (options: CheckOptions) => expected(options, "nobody-crashes").figures;
    expect(figuresWith({ properties: ["atomicity"] })).toEqual([]);
    expect(figuresWith({ maxStates: 9, timeout: 9 })).toEqual(["states", "generated", "depth"]);
  });
});

describe("a result", () => {
  const report = {
    verdict: "holds-within-bounds",
    property: null,
    states: 5,
    generated: 9,
    depth: 3,
  };
  const reportWith = (part: Partial<CheckReport>): CheckReport =>
    ({ stopped: null, counterexample: null, ...report, ...part }) as CheckReport;

  it("is compared by verdict, then property, then counts", () => {
    const holds: Expectation = {
      verdict: "holds-within-bounds",
      counts: { states: 6, depth: 3 },
      of: "",
    };
    expect(unmetExpectations(holds, reportWith({}))).toEqual(["states: expected 6, actual 5"]);
    expect(unmetExpectations(holds, reportWith({ stopped: "states" }))).toEqual([]);
    expect(unmetExpectations(holds, reportWith({ verdict: "vacuous" }))).toEqual([
      "verdict: expected holds-within-bounds, actual vacuous",
    ]);
    const violated: Expectation = { verdict: "violated", property: "a", counts: {}, of: "" };
    expect(unmetExpectations(violated, reportWith({ verdict: "violated", property: "b" }))).toEqual(
      ["property: expected a, actual b"],
    );
  });

  it("of a compositional check is compared by trace length, since it has no state count", () => {
    const counts = { states: 6, length: 3 };
    const violated: Expectation = { verdict: "violated", counts, of: "" };
    const found = { verdict: "violated", counterexample: { length: 2 } } as Partial<CheckReport>;
    expect(unmetExpectations(violated, reportWith({ ...found, method: "composition" }))).toEqual([
      "length: expected 3, actual 2",
    ]);
  });

  it.each([
    [0, "violated", [], null],
    [1, "vacuous", ["x"], null],
    [2, "invalid-model", ["x"], null],
    [3, "budget-exceeded", ["x"], "states"],
    [3, "budget-exceeded", [], "interrupt"],
    [0, "budget-exceeded", [], "states"],
  ] as const)("exits with %i: %s, differences %j", (status, verdict, differences, stopped) => {
    expect(EXIT_STATUSES[conclusionOfCheck(reportWith({ verdict, stopped }), differences)]).toBe(
      status,
    );
  });

  it("of several checks has the most severe exit status: 2, 1, 3, 0", () => {
    const ofStatus = ["passed", "failed", "invalid", "incomplete"] as const;
    const worstOf = (all: readonly number[]) =>
      EXIT_STATUSES[worstConclusion(all.map((status) => ofStatus[status]!))];
    expect([[0, 3, 1, 2], [3, 1, 0], [0, 3], [0], []].map(worstOf)).toEqual([2, 1, 3, 0, 0]);
  });
});

describe("a rule that fires in no scenario", () => {
  const result = (
    bug: string | null,
    verdict: CheckResult["verdict"],
    ...fired: string[]
  ): CheckResult =>
    ({
      bug,
      verdict,
      ok: true,
      differences: [],
      rules: ["a.Go", "a.Stop"].map((rule) => ({ rule, fired: fired.includes(rule) })),
    }) as unknown as CheckResult;

  it("makes the passing checks of its model vacuous", () => {
    const results = [
      result(null, "holds-within-bounds", "a.Go"),
      result(null, "violated"),
      result("late", "violated", "a.Go"),
    ];
    const judged = judgeDeadRules(results);
    expect(judged.deadRules).toEqual([{ rule: "a.Stop", source: null }]);
    expect(judged.results.map(({ verdict, ok }) => [verdict, ok])).toEqual([
      ["vacuous", false],
      ["violated", true],
      ["violated", true],
    ]);
  });

  it("is not reported if another scenario or a bug fires it, or a search was incomplete", () => {
    const go = result(null, "holds-within-bounds", "a.Go");
    expect(judgeDeadRules([go, result(null, "violated", "a.Stop")]).deadRules).toEqual([]);
    expect(judgeDeadRules([go, result("late", "violated", "a.Stop")]).deadRules).toEqual([]);
    expect(judgeDeadRules([go, result(null, "budget-exceeded")]).deadRules).toEqual([]);
    expect(judgeDeadRules([go]).deadRules).not.toEqual([]);
    expect(judgeDeadRules([{ ...go, fastest: [], reduced: ["deadMessages"] }]).deadRules).toEqual(
      [],
    );
    expect(judgeDeadRules([go, result("late", "budget-exceeded")]).deadRules).toEqual([]);
    expect(judgeDeadRules([go, result(null, "violated", "a.Stop")]).results[0]).toEqual(go);
  });
});
