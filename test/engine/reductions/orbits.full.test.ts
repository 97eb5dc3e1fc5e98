/** Symmetry reduction stores exactly one state of each orbit, in groups of any size. */
import { describe, expect, it } from "vitest";
import { hasSymmetricStart } from "../../../checks/analyses/check/fallback.ts";
import { host } from "../../../checks/base/host/host.ts";
import { verifyCountedVotes } from "../../../checks/engine/reductions/votes/counted-votes.ts";
import { CheckingSearch } from "../../../checks/engine/search/checking-search.ts";
import { tablesOf } from "../../../checks/engine/states/tables.ts";
import { check } from "../../../checks/index.ts";
import { instanceOf, instanceWithout } from "../../../checks/model/instance.ts";
import { propertiesOf, readsHistory } from "../../../checks/model/properties/checked-property.ts";
import { catalogue } from "../../../models/index.ts";
import {
  add,
  always,
  become,
  empty,
  int,
  list,
  NodeId,
  Peer,
  Schema as S,
  vocabulary,
  type Model,
  type Scenario,
} from "../../../models/language/protocol.ts";
import reliableBroadcast from "../../../models/traitors/reliable-broadcast.ts";
import twoPhase from "../../reference/two-phase.ts";
import { runs } from "../../support/tiers.ts";

const NONE = { maxStates: Infinity, maxDepth: Infinity, maxMemory: Infinity, timeout: Infinity };

const searched = async (model: Model, scenario: string, isSymmetric: boolean) => {
  const written = instanceOf(model, { scenario });
  const instance = isSymmetric ? written : instanceWithout(written, ["symmetric"]);
  const properties = propertiesOf(instance, undefined, true);
  const tables = tablesOf(instance, readsHistory(instance, properties), isSymmetric);
  const search = new CheckingSearch(instance, properties, NONE, host, [], tables);
  await search.run({ goOn: true });
  return search;
};

/** Enumerates the orbit of each stored state, and expects that state to represent every member. */
const sumOfOrbitSizes = ({ found, tables: { symmetry } }: CheckingSearch): number => {
  let sum = 0;
  for (let row = 0; row < found.size; row++) {
    const orbit = new Map([[found.columns(row).join(), found.columns(row)]]);
    for (const member of orbit.values())
      for (const { permutation } of symmetry!.generators) {
        const image = symmetry!.image(member, permutation);
        orbit.set(image.join(), image);
      }
    expect(new Set(Array.from(orbit.values(), (id) => found.rowOf(id)))).toEqual(new Set([row]));
    sum += orbit.size;
  }
  return sum;
};

const managers = (rms: number, properties = twoPhase.properties): Model => ({
  ...twoPhase,
  properties,
  scenarios: { "rms-3": { parameters: { rms }, network: "set", symmetric: true } },
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(2, 16), degree: int(0, 15), isMutual: S.Boolean }),
  history: S.Struct({ queue: list(NodeId, 16) }),
  roles: {
    node: {
      state: S.Struct({ next: S.ReadonlySet(NodeId), isQueued: S.Boolean }),
      receives: { Name: { of: NodeId } },
      requests: { Point: { at: Peer }, Tell: { whom: Peer, of: NodeId }, Queue: {} },
    },
  },
});
const queued = observe({ node: ({ isQueued }) => isQueued });

/** Nodes that refer to each other: by edges, messages or a queue, as the scenario's limits allow. */
const graphs = (
  parameters: { nodes: number; degree: number; isMutual: boolean },
  bounds: object = {},
): Model =>
  model({
    name: "graphs",
    source: "none",
    population: ({ nodes }) => ({ node: nodes }),
    initial: { node: () => [become({ next: empty, isQueued: false })] },
    rules: {
      node: rules.node({
        Point: (node, { at }, { parameters: { isMutual, degree } }) =>
          isMutual || node.next.size === degree
            ? null
            : become({ ...node, next: add(node.next, at) }),
        Tell: (node, { whom, of }) => become(node, to(whom, "Name", { of })),
        Name: (node) => become(node),
        Queue: (node) => (node.isQueued ? null : become({ ...node, isQueued: true })),
      }),
    },
    joint: {
      Link: {
        role: "node",
        with: "node",
        partners: 1,
        when: ({ next }, { parameters: { isMutual, degree } }) => isMutual && next.size < degree,
        rule: (node, [other], { partners }, { self, parameters: { degree } }) =>
          other!.next.size === degree
            ? null
            : {
                node: become({ ...node, next: add(node.next, partners[0]!) }),
                partners: [become({ ...other!, next: add(other!.next, self) })],
              },
      },
    },
    history: {
      initial: { queue: [] },
      record: { node: { Queue: ({ queue }, _, { self }) => ({ queue: [...queue, self] }) } },
    },
    properties: { "is-a-flag": always(queued, ({ node }) => node.length > 0) },
    scenarios: { all: { parameters, symmetric: true, limits: { Tell: 0, Queue: 0 }, ...bounds } },
    bugs: {},
  });

describe("the sizes of the stored orbits add up to the states of the plain search", () => {
  const expectSum = async (model: Model, scenario: string): Promise<void> => {
    const sum = sumOfOrbitSizes(await searched(model, scenario, true));
    expect(sum).toBe((await searched(model, scenario, false)).found.size);
  };

  const isSmall = (expected: Scenario["expect"]): boolean =>
    expected?.verdict === "holds-within-bounds" &&
    (expected.states ?? Infinity) < runs({ usual: 1_000, nightly: 20_000 });
  const scenarios = catalogue.flatMap((entry) =>
    Object.entries(entry.scenarios)
      // These searches ignore `reduce`, so the states pinned with it say nothing about their size.
      .filter(([, { symmetric, reduce, expect }]) => symmetric && !reduce && isSmall(expect))
      .filter(([scenario]) => hasSymmetricStart(instanceOf(entry, { scenario })))
      .slice(0, runs({ usual: 1, nightly: Infinity }))
      .map(([scenario]) => [entry.name, scenario, entry] as const),
  );

  it.each(scenarios)("in %s, %s", (_, scenario, one) => expectSum(one, scenario));

  it.each(["bag", "fifo"])("if messages in a %s name nodes", (network) =>
    expectSum(
      graphs({ nodes: 3, degree: 0, isMutual: false }, { network, limits: { Tell: 3, Queue: 0 } }),
      "all",
    ),
  );

  it("if links are cut", () => {
    const faults = { partition: 1, oneWay: 1 };
    return expectSum(graphs({ nodes: 4, degree: 1, isMutual: true }, { faults }), "all");
  });

  it("in two-phase commit with 12 resource managers", async () => {
    const { found, tables } = await searched(managers(12), "rms-3", true);
    const { nodes } = tables.instance;
    const identity = [...nodes.keys()];
    let sum = 0;
    for (let row = 0; row < found.size; row++) {
      const columns = found.columns(row);
      // Here only exchanges of twins fix a state, and sorting has made twins adjacent.
      let [size, twins] = [1, 1];
      for (let rm = 2; rm < nodes.length; rm++) {
        const image = tables.symmetry!.image(columns, identity.with(rm - 1, rm).with(rm, rm - 1));
        twins = image.join() === columns.join() ? twins + 1 : 1;
        size = (size * rm) / twins;
      }
      sum += size;
    }
    // The closed form gives TLC's counts: 288 for three resource managers, 8,832 for five.
    expect([found.size, sum]).toEqual([6_656, 6 ** 12 + 4 ** 12 + 2 ** 12]);
    expect(tables.symmetry!.verification.sampled).toEqual(new Set());
  });
});

describe("nodes that refer to each other", () => {
  it.each([
    ["graphs (OEIS A000088)", { nodes: 7, degree: 6, isMutual: true }, 1_044],
    ["directed graphs (OEIS A000273)", { nodes: 4, degree: 3, isMutual: false }, 218],
    [
      "functions, a node without an edge being a fixed point (OEIS A001372)",
      { nodes: 7, degree: 1, isMutual: false },
      343,
    ],
    ["matchings", { nodes: 16, degree: 1, isMutual: true }, 9],
    ["graphs of degree at most 2 (OEIS A003292)", { nodes: 9, degree: 2, isMutual: true }, 70],
  ])("have one state for each of the unlabelled %s", async (_, parameters, count) => {
    const { states, fallbacks } = await check(graphs(parameters));
    expect({ states, fallbacks }).toEqual({ states: count, fallbacks: undefined });
  });
});

it("counted votes are verified on all inboxes of the plain search", async () => {
  const plain = await searched(reliableBroadcast, "counted-votes", false);
  const reduced = await searched(reliableBroadcast, "counted-votes", true);
  await verifyCountedVotes(
    reduced,
    [],
    { needsProgress: false, isExhaustive: false, orbit: 1 },
    () => Promise.resolve(false),
  );
  for (const [node, { size }] of plain.tables.cells.entries())
    expect(reduced.tables.cells[node]!.size).toBeGreaterThanOrEqual(size);
});

describe("a large group", () => {
  const phases = Object.values(twoPhase.properties)[0]!.observation;

  it("finds a violation, and a path to it that replays", async () => {
    const bug = "commits-when-one-is-prepared";
    const { property, counterexample, fallbacks } = await check(managers(10), { bug });
    expect([property, counterexample?.steps.length, fallbacks]).toEqual([
      "consistent",
      5,
      undefined,
    ]);
  });

  it("is not used if a property fails in only one arrangement of the nodes", async () => {
    const rare = "working prepared working working aborted working working prepared";
    const holds = ({ rm }: { rm: readonly string[] }): boolean => rm.join(" ") !== rare;
    const properties = { rare: { kind: "always", observation: phases, holds } } as const;
    const { verdict, fallbacks } = await check(managers(8, properties));
    expect(verdict).toBe("violated");
    expect(fallbacks?.[0]?.reason).toMatch(/^property rare distinguishes /);
  });

  it("names the assumption if the orbits of rules and properties are too large to verify", async () => {
    const queues = graphs({ nodes: 10, degree: 0, isMutual: false }, { limits: { Tell: 0 } });
    const waiting = observe({ history: ({ queue }) => queue });
    const properties = { short: always(waiting, ({ history }) => history.length <= 10) };
    const { verdict, states, assumptions } = await check({ ...queues, properties });
    expect([verdict, states]).toEqual(["holds-within-bounds", 11]);
    expect(assumptions?.map((text) => text.split(" (")[0]).toSorted()).toEqual([
      "the properties are symmetric",
      "the rules are symmetric",
    ]);
  });
});
