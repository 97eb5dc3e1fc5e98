import { describe, expect, it } from "vitest";
import { detectionsOf, detectionOf, detectionTexts } from "../../bench/simulate.ts";
import { simulate } from "../../checks/index.ts";
import { catalogue } from "../../models/index.ts";

describe("the table of bugs found by random simulation", () => {
  const model = catalogue.find(({ name }) => name === "two-phase-commit")!;

  it("reports the same first failing schedule as simulate", async () => {
    const bug = "decides-by-majority";
    const { random } = await simulate(model, { bug });
    const { first, found, length } = detectionOf(model, bug, 100);
    expect([first, length]).toEqual([random.done, 7]);
    expect(found).toBeGreaterThan(1);
    expect(detectionOf(model, bug, random.done)).toMatchObject({ first: random.done, found: 1 });
  });

  it("has a row for each bug, and the number of bugs found", () => {
    const some = { name: "a b", length: 3, first: 7, found: 20 };
    const [title, , ...rows] = detectionTexts([
      some,
      { ...some, name: "a c", first: null, found: 0 },
    ]);
    expect(title).toBe("1 of 2 bugs are found by 1000 schedules of seed 1:");
    expect(rows.map((row) => row.trim().split(/\s+/))).toEqual([
      ["a", "b", "3", "7", "20"],
      ["a", "c", "3", "-", "0"],
    ]);
  });

  it.each(["hub", ""])("is skipped unless it is selected: --only %j", (only) => {
    const options = { json: false, quick: false, smoke: false, "spin-all": false, only };
    expect(detectionTexts(detectionsOf(options))).toEqual([]);
  });
});
