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

  it("allows another outcome, but is not exhaustive then, and names the one not compared", async () => {
    const result = await conform(checkout, generous, options);
    expect([result.verdict, result.untaken]).toEqual([
      "no-difference-found",
      ["bank.Charge:declined"],
    ]);
    expect(conformEnding("m", [result])).toMatchObject({
      kind: "sample",
      warnings: [expect.stringContaining("bank.Charge:declined was not compared")],
    });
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
