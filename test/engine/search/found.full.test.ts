/** Compares the edges of the state graph with successors computed on unpacked states. */
import { describe, expect, it } from "vitest";
import { host } from "../../../checks/base/host/host.ts";
import { successors } from "../../../checks/engine/states/successors.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { propertiesOf } from "../../../checks/model/properties/checked-property.ts";
import { CheckingSearch } from "../../../checks/engine/search/checking-search.ts";
import {
  always,
  become,
  int,
  Schema as S,
  vocabulary,
  type Model,
} from "../../../models/language/protocol.ts";
import { catalogue } from "../../../models/index.ts";
import { runs } from "../../support/tiers.ts";
import { binary, counter, graph } from "../../support/toys.ts";

const NONE = { maxStates: Infinity, maxDepth: Infinity, maxMemory: Infinity, timeout: Infinity };

const searched = async (
  model: Model,
  scenario: string | undefined,
  limits: Partial<typeof NONE> = {},
): Promise<CheckingSearch> => {
  const instance = instanceOf(model, scenario === undefined ? {} : { scenario });
  const claims = propertiesOf(instance, [], true);
  const search = new CheckingSearch(instance, claims, { ...NONE, ...limits }, host);
  await search.run({});
  return search;
};

/** Computes the expected edges with a string-keyed map, independently of the visited set. */
const expectedEdges = ({ found, tables }: CheckingSearch): readonly (readonly number[])[] => {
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

const edgesOf = ({ found }: CheckingSearch, row: number): readonly number[] => {
  const { to, begin, end } = found.edges(row);
  return [...to.subarray(begin, end)];
};

const expectEdges = (search: CheckingSearch): void => {
  // Read the edges before computing the expected ones, so that reading starts with cold memos.
  const rows = Array.from({ length: search.found.size }, (_, row) => row);
  const inOrder = rows.map((row) => edgesOf(search, row));
  const backwards = rows.toReversed().map((row) => edgesOf(search, row));
  expect(inOrder).toEqual(expectedEdges(search));
  expect(backwards.toReversed()).toEqual(inOrder);
};

describe("the edges of the state graph", () => {
  const scenarios = catalogue.flatMap((model) =>
    Object.keys(model.scenarios)
      .slice(0, runs({ usual: 2, nightly: Infinity }))
      .map((scenario) => [`${model.name} ${scenario}`, model, scenario]),
  ) as readonly (readonly [string, Model, string])[];

  it.each(scenarios)("match the successor states in %s", async (_, model, scenario) => {
    expectEdges(
      await searched(model, scenario, { maxStates: runs({ usual: 200, nightly: 1_500 }) }),
    );
  });

  it("are correct for states that take more than two words", async () => {
    const search = await searched(counter({ nodes: 24, tick: 1 }), undefined, { maxStates: 4_000 });
    expect(search.tables.cells.length).toBe(24);
    expectEdges(search);
  });

  it("are correct when they span many batches", async () => {
    expectEdges(await searched(binary(), undefined));
  });
});

/**
 * A toy model with many nodes, so that each gets few bits of a packed state, and they overflow at
 * every step.
 */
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

describe("a resumed search", () => {
  it("finds the same states if other code has computed successors in between", async () => {
    const sizes = [];
    for (const isDisturbed of [false, true]) {
      const instance = instanceOf(dials(), {});
      const search = new CheckingSearch(
        instance,
        propertiesOf(instance, undefined, true),
        NONE,
        host,
      );
      await search.run({});
      // Computing these successors interns more local states than a packed state's bit fields hold.
      if (isDisturbed)
        for (let row = 0; row < search.found.size; row++)
          expect([...successors(search.tables, search.found.columns(row))]).toHaveLength(180);
      expect(await search.deepen({})).toBe(true);
      sizes.push([search.found.size, search.generated]);
    }
    expect(sizes[1]).toEqual(sizes[0]);
  });
});

describe("the visited set", () => {
  it("finds each stored state by its vector, and no unstored state", async () => {
    const { found } = await searched(graph({ a: ["b", "c"], c: ["d"] }, { walkers: 2 }), undefined);
    for (let row = 0; row < found.size; row++) expect(found.rowOf(found.columns(row))).toBe(row);
    const [first, ...others] = found.columns(0);
    expect(found.rowOf([first! + 100, ...others])).toBe(-1);
  });
});
