/** `forEach`: one property for each node of a role. */
import { describe, expect, it } from "vitest";
import { unmetExpectations, expectationOf } from "../../checks/analyses/suite/expectation.ts";
import { check, follow, replay, simulate, type CheckReport } from "../../checks/index.ts";
import { entryOf } from "../../checks/io/loaders/model-entry.ts";
import { assertWitness } from "../../checks/model/properties/witnesses.ts";
import { modelText } from "../../checks/reports/catalogue/list-text.ts";
import {
  always,
  become,
  infinitelyOften,
  int,
  leadsTo,
  Schema as S,
  sometimes,
  vocabulary,
  type Model,
  type Scenario,
} from "../../models/language/protocol.ts";
import oralMessages from "../../models/traitors/oral-messages.ts";
import { validateNodes } from "../validate/logs.ts";

const { forEach, model, observe, rules } = vocabulary({
  parameters: S.Struct({ workers: int(0, 3), traitors: int(0, 1) }),
  roles: {
    boss: { state: S.Struct({}) },
    worker: { state: S.Struct({ busy: S.Boolean }), timers: { Toggle: {} } },
  },
});
const busy = observe({ boss: () => null, worker: ({ busy }) => busy });
const works = forEach(
  "worker",
  infinitelyOften(busy, ({ worker: [own] }) => own!),
);
const idles = forEach(
  "worker",
  always(busy, ({ worker: [own] }) => !own),
);
const starts = forEach(
  "worker",
  sometimes(busy, ({ worker: [own] }) => own!),
);

/** Workers that toggle forever; in the bug, the second one never does. */
const team = (properties: Model["properties"], scenario: Partial<Scenario> = {}): Model => ({
  ...model({
    name: "team",
    source: "none",
    traitors: "traitors",
    population: ({ workers }) => ({ boss: 1, worker: workers }),
    initial: { boss: () => [become({})], worker: () => [become({ busy: false })] },
    rules: { boss: {}, worker: rules.worker({ Toggle: ({ busy }) => become({ busy: !busy }) }) },
    properties,
    scenarios: { one: { parameters: { workers: 2, traitors: 0 } } },
    bugs: {
      lazy: {
        breaks: Object.keys(properties)[0]!,
        in: "one",
        length: 2,
        rules: {
          worker: {
            Toggle: ({ busy }, _, { self, nodes }) =>
              self === nodes.worker[1] ? null : become({ busy: !busy }),
          },
        },
      },
    },
  }),
  scenarios: { one: { parameters: { workers: 2, traitors: 0 }, ...scenario } },
});

const statuses = ({ properties }: CheckReport) =>
  properties.map(({ name, status }) => `${name} ${status}`);
const bug = "lazy";

describe("forEach", () => {
  it("names the node that starves, in check, simulate and replay", async () => {
    const model = team({ works });
    const report = await check(model, { bug });
    expect(statuses(report)).toEqual(["works@worker1 holds", "works@worker2 violated"]);
    expect(unmetExpectations(expectationOf(model, { bug }, "one"), report)).toEqual([]);
    for (const one of [report, await simulate(model, { bug, guided: true, runs: 20 })]) {
      const counterexample = one.counterexample!;
      const outcome = { outcome: "violates", property: "works@worker2" };
      expect(counterexample.why).toMatchObject({
        seen: [{ node: "worker2", value: false }],
        source: expect.stringContaining("for-each.test.ts"),
      });
      expect(replay(model, { ...one, counterexample })).toMatchObject(outcome);
      expect(follow(model, counterexample.path!, { bug })).toMatchObject(outcome);
    }
  });

  it("needs a witness for every node", async () => {
    const model = team({ starts });
    const report = await check(model, { bug });
    expect(report.vacuity).toEqual(["starts@worker2 is never met"]);
    expect(unmetExpectations(expectationOf(model, { bug }, "one"), report)).toEqual([]);
    expect(() => assertWitness(model, "starts")).toThrow("name one, as in starts@worker1");
    expect((await check(model, { seek: "starts@worker2" })).counterexample?.steps).toMatchObject([
      { node: "worker2" },
    ]);
  });

  it("selects all nodes by the property's name, or one by its own", async () => {
    const selecting = async (name: string) =>
      statuses(await check(team({ works, starts }), { properties: [name] }));
    expect(await selecting("works")).toEqual(["works@worker1 holds", "works@worker2 holds"]);
    expect(await selecting("works@worker2")).toEqual(["works@worker2 holds"]);
    await expect(selecting("works@worker3")).rejects.toThrow(/works@worker3.*works@worker1/);
  });

  it("keeps its node when another is a traitor, and asks nothing of a traitor", async () => {
    const parameters = { workers: 3, traitors: 1 };
    expect(statuses(await check(team({ works, idles }), { bug, parameters, goOn: true }))).toEqual([
      ...["holds", "violated", "holds"].map((status, at) => `works@worker${at + 1} ${status}`),
      ...["violated", "holds", "violated"].map((status, at) => `idles@worker${at + 1} ${status}`),
    ]);
  });

  it("gives up symmetry: for a liveness property alone, or else for the search", async () => {
    const live = await check(team({ works }, { symmetric: true }));
    expect(live).toMatchObject({ verdict: "holds-within-bounds", states: 3 });
    expect(live.fallbacks?.map(({ property }) => property)).toEqual([
      "works@worker1",
      "works@worker2",
    ]);
    expect(await check(team({ starts }, { symmetric: true }))).toMatchObject({
      states: 4,
      fallbacks: [{ property: null, reason: "property starts@worker1 is about one node" }],
    });
  });

  it("nests over different roles, and holds for a role without nodes", async () => {
    expect(statuses(await check(team({ both: forEach("boss", works) })))).toEqual([
      "both@boss@worker1 holds",
      "both@boss@worker2 holds",
    ]);
    const nobody = await check(team({ idles }), { parameters: { workers: 0 } });
    expect(statuses(nobody)).toEqual(["idles holds"]);
  });

  it("neither meets a witness nor evaluates a trigger for a role without nodes", async () => {
    const rests = leadsTo(
      busy,
      ({ worker: [own] }) => own!,
      ({ worker: [own] }) => !own,
    );
    const model = team({ starts, rests: forEach("worker", rests) });
    const { vacuity } = await check(model, { parameters: { workers: 0 } });
    expect(vacuity).toEqual(
      expect.arrayContaining(["starts is never met", "rests is never triggered"]),
    );
  });

  it("is vacuous if its node is a traitor in every run", async () => {
    const never = forEach(
      "boss",
      always(busy, () => false),
    );
    const model = { ...team({ never }), traitors: { boss: "traitors" } };
    expect(await check(model, { parameters: { traitors: 1 } })).toMatchObject({
      verdict: "vacuous",
      vacuity: ["never@boss sees no node, since every boss is a traitor"],
    });
  });

  it.each([
    ["fails", (boss: readonly null[]) => boss.length > 0],
    ["throws", (boss: readonly null[]) => boss.reduce((first) => first) === null],
  ])("explains that a property %s because a traitor leaves a list empty", async (_, isLed) => {
    const led = forEach(
      "worker",
      always(busy, ({ boss }) => isLed(boss)),
    );
    const { warnings } = await check(team({ led }), { parameters: { traitors: 1 } });
    expect(warnings).toEqual([expect.stringContaining("an empty list if every boss is a traitor")]);
  });

  it("names the field of an observed value that is not plain data", async () => {
    const odd = always(observe({ boss: () => ({ rank: NaN }) }), () => true);
    const { problem } = await check(team({ odd: forEach("boss", odd) }));
    expect(problem).toMatchObject({ rule: "observation of boss", field: "rank" });
  });

  it("is shown by list, as is strong fairness", () => {
    const model = team({ works }, { stronglyFair: ["Toggle"] });
    const text = modelText(entryOf(model, "")).replaceAll(/\s+/g, " ");
    expect(text).toContain("works infinitelyOften, for each worker");
    expect(text).toContain("strong fairness for: Toggle");
  });

  it("checks each node on a log", async () => {
    const logs = { worker2: [{ on: "Toggle" }] };
    const { violation } = await validateNodes(team({ idles }), logs);
    expect(violation?.property).toBe("idles@worker2");
  });

  it("works in synchronous rounds, but not by composition", async () => {
    const { observation } = Object.values(oralMessages.properties)[0]!;
    const each = { ...sometimes(observation, () => true), forEach: ["lieutenant"] };
    const generals = { ...oralMessages, properties: { ...oralMessages.properties, each } };
    const properties = ["each"];
    expect(statuses(await check(generals, { properties }))).toContain("each@lieutenant2 met");
    const composed = await check(generals, { properties, method: "composition" });
    expect(composed.verdict).toBe("budget-exceeded");
    expect(composed.properties[0]!.reason).toContain("names a node");
  });

  it.each([
    [forEach("worker", works), "worker is named twice"],
    [forEach("wroker" as "worker", works), '"wroker" is none of boss, worker'],
    [
      forEach(
        "boss",
        always(observe({ worker: () => 0 }), () => true),
      ),
      "it does not observe boss",
    ],
  ])("rejects a wrong role (%#)", async (wrong, message) => {
    expect((await check(team({ wrong }))).problem).toMatchObject({
      rule: "property wrong",
      message: `forEach: ${message}`,
    });
  });
});
