/** Snapshots of the printed counterexample of every bug and of every violated scenario. */
import { describe, expect, it } from "vitest";
import { storyOf } from "../../checks/reports/trace/story.ts";
import { strategosHere as strategos } from "../cli/strategos.ts";
import { violations } from "../semantics/explanation/violations.ts";
import { cachedCheck } from "../support/cached-check.ts";

describe("the counterexample", () => {
  it.for(violations)("of %s equals its snapshot", async ([, model, choice]) => {
    const { property, counterexample } = await cachedCheck(model, choice);
    const words = { title: "counterexample", end: `violates ${property}` };
    const text = `${storyOf(counterexample!, words, model.vocabulary.synchronous === true)}\n`;
    expect(Math.max(...text.split("\n").map(({ length }) => length))).toBeLessThanOrEqual(100);
    const [name] = Object.values(choice);
    await expect(text).toMatchFileSnapshot(`${model.name}/${name}.txt`);
  });

  it.each([
    ["three-phase-commit", "network-falls-apart"],
    ["oral-messages", "three-generals-one-traitor"],
  ])("of %s, %s, is printed by the command line like its snapshot", async (model, scenario) => {
    const { status, out } = await strategos(["check", model, "--scenario", scenario]);
    const text = out.slice(out.indexOf("\ncounterexample: ") + 1, out.indexOf("\n\nas expected"));
    expect(status).toBe(0);
    await expect(`${text}\n`).toMatchFileSnapshot(`${model}/${scenario}.txt`);
  });

  it("has a snapshot file of its own", () => {
    const files = violations.map(
      ([, { name }, choice]) => `${name}/${Object.values(choice).join()}`,
    );
    expect(new Set(files).size).toBe(files.length);
  });
});
