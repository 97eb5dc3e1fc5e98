/** A pass of random runs names the fault budgets that they have not spent. */
import { describe, expect, it } from "vitest";
import { conform, simulate } from "../../../checks/index.ts";
import { conformEnding } from "../../../checks/reports/conform/conform-ending.ts";
import type { Model, Scenario } from "../../../models/language/protocol.ts";
import { askers, questions } from "../../conform/toys.ts";

/** A model of three nodes, none of which restarts. */
const under = (scenario: Omit<Scenario, "parameters">): Model => ({
  ...questions(2),
  scenarios: { only: { parameters: {}, ...scenario } },
});

const UNLIMITED = { crash: Infinity, drop: Infinity, partition: Infinity, oneWay: Infinity };

describe.each([false, true])("simulate with guided: %s", (guided) => {
  const unspentIn = async (model: Model, steps = 30) => {
    const { verdict, unspent } = await simulate(model, { guided, runs: 200, steps });
    expect(verdict).toBe("nothing-found");
    return unspent;
  };

  it("names the most that one schedule has spent", async () => {
    expect(await unspentIn(under({ faults: { crash: 20, drop: 1 } }))).toEqual([
      { name: "the budget of crash", budget: 20, most: 3 },
    ]);
  });

  it("names an unlimited budget only if no schedule has used it", async () => {
    expect(await unspentIn(under({ faults: UNLIMITED }))).toBeUndefined();
    expect(await unspentIn(under({ faults: UNLIMITED }), 1)).toEqual([
      { name: "the budget of drop", budget: null, most: 0 },
    ]);
  });
});

describe("conform", () => {
  it("names what its random runs have not spent", async () => {
    const model = under({ faults: { ...UNLIMITED, crash: 20 } });
    const result = await conform(model, askers, { random: { runs: 100, steps: 40 } });
    expect(result.unexercised).toEqual(["the budget of crash beyond 3 of 20"]);
    expect(conformEnding("m", [result]).notCovered).toContain(
      "in only, the budget of crash beyond 3 of 20",
    );
  });

  it("names a role without events, and a fault that cannot occur", async () => {
    const model = under({ faults: { crash: 1, drop: 1 }, limits: { Begin: 0 } });
    expect((await conform(model, askers)).unexercised).toEqual([
      "any event of the role answerer",
      "the budget of drop",
    ]);
  });
});
