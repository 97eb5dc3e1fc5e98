import { describe, expect, it } from "vitest";
import { temporaryFolder } from "../../cli/strategos.ts";
import { argumentsFor, conform, conformQuickly } from "./conform.ts";
import { mutate, copyOf, StaleDefect } from "./defect.ts";
import { IS_NIGHTLY, runs } from "../../support/tiers.ts";
import { TABLES } from "./tables.ts";

const folder = temporaryFolder();
const [FIRST] = Object.keys(TABLES);

describe.each(Object.entries(TABLES))("an implementation of %s", (model, table) => {
  const selected = table.filter(({ nightly }) => IS_NIGHTLY || nightly === undefined);
  const defects = selected.map((defect) => [defect.name, defect] as const);

  it.each(defects)("differs from its model, given the defect %s", async (_, defect) => {
    const args = argumentsFor(folder, model, defect);
    const { status, verdict, shows } = await conformQuickly(model, defect, ...args);
    expect(shows).toEqual(defect.shows);
    expect([status, verdict]).toEqual([1, "differs"]);
  });

  const hidden = selected.flatMap((defect) =>
    defect.hiddenIn === undefined ? [] : [[defect.name, defect.hiddenIn, defect] as const],
  );

  it.each(runs({ usual: [], nightly: hidden }))(
    "conforms despite the defect %s in the scenario %s, which cannot trigger it",
    async (_, scenario, defect) => {
      const args = argumentsFor(folder, model, defect, scenario);
      const { status, verdict } = await conform(model, ...args);
      expect([status, verdict]).toEqual([0, "conforms-within-bounds"]);
    },
  );

  // CI copies only one model; `test/impl/adapters.full.test.ts` checks all in place.
  it.runIf(IS_NIGHTLY || model === FIRST)(
    "conforms when it is copied without a defect",
    async () => {
      const { scenario } = table[0]!;
      const args = ["--impl", copyOf(folder, model), "--scenario", scenario];
      const { status, verdict } = await conform(model, ...args);
      expect([status, verdict]).toEqual([0, "conforms-within-bounds"]);
    },
  );
});

describe("a planted defect", () => {
  const [first] = Object.values(TABLES).flat();
  const defect = { ...first!, name: "doubt", find: "a", replace: "b" };

  it("replaces the single occurrence of its search text", () => {
    expect(mutate("cat", defect)).toBe("cbt");
  });

  it.each([
    ["dog", "not at all"],
    ["banana", "3 times"],
  ])("throws unless its search text occurs exactly once: %s", (text, count) => {
    expect(() => mutate(text, defect)).toThrow(
      new StaleDefect(`defect doubt: its text occurs ${count}, instead of once`),
    );
  });
});
