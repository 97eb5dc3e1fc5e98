/** An action property sees every transition, although the search drops recent duplicates. */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import { alwaysStep, type Model } from "../../../models/language/protocol.ts";
import twoPhase from "../../reference/two-phase.ts";

interface Phases {
  readonly rm: readonly string[];
}

const { observation } = twoPhase.properties["consistent"]!;
const withStep = (holds: (before: Phases, after: Phases) => boolean): Model => ({
  ...twoPhase,
  properties: { ...twoPhase.properties, step: alwaysStep(observation as never, holds as never) },
});

describe("an action property", () => {
  it("is violated by a transition to a state that was generated just before", async () => {
    // The first two managers abort in either order; the forbidden one is generated second.
    const model = withStep(
      ({ rm: before }, { rm: after }) =>
        before.join() !== "working,aborted,working" || after.join() !== "aborted,aborted,working",
    );
    const { verdict, property } = await check(model, { scenario: "rms-3" });
    expect([verdict, property]).toEqual(["violated", "step"]);
  });

  it.each([700, 701, 1_500, 2_345])(
    "changes no count at a limit of %i states",
    async (maxStates) => {
      const countsOf = async (model: Model) => {
        const { states, generated, rules } = await check(model, { scenario: "rms-5", maxStates });
        return { states, generated, times: rules.map(({ times }) => times) };
      };
      expect(await countsOf(withStep(() => true))).toEqual(await countsOf(twoPhase));
    },
  );
});
