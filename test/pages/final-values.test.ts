/** The page of a trace names the fields that the property's observation reads, and no others. */
import { expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import { instanceOf } from "../../checks/model/instance.ts";
import { stagingOf } from "../../checks/pages/trace/moments.ts";
import { stateNotesOf } from "../../checks/pages/trace/diagram/notes.ts";
import { situationsOf } from "../../checks/pages/trace/situations.ts";
import { traceView, violationViewOptions } from "../../checks/reports/trace/trace-view.ts";
import {
  add,
  always,
  become,
  empty,
  int,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";

const Orders = S.ReadonlySet(int(1, 1));
const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    bank: {
      state: S.Struct({
        charged: Orders,
        refunded: Orders,
        disputed: Orders,
        receipt: S.optional(S.Int),
      }),
      requests: { Charge: {} },
    },
  },
});

const kept = observe({ bank: ({ charged, refunded }) => charged.size - refunded.size });
const keptIfIdle = observe({
  bank: (bank, { inboxEmpty }) => (inboxEmpty ? bank.charged.size : bank.disputed.size - 1),
});
const charges = observe({ bank: ({ charged }) => charged });
const lacksReceipt = observe({ bank: ({ charged, receipt }) => charged.size > 0 && !receipt });

const banks = model({
  name: "banks",
  source: "this test",
  population: () => ({ bank: 2 }),
  initial: { bank: () => [become({ charged: empty, refunded: empty, disputed: empty })] },
  rules: {
    bank: rules.bank({ Charge: (bank) => become({ ...bank, charged: add(bank.charged, 1) }) }),
  },
  properties: {
    free: always(kept, ({ bank }) => !bank.includes(1)),
    "free-if-idle": always(keptIfIdle, ({ bank }) => !bank.includes(1)),
    receipted: always(lacksReceipt, ({ bank }) => !bank.includes(true)),
    uncharged: always(charges, ({ bank }) => bank.every(({ size }) => size === 0)),
  },
  scenarios: { two: { parameters: {} } },
});

const viewOf = async (property: string) => {
  const { counterexample } = await check(banks, { properties: [property] });
  return traceView(counterexample!, instanceOf(banks, {}), violationViewOptions(property, ""));
};

const CHARGED = { name: "charged", text: "{1}", since: 1 };
const NOTE = { node: "bank1", kind: "observed", texts: ["charged: [1]"] };
const REFUNDED = { name: "refunded", text: "{}", since: 0 };

it("a field that is read is listed and staged, even if it stays empty", async () => {
  const view = await viewOf("free");
  expect(view.finalValues).toEqual([
    { node: "bank1", fields: [CHARGED, REFUNDED], observed: "1" },
    { node: "bank2", fields: [{ ...REFUNDED, name: "charged" }, REFUNDED], observed: "0" },
  ]);
  expect(stateNotesOf(view)).toEqual([[NOTE]]);
  const { cast } = stagingOf(view, situationsOf(view));
  expect(cast.nodes[0]!.labels).toEqual(["charged", "refunded"]);
});

it("an optional field that is read is listed, even if it is never set", async () => {
  const view = await viewOf("receipted");
  expect(view.finalValues![0]!.fields).toEqual([
    CHARGED,
    { name: "receipt", text: "undefined", since: 0 },
  ]);
  expect(stateNotesOf(view)).toEqual([[NOTE]]);
  expect(stagingOf(view, situationsOf(view)).cast.nodes[0]!.labels).toContain("charged");
});

it("an observed value that only repeats a field is left out", async () => {
  const { finalValues } = await viewOf("uncharged");
  expect(finalValues![0]).toEqual({ node: "bank1", fields: [CHARGED], observed: null });
});

it("reads that depend on the inbox are listed only where the trace decides them", async () => {
  const { finalValues } = await viewOf("free-if-idle");
  expect(finalValues).toEqual([{ node: "bank1", fields: [CHARGED], observed: "1" }]);
});
