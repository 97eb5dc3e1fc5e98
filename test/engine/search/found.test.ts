/** The graph that a search has found, against its transitions worked out column by column. */
import { Schema as S } from "@effect/schema";
import { describe, expect, it } from "vitest";
import { host } from "../../../checks/base/host/host.ts";
import { successors } from "../../../checks/engine/states/path.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { claimsOf } from "../../../checks/model/properties/claims.ts";
import { JudgedSearch } from "../../../checks/engine/search/judged-search.ts";
import { always, become, int, vocabulary, type Model } from "../../../models/language/protocol.ts";
import { catalogue } from "../../../models/index.ts";
import { sized } from "../../support/night.ts";
import { binary, counter, graph } from "../../support/toys.ts";

const NONE = { maxStates: Infinity, maxDepth: Infinity, maxMemory: Infinity, timeout: Infinity };

const searched = async (
  model: Model,
  scenario: string | undefined,
  limits: Partial<typeof NONE> = {},
): Promise<JudgedSearch> => {
  const instance = instanceOf(model, scenario === undefined ? {} : { scenario });
  const claims = claimsOf(instance, [], true);
  const search = new JudgedSearch(instance, claims, { ...NONE, ...limits }, host);
  await search.run({});
  return search;
};

/** By text, which shares nothing with the visited set. */
const expectedEdges = ({ found, tables }: JudgedSearch): readonly (readonly number[])[] => {
  const rows = Array.from({ length: found.size }, (_, row) => row);
  const byText = new Map(rows.map((row) => [found.columns(row).join(), row]));
  return rows.map((row) =>
    found.isOutside(row)
      ? []
      : [...successors(tables, found.columns(row))].map(
          ({ columns }) => byText.get(columns.join()) ?? -1,
        ),
  );
};

const edgesOf = ({ found }: JudgedSearch, row: number): readonly number[] => {
  const { to, begin, end } = found.edges(row);
  return [...to.subarray(begin, end)];
};

const expectEdges = (search: JudgedSearch): void => {
  // First those that are read: reading must not depend on what others have derived.
  const rows = Array.from({ length: search.found.size }, (_, row) => row);
  const inOrder = rows.map((row) => edgesOf(search, row));
  const backwards = rows.toReversed().map((row) => edgesOf(search, row));
  expect(inOrder).toEqual(expectedEdges(search));
  expect(backwards.toReversed()).toEqual(inOrder);
};

describe("the edges of a graph", () => {
  const scenarios = catalogue.flatMap((model) =>
    Object.keys(model.scenarios)
      .slice(0, sized(2, Infinity))
      .map((scenario) => [`${model.name} ${scenario}`, model, scenario]),
  ) as readonly (readonly [string, Model, string])[];

  it.each(scenarios)("lead where the actions of %s lead", async (_, model, scenario) => {
    expectEdges(await searched(model, scenario, { maxStates: sized(200, 1_500) }));
  });

  it("are told of rows that take more than two words", async () => {
    const search = await searched(counter({ nodes: 24, tick: 1 }), undefined, { maxStates: 4_000 });
    expect(search.tables.cells.length).toBe(24);
    expectEdges(search);
  });

  it("are as many as fill many batches", async () => {
    expectEdges(await searched(binary(), undefined));
  });
});

/** Many nodes, so that their columns are narrow, and each has new states at every step. */
const dials = (): Model => {
  const { model, observe, rules } = vocabulary({
    parameters: S.Struct({}),
    roles: { dial: { state: S.Struct({ at: int(0, 99) }), requests: { Turn: { by: int(1, 9) } } } },
  });
  const places = observe({ dial: ({ at }) => at });
  return model({
    name: "dials",
    source: "a safe",
    population: () => ({ dial: 20 }),
    initial: { dial: () => [become({ at: 0 })] },
    rules: { dial: rules.dial({ Turn: ({ at }, { by }) => become({ at: at + by }) }) },
    properties: { idle: always(places, ({ dial }) => dial.every((at) => at === 0)) },
    scenarios: { only: { parameters: {} } },
  });
};

describe("a search that goes on", () => {
  it("finds the same after others have derived what comes next", async () => {
    const sizes = [];
    for (const isDisturbed of [false, true]) {
      const instance = instanceOf(dials(), {});
      const search = new JudgedSearch(instance, claimsOf(instance, undefined, true), NONE, host);
      await search.run({});
      // Nodes have more states than their columns had room for.
      if (isDisturbed)
        for (let row = 0; row < search.found.size; row++)
          expect([...successors(search.tables, search.found.columns(row))]).toHaveLength(180);
      expect(await search.deepen({})).toBe(true);
      sizes.push([search.found.size, search.generated]);
    }
    expect(sizes[1]).toEqual(sizes[0]);
  });
});

describe("a state", () => {
  it("is found by its columns, and no other is", async () => {
    const { found } = await searched(graph({ a: ["b", "c"], c: ["d"] }, { walkers: 2 }), undefined);
    for (let row = 0; row < found.size; row++) expect(found.rowOf(found.columns(row))).toBe(row);
    const [first, ...others] = found.columns(0);
    expect(found.rowOf([first! + 100, ...others])).toBe(-1);
  });
});
