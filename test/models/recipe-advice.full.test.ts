/** Follows each piece of advice that the pass of a recipe prints. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import { storeTagsOf } from "../../checks/model/faults/store.ts";
import { passRemedies } from "../../checks/reports/check/pass-remedies.ts";
import { catalogue } from "../../models/index.ts";
import type { Model, Scenario } from "../../models/language/protocol.ts";
import { root, temporaryFolder } from "../cli/strategos.ts";
import { cachedCheck } from "../support/cached-check.ts";

const FOLDER = join(root, "models/recipes");

/** The advice for a real store or real code that differs. It needs other rules, or no model. */
const CONDITIONAL = /^(if (your|one answers)|make sure that your code)/;

type Budgets = Readonly<Record<string, number | Readonly<Record<string, number>>>>;

/** Returns the budgets with each amount in turn raised by one. */
const raised = (budgets: object = {}): readonly object[] =>
  Object.entries(budgets as Budgets).flatMap(([name, amount]) =>
    (typeof amount === "number" ? [amount + 1] : raised(amount)).map((more) => ({ [name]: more })),
  );

type Edit = readonly [
  part: "faults" | "limits" | "caps" | "parameters" | "history",
  values: object,
];

/** Not every recipe resends its own messages, but each survives the loss of a call of its store. */
const otherKindsOf = (model: Model): readonly object[] => {
  const tags = Object.values(model.vocabulary.roles).flatMap(({ receives = {} }) =>
    Object.keys(receives),
  );
  const hasOnlyCalls = tags.every((tag) => storeTagsOf(model).includes(tag));
  return [{ partition: 1 }, ...(hasOnlyCalls ? [{ drop: 1 }] : [])];
};

const editsFor = (advice: string, model: Model, scenario: Scenario): readonly Edit[] => {
  const [, part, list] = /(faults|limits): \{ (.*) \}/.exec(advice) ?? [];
  if (list !== undefined)
    return [...list.matchAll(/(\w+): (\d+)/g)].map(([, name, amount]) => [
      part as "faults" | "limits",
      { [name!]: Number(amount) },
    ]);
  if (advice.startsWith("raise a budget")) {
    const restarts = advice.includes("give each crash a restart") && { restart: 2 };
    const budgets = raised(scenario.faults).map((faults) => ({ ...faults, ...restarts }));
    return [...budgets, ...otherKindsOf(model)].map((faults) => ["faults", faults]);
  }
  if (advice.startsWith("try other values"))
    return [["parameters", raised(scenario.parameters)[0]!]];
  if (advice.startsWith("raise the store's history")) return [["history", {}]];
  if (advice.includes("caps.events")) return [["caps", { events: 10 }]];
  expect(advice).toMatch(CONDITIONAL);
  return [];
};

const withLongerHistory = async ({ name }: Model): Promise<Model> => {
  const file = join(temporaryFolder(), `${name}.ts`);
  const source = readFileSync(join(FOLDER, `${name}.ts`), "utf8")
    .replace("../language", join(root, "models/language"))
    .replace(/stores: \{\s*\w+: \{/, "$& history: 5,");
  expect(source).toContain("history: 5");
  writeFileSync(file, source);
  return (await import(file)).default;
};

const passes = catalogue
  .filter(({ name }) => readdirSync(FOLDER).includes(`${name}.ts`))
  .flatMap((model) =>
    Object.entries(model.scenarios)
      .filter(([, scenario]) => scenario.expect?.verdict === "holds-within-bounds")
      .map(([name, scenario]) => [model.name, name, model, scenario] as const),
  );

it.for(passes)("no advice breaks %s in the scenario %s", async ([, name, model, scenario]) => {
  const remedies = passRemedies(model, await cachedCheck(model, { scenario: name }));
  const edits = remedies.flatMap(([, advice]) => editsFor(advice, model, scenario));
  expect(edits).not.toEqual([]);

  for (const [part, values] of edits) {
    const edited =
      part === "history" ? scenario : { ...scenario, [part]: { ...scenario[part], ...values } };
    const base = part === "history" ? await withLongerHistory(model) : model;
    const { verdict } = await check({ ...base, bugs: {}, scenarios: { edited } });
    expect.soft(verdict, `${part}: ${JSON.stringify(values)}`).toBe("holds-within-bounds");
  }
});
