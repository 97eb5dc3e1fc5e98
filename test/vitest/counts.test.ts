import { describe, expect, it } from "vitest";
import { counts } from "../../checks/analyses/check/counts.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import oralMessages from "../../models/traitors/oral-messages.ts";

describe("counts", () => {
  it("equal those that the scenario pins", async () => {
    const { states, generated, depth } = await counts(twoPhaseCommit);
    const expected = { verdict: "holds-within-bounds", states, generated, depth };
    expect(twoPhaseCommit.scenarios["nobody-crashes"]?.expect).toEqual(expected);
  });

  it("work in inline snapshots, even for a search that stops at maxStates", async () => {
    const options = { bug: "decides-on-first-vote" };
    expect(await counts(twoPhaseCommit, options)).toMatchInlineSnapshot(`
      {
        "depth": 6,
        "generated": 678,
        "states": 300,
      }
    `);
    expect(await counts(twoPhaseCommit, { maxStates: 5 })).toMatchObject({ states: 5 });
  });

  it("refuse the option mutate, which they would ignore", async () => {
    const options = { scenario: "nobody-crashes", mutate: true };
    await expect(counts(twoPhaseCommit, options)).rejects.toThrow("counts tries no mutants");
  });

  it("throw if they are not reproducible, or no states were searched", async () => {
    await expect(counts(twoPhaseCommit, { signal: AbortSignal.abort() })).rejects.toThrow(
      "two-phase-commit has no counts to compare: interrupt ended the search",
    );
    const large = { parameters: { nodes: 7, traitors: 2 } };
    await expect(counts(oralMessages, large)).rejects.toThrow("composed of recursive calls");
    await expect(counts(oralMessages, { maxStrategies: 1 })).rejects.toThrow("nothing was");
  });
});
