/** Tests traitors that a model confines to some of its roles. */
import { describe, expect, it } from "vitest";
import { measureTraitorTolerance } from "../../../checks/analyses/compare/compare.ts";
import { bounds, check, checkAll, scenes, simulate } from "../../../checks/index.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { gridOf, gridTexts } from "../../../checks/reports/bounds/grid.ts";
import { adversaryRows } from "../../../checks/reports/check/adversary-text.ts";
import { boundsOf } from "../../../checks/reports/check/bounds-text.ts";
import { gridOfResults } from "../../../checks/reports/suite/results-grid.ts";
import { recordedOf } from "../../../checks/semantics/traces/recorded.ts";
import { replayTrace } from "../../../checks/semantics/traces/replay.ts";
import { agreements } from "../../../models/compare.ts";
import { always, Schema as S, type Model } from "../../../models/language/protocol.ts";
import generals from "../../../models/traitors/oral-messages.ts";
import oracles from "../../reference/price-oracles.ts";

const confined = (model: Model, traitors: unknown): Model => ({ ...model, traitors }) as Model;
const THREE = { parameters: { nodes: 3, traitors: 1 } };

describe("traitors confined to a role", () => {
  it("leave the other roles loyal, and the report says so", async () => {
    const report = await check(oracles);
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 102, warnings: [] });
    expect(report.adversary?.roles).toEqual([{ role: "oracle", traitors: 1, nodes: 3 }]);
    expect(adversaryRows(report, instanceOf(oracles, {}).nodes.length).join()).toContain(
      "1 traitor among 3 nodes of the role oracle",
    );
    expect(boundsOf(oracles, { scenario: "three" })).toContain("traitors only in the role oracle");
  });

  it("have their lies counted", async () => {
    const { counterexample } = await check(oracles, { bug: "trusts-one" });
    expect(counterexample).toMatchObject({ traitors: ["oracle1"], lies: 1, length: 1 });
  });

  it("are as many in each role as its parameter says", async () => {
    const both = confined(generals, { lieutenant: "traitors", commander: "m" });
    const report = await check(both, { parameters: { nodes: 4, traitors: 1, m: 1 } });
    expect(report.adversary).toMatchObject({ traitors: 2, coalitions: 3 });
    expect(report.counterexample?.traitors).toEqual(["commander", "lieutenant3"]);
  });

  it.each([
    ["commander", "holds-within-bounds", undefined, 4],
    ["lieutenant", "violated", 1, 8],
  ])(
    "get the same result from search and composition: %s",
    async (role, verdict, lies, strategies) => {
      const model = confined(generals, { [role]: "traitors" });
      const results = [];
      for (const method of ["search", "composition"] as const) {
        const report = await check(model, { ...THREE, method, properties: ["ic1", "ic2"] });
        results.push([report.verdict, report.counterexample?.lies, report.adversary?.strategies]);
      }
      expect(results[0]).toEqual([verdict, lies, strategies]);
      expect(results[1]).toEqual(results[0]);
    },
  );

  it("are the only ones in scenes", async () => {
    const { cases } = await scenes(confined(generals, { commander: "traitors" }), THREE);
    expect(JSON.stringify(cases)).toContain('"traitors":["commander"]');
    expect(JSON.stringify(cases)).not.toContain('"traitors":["lieutenant');
  });

  it("are the only ones in simulated runs", async () => {
    const options = { guided: false, seed: 1, runs: 20 };
    expect((await simulate(oracles, options)).counterexample).toBeNull();
    const { counterexample } = await simulate(confined(oracles, "traitors"), options);
    expect(counterexample?.traitors).toEqual(["client"]);
  });

  it("make bounds skip the cells in which the role has too few nodes", async () => {
    const model = confined(generals, { commander: "traitors" });
    const report = await bounds(model, { nodes: 4, traitors: "1..2" });
    expect(report.cells.map(({ verdict }) => verdict)).toEqual(["holds-within-bounds", "n/a"]);
    const { legend } = gridTexts(gridOf(model, report, {}, () => ""));
    expect(legend.filter((line) => line.startsWith("n/a"))).toEqual([
      "n/a: traitors are confined to a role that has too few nodes for them",
    ]);
  });

  it("are named below the grid of check --all", async () => {
    const { results } = await checkAll({
      ...confined(generals, { commander: "traitors" }),
      scenarios: {
        three: { parameters: { nodes: 3, traitors: 1 } },
        four: { parameters: { nodes: 4, traitors: 1 } },
      },
      bugs: {},
    });
    expect(gridOfResults(results)).toContain("- traitors only in the role commander");
  });

  it("cannot replay a trace with other traitors", async () => {
    const report = await check(generals, THREE);
    const trace = recordedOf(report, Object.keys(generals.properties))!;
    expect(replayTrace(confined(generals, { lieutenant: "traitors" }), trace).outcome).toBe(
      "violates",
    );
    expect(() => replayTrace(confined(generals, { commander: "traitors" }), trace)).toThrow(
      "traitors: lieutenant2 cannot be a traitor: all nodes of the role lieutenant are loyal",
    );
    const lie = recordedOf(await check(oracles, { bug: "trusts-one" }), ["true-price"])!;
    const counterexample = { ...lie.counterexample, traitors: ["oracle1", "oracle2"] };
    expect(() => replayTrace(oracles, { ...lie, counterexample })).toThrow(
      "traitors: the role oracle has only 1 traitor",
    );
  });

  it("are refused by compare, which lets any server lie", async () => {
    await expect(measureTraitorTolerance(oracles, agreements[0]!, 3, check)).rejects.toThrow(
      "price-oracles confines traitors to roles",
    );
  });

  it.each([
    [{ oracel: "traitors" }, /traitors: unknown role "oracel".*oracle/],
    [{ oracle: 1 }, /traitors.oracle: expected a text, actual/],
    [{}, /traitors: it names no role/],
    [{ client: "need" }, /scenario three: the role client has 1 node, too few for 2 traitors/],
  ])("are refused if declared as %j", async (traitors, message) => {
    await expect(check(confined(oracles, traitors))).rejects.toThrow(message);
  });
});

describe("a property that sees no node of a role", () => {
  const hint = /every client is a traitor.*traitors: \{ oracle: "traitors" \}/;

  it("suggests confining the traitors if it is violated", async () => {
    expect((await check(confined(oracles, "traitors"))).warnings).toEqual([
      expect.stringMatching(hint),
    ]);
  });

  it("is vacuous if the traitors are confined to that role, and fill it", async () => {
    const observation = { oracle: () => true };
    const properties = { none: always(observation, ({ oracle }) => oracle.length === 0) };
    const model = { ...oracles, population: () => ({ oracle: 1, client: 2 }), properties };
    expect(await check(model)).toMatchObject({
      verdict: "vacuous",
      vacuity: ["none sees no node, since every oracle is a traitor"],
    });
  });

  it("is vacuous too if it observes another role, which has no nodes", async () => {
    const observation = { oracle: () => true, client: () => true };
    const properties = { none: always(observation, ({ oracle }) => oracle.length === 0) };
    const roles = { ...oracles.vocabulary.roles, idle: oracles.vocabulary.roles.client! };
    const report = await check({
      ...oracles,
      vocabulary: { ...oracles.vocabulary, roles },
      initial: { ...oracles.initial, idle: oracles.initial.client! },
      rules: { ...oracles.rules, idle: oracles.rules.client! },
      population: () => ({ oracle: 1, client: 0, idle: 2 }),
      properties,
    });
    expect(report.vacuity).toEqual(["none sees no node, since every oracle is a traitor"]);
  });

  it("is not vacuous if it also observes the history", async () => {
    const observation = { oracle: () => true, history: ({ isBad }: { isBad: boolean }) => isBad };
    const report = await check({
      ...oracles,
      vocabulary: { ...oracles.vocabulary, history: S.Struct({ isBad: S.Boolean }) },
      history: { initial: { isBad: false }, record: { client: (history) => history } },
      population: () => ({ oracle: 1, client: 2 }),
      properties: { fine: always(observation, ({ history }) => !history) },
    });
    expect(report).toMatchObject({ verdict: "holds-within-bounds", vacuity: [] });
  });

  it("does not take the history for a role of traitors", async () => {
    const { verdict, warnings } = await check({
      ...confined(oracles, Object.values(oracles.traitors!)[0]),
      vocabulary: { ...oracles.vocabulary, history: S.Struct({}) },
      history: { initial: {}, record: { client: (history) => history } },
      properties: { never: always({ history: () => false }, ({ history }) => history) },
    });
    expect([verdict, warnings]).toEqual(["violated", []]);
  });

  it("suggests it if it throws", async () => {
    const observation = { client: () => "some" };
    const properties = { named: always(observation, ({ client }) => client[0]!.length > 0) };
    const report = await check({ ...confined(oracles, "traitors"), properties });
    expect(report).toMatchObject({
      verdict: "invalid-model",
      warnings: [expect.stringMatching(hint)],
    });
  });

  it("does not suggest it for a commander who misleads the others", async () => {
    const report = await check(generals, { parameters: { nodes: 3, traitors: 1, m: 0 } });
    expect(report).toMatchObject({ counterexample: { traitors: ["commander"] }, warnings: [] });
  });
});
