import { describe, expect, it } from "vitest";
import { conform, reproduce } from "../../checks/index.ts";
import { conformEnding } from "../../checks/reports/conform/conform-ending.ts";
import { conformText, textOptionsOf } from "../../checks/reports/conform/conform-text.ts";
import type { Adapter, NodeEvent } from "../../impl/adapter.ts";
import { checkout } from "../support/checkout.ts";

/** A bank that charges if `decide` says so. It may forget a charge, or always answer `Paid`. */
const bankThat = (
  decide: (event: NodeEvent) => unknown,
  flaw?: "forgetful" | "careless",
): Adapter => ({
  roles: {
    shop: "model",
    bank: () => {
      let charges = 0;
      return {
        state: () => ({ charges }),
        take: (event) => {
          const isCharged = decide(event) === "charged";
          if (isCharged && flaw !== "forgetful") charges = 1;
          return [
            {
              to: [event.from!],
              tag: isCharged || flaw === "careless" ? "Paid" : "Refused",
              payload: {},
            },
          ];
        },
      };
    },
  },
});
const obedient = bankThat(({ outcome }) => outcome);
const generous = bankThat(() => "charged");
const textOptions = { ...textOptionsOf(checkout, "lucky", ["lucky"]), limits: {} };

describe.each([
  ["exhaustively", {}, "conforms-within-bounds"],
  ["in random runs", { random: { runs: 20, seed: 1 } }, "no-difference-found"],
] as const)("a rule that chooses, compared %s", (_, options, passes) => {
  it("passes the label of each outcome to the implementation", async () => {
    const result = await conform(checkout, obedient, options);
    expect([result.verdict, result.untaken]).toEqual([passes, undefined]);
  });

  it("leaves the test open if the code never takes an outcome, unless that is accepted", async () => {
    const result = await conform(checkout, generous, options);
    expect([result.verdict, result.untaken]).toEqual([
      "no-difference-found",
      ["bank.Charge:declined"],
    ]);
    expect(result.refused).toMatchObject([{ kind: "untaken-outcome", conclusion: "incomplete" }]);
    expect(conformEnding("m", [result]).result).toContain("bank.Charge:declined was not compared");

    const scenarios = { lucky: { ...checkout.scenarios["lucky"]!, accepts: ["untaken-outcome"] } };
    const accepted = await conform({ ...checkout, scenarios }, generous, options);
    expect(accepted.refused).toBeUndefined();
    expect(conformEnding("m", [accepted]).notCovered).toContain(
      "what follows bank.Charge:declined, which the code never took",
    );
  });

  it("shows all outcomes if the implementation matches none", async () => {
    const forgetful = bankThat(({ outcome }) => outcome, "forgetful");
    const result = await conform(checkout, forgetful, options);
    expect(result.difference).toMatchObject({
      outcome: "charged",
      outcomes: [{ outcome: "charged" }, { outcome: "declined" }],
    });
    expect(conformText(result, textOptions)).toMatch(/model +charged: .*\n +or +declined: /);
  });
});

describe("a counterexample with a choice", () => {
  it("is reproduced by an implementation that takes its outcome", async () => {
    const careless = bankThat(({ outcome }) => outcome, "careless");
    expect((await reproduce(checkout, careless, { bug: "careless" })).verdict).toBe("violated");
    expect((await reproduce(checkout, obedient, { bug: "careless" })).verdict).toBe(
      "nothing-found",
    );
  });

  it("is left by an implementation that takes another", async () => {
    const { verdict, departure } = await reproduce(checkout, generous, { bug: "careless" });
    expect([verdict, departure?.step]).toEqual(["nothing-found", 2]);
  });
});
