import { expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import { plainTraceText } from "../../checks/reports/trace/counterexample-text.ts";
import { violationDetails } from "../../checks/reports/trace/violation-details.ts";
import type { Counterexample } from "../../checks/results/report.ts";
import { always, become, int, Schema as S, vocabulary } from "../../models/language/protocol.ts";

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ tills: int(1, 5) }),
  roles: {
    till: { state: S.Struct({ sold: int(0, 1), stock: int(3, 3) }), requests: { Sell: {} } },
  },
});

const flags = observe({ till: ({ sold }) => sold > 0 });
const left = observe({ till: ({ sold, stock }) => stock - sold });
const records = observe({ till: ({ sold }, { up }) => ({ sold, up }) });
const clones = observe({ till: (till) => structuredClone(till).sold });

const shop = model({
  name: "shop",
  source: "this test",
  population: ({ tills }) => ({ till: tills }),
  initial: { till: () => [become({ sold: 0, stock: 3 })] },
  rules: { till: rules.till({ Sell: (till) => become({ ...till, sold: 1 }) }) },
  properties: {
    flag: always(flags, ({ till }) => till.filter(Boolean).length < 2),
    many: always(flags, ({ till }) => till.filter(Boolean).length < 5),
    computed: always(left, ({ till }) => !till.includes(2)),
    record: always(records, ({ till }) => till.every(({ up }) => up)),
    cloned: always(clones, ({ till }) => !till.includes(1)),
  },
  scenarios: { five: { parameters: { tills: 5 }, faults: { crash: 1 } } },
});

const traceOf = async (property: string) =>
  (await check(shop, { properties: [property] })).counterexample!;

const bodyOf = (trace: Counterexample, hasEnding: boolean) =>
  plainTraceText(trace, { title: "run", end: "ends" }, false, { verbose: false, hasEnding });

it.each([
  ["flag", ["till1: sold = 1 (since step 1)", "till2: sold = 1 (since step 2)"]],
  ["computed", ["till1: sold = 1 (since step 1), stock = 3; observed as 2"]],
  ["record", ["till1 (down): sold = 0, up = false", "fault in step 1: till1 crashes"]],
  ["cloned", ["till1: 1"]],
])("the details say what the property %s reads", async (property, details) => {
  expect(violationDetails(await traceOf(property))).toEqual(details);
});

it("a trace leaves the fields to the ending, if there is one", async () => {
  const trace = await traceOf("flag");
  expect(bodyOf(trace, false)).toContain("till2  sold = 1 (since step 2)");
  expect(bodyOf(trace, true)).not.toContain("sold =");
});

it("values that are too many for an ending stay below the trace", async () => {
  const trace = await traceOf("many");
  expect(violationDetails(trace)).toEqual([
    "it reads sold of till1 ... till5; the values are below the last step",
  ]);
  expect(bodyOf(trace, true)).toContain("till5  sold = 1 (since step 5)");
});
