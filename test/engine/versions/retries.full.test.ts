/** Retries that each carry a new version: their fairness, and their cycles in scripted runs. */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import { PropertyViolated } from "../../../checks/assertions/runs/errors.ts";
import {
  become,
  eventually,
  type Model,
  oneOf,
  Schema as S,
  StoreVersion,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { exportedTest, runExported } from "../../assertions/runs/exported.ts";

const { model, observe, to, stores } = vocabulary({
  parameters: S.Struct({}),
  stores: { db: { key: S.Literal("claim"), value: S.Boolean } },
  roles: {
    shop: { state: S.Struct({}), receives: { Refused: {} } },
    bank: { state: S.Struct({ paid: S.Boolean }), receives: { Charge: { token: StoreVersion } } },
  },
});
const claim = () => become({}, stores.db.write("claim", true));

const payment = (
  stronglyFair: readonly ("Charge" | "Charge:charged")[],
  mayDecline = (_token: number) => true,
): Model =>
  model({
    name: "payment",
    source: "a test",
    population: () => ({ shop: 1, bank: 1 }),
    initial: { shop: () => [claim()], bank: () => [become({ paid: false })] },
    rules: {
      shop: {
        DbWritten: (node, { version }, { nodes }) =>
          become(node, to(nodes.bank, "Charge", { token: version })),
        Refused: claim,
      },
      bank: {
        Charge: (node, { from, token }) =>
          oneOf({
            charged: become({ paid: true }),
            declined: mayDecline(token) ? become(node, to(from, "Refused")) : null,
          }),
      },
    },
    properties: { paid: eventually(observe({ bank: ({ paid }) => paid }), ({ bank }) => bank[0]!) },
    scenarios: { one: { parameters: {}, stronglyFair } },
  });

const checked = (subject: Model) => check(subject, { maxStates: 100 });

describe("retries with a new token each", () => {
  it("succeed in the end if that outcome is strongly fair, and only then", async () => {
    expect((await checked(payment(["Charge:charged"]))).verdict).toBe("holds-within-bounds");
    expect((await checked(payment(["Charge"]))).verdict).toBe("violated");
  });

  it("fail their exported test until their cycle is unfair or ends", async () => {
    const unlucky = payment([]);
    const test = exportedTest(unlucky, await checked(unlucky));

    expect(() => runExported(test, unlucky)).toThrow(PropertyViolated);
    expect(runExported(test, payment(["Charge:charged"])).reason).toContain("is unfair");
    expect(
      runExported(
        test,
        payment([], (token) => token !== 12),
      ).outcome,
    ).toBe("cannot-happen");
  });
});
