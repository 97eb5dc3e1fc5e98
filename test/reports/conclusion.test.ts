import { describe, expect, it } from "vitest";
import {
  conclusionOf,
  conclusionOfCheck,
  isSampledPass,
  worstConclusion,
} from "../../checks/results/conclusion.ts";

describe("a conclusion", () => {
  it.each([
    [
      "passed",
      false,
      [
        "holds-within-bounds",
        "conforms-within-bounds",
        "explained",
        "yes",
        "possible",
        "met",
        "chain",
        "no-chain",
      ],
    ],
    ["passed", true, ["nothing-found", "no-difference-found"]],
    ["failed", false, ["violated", "differs", "not-explained", "no", "excluded", "not-met"]],
    ["vacuous", false, ["vacuous"]],
    ["invalid", false, ["invalid-model"]],
    ["incomplete", false, ["budget-exceeded", "unknown"]],
  ] as const)("is %s, sampled: %s, for %j", (conclusion, isSampled, verdicts) => {
    for (const verdict of verdicts)
      expect([conclusionOf(verdict), isSampledPass(verdict)]).toEqual([conclusion, isSampled]);
  });

  it("follows what the model expects, unless the check was interrupted", () => {
    const differences = ["expected otherwise"];
    expect([
      conclusionOfCheck({ verdict: "violated", stopped: null }, []),
      conclusionOfCheck({ verdict: "holds-within-bounds", stopped: null }, differences),
      conclusionOfCheck({ verdict: "budget-exceeded", stopped: "interrupt" }, []),
    ]).toEqual(["passed", "failed", "incomplete"]);
  });

  it("of several is the most severe", () => {
    expect(worstConclusion([])).toBe("passed");
    expect(worstConclusion(["passed", "incomplete", "failed"])).toBe("failed");
    expect(worstConclusion(["failed", "invalid"])).toBe("invalid");
  });
});
