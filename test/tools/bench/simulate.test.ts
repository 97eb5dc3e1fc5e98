import { describe, expect, it } from "vitest";
import { bugsOf, bugTexts, rateTexts } from "../../../tools/bench/simulate.ts";
import changRoberts from "../../../models/elections/chang-roberts.ts";

describe("the tables of bugs found by guided simulation", () => {
  it("count only the bugs that are found in time", () => {
    const some = { name: "a b", length: 3, shrunk: 4, steps: 7_000, seconds: 1.5 };
    const bugs = [some, { ...some, shrunk: null }, { ...some, seconds: 6 }];
    const lines = [
      ...bugTexts({ title: "deep bugs", seconds: 5, bugs }),
      ...rateTexts([{ name: "a c", guided: 90_000, unguided: 2_000 }]),
    ];
    expect(lines.map((line) => line.trim().replaceAll(/ +/g, " "))).toEqual([
      "1 of 3 deep bugs are found and shrunk within 5 CPU seconds each:",
      "shortest found steps CPU s",
      "a b 3 4 7,000 1.5",
      "a b 3 - 7,000 1.5",
      "a b 3 4 7,000 6.0",
      "steps of simulation in a CPU second:",
      "guided unguided ratio",
      "a c 90,000 2,000 45",
    ]);
  });

  it("separate liveness bugs from safety bugs", () => {
    expect(bugsOf(changRoberts, "liveness")).toEqual(["never-comes-to-rest"]);
    expect(bugsOf(changRoberts, "safety")).not.toContain("never-comes-to-rest");
  });
});
