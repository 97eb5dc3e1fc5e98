import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import {
  add,
  always,
  alwaysStep,
  become,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
  type Model,
} from "../../../models/language/protocol.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(1, 6) }),
  history: S.Struct({ first: S.NullOr(NodeId) }),
  roles: {
    node: {
      state: S.Struct({ heard: S.ReadonlySet(NodeId), called: S.Boolean }),
      receives: { Call: { of: NodeId } },
      requests: { Begin: {} },
    },
  },
});
/** Toy model: each node may broadcast once; receivers record the set of senders. */
const node = rules.node({
  Begin: (state, _, { self, peers }) =>
    state.called ? null : become({ ...state, called: true }, to(peers, "Call", { of: self })),
  Call: (state, { of }) =>
    state.heard.has(of) ? null : become({ ...state, heard: add(state.heard, of) }),
});
const called = observe({ node: ({ called }) => called });
const heard = observe({ node: ({ heard }) => heard.size });
const first = observe({ history: ({ first }) => first });

const calling = model({
  name: "calling",
  source: "none",
  population: ({ nodes }) => ({ node: nodes }),
  initial: { node: () => [become({ heard: empty, called: false })] },
  rules: { node },
  history: {
    initial: { first: null },
    record: { node: ({ first }, _, { self }) => ({ first: first ?? self }) },
  },
  properties: {
    "two-are-silent": always(called, (seen) => seen.node.filter((flag) => !flag).length >= 2),
    "one-is-deaf": always(heard, (seen) => seen.node.includes(0)),
    "hears-one-at-a-time": alwaysStep(heard, (_, after) => {
      const total = (some: readonly number[]): number => some.reduce((sum, one) => sum + one, 0);
      return total(after.node) < 3;
    }),
    "somebody-is-first": sometimes(first, ({ history }) => history !== null),
  },
  scenarios: {
    plain: { parameters: { nodes: 3 }, network: "set" },
    alike: { parameters: { nodes: 3 }, network: "set", symmetric: true },
  },
  bugs: {},
});
type Change = { readonly self: string } & Record<
  "before" | "after",
  { readonly heard: ReadonlySet<string>; readonly called: boolean }
>;
const inSymmetric = { scenario: "alike" };

describe("a symmetric scenario", () => {
  it("stores one state per orbit", async () => {
    const counted = { properties: ["two-are-silent"], goOn: true };
    const calls = {
      ...calling,
      rules: { node: { ...calling.rules["node"], Call: () => null } },
    } as Model;
    const plain = await check(calls, { ...counted, scenario: "plain" });
    const alike = await check(calls, { ...counted, ...inSymmetric });
    // Without symmetry reduction, a state is the set of nodes that have sent; with it, its size.
    expect([plain.states, alike.states]).toEqual([2 ** 3, 3 + 1]);
  });

  it.each(["two-are-silent", "one-is-deaf", "hears-one-at-a-time"])(
    "has the same counterexample as the unreduced search for %s",
    async (property) => {
      const options = { properties: [property] };
      const plain = await check(calling, { ...options, scenario: "plain" });
      const alike = await check(calling, { ...options, ...inSymmetric });
      expect(alike.counterexample).toEqual(plain.counterexample);
      expect(alike.verdict).toBe("violated");
    },
  );

  it("permutes node ids in the history variable together with the nodes", async () => {
    const options = { properties: ["somebody-is-first"], goOn: true };
    const plain = await check(calling, { ...options, scenario: "plain" });
    const alike = await check(calling, { ...options, ...inSymmetric });
    expect(alike.states).toBeLessThan(plain.states / 3);
    expect(alike.states).toBeGreaterThanOrEqual(plain.states / 6);
  });

  it("falls back to an unreduced search if a rule distinguishes nodes, and names the rule", async () => {
    const first = (state: object, _: unknown, { self }: { self: string }) =>
      self === "node1" ? null : become(state as never);
    const partial = {
      ...calling,
      rules: { node: { ...calling.rules["node"], Begin: first } },
    } as unknown as Model;
    const { fallbacks, states } = await check(partial, inSymmetric);
    const reason = "node.Begin distinguishes node1 and node2";
    expect(fallbacks).toEqual([{ reduction: "symmetric", property: null, reason }]);
    expect(states).toBe((await check(partial, { scenario: "plain" })).states);
  });

  it.each<[string, (id: string, change: Change) => boolean]>([
    ["reads a field only at", (id, { self, after }) => self === id && after.heard.size === 1],
    ["records only at", (id, { self, before }) => self === id && !before.called],
    ["looks in a state for", (id, { after }) => after.heard.has(id)],
  ])("detects a recorder that %s one node, whichever it is", async (_, isRecorded) => {
    const scenarios = { alike: { ...calling.scenarios["alike"]!, limits: { Begin: 1 } } };
    for (const id of ["node1", "node2", "node3"]) {
      const node = (history: object, _: unknown, change: Change) =>
        isRecorded(id, change) ? { first: change.self } : history;
      const history = { initial: { first: null }, record: { node } };
      const options = { properties: ["somebody-is-first"], goOn: true };
      const { fallbacks } = await check({ ...calling, scenarios, history } as Model, options);
      expect(fallbacks?.[0]?.reason).toMatch(/^history.node.\w+ distinguishes node/);
    }
  });

  it.each([1, 2, 3, 4])("detects a rule that names node%i of four", async (at) => {
    const Begin = (state: object, _: unknown, { self }: { self: string }) =>
      self === `node${at}` ? null : become(state as never);
    const partial = { ...calling, rules: { node: { ...calling.rules["node"], Begin } } } as Model;
    const { fallbacks } = await check(partial, { ...inSymmetric, parameters: { nodes: 4 } });
    expect(fallbacks?.[0]?.reason).toMatch(/^node.Begin distinguishes node/);
  });

  it("falls back even if a rule is asymmetric only outside the stored representatives", async () => {
    // Of the three symmetric states in which exactly one node has sent, the search stores one.
    const Begin = (state: object) => become({ ...state, called: true } as never);
    const Call = () => null;
    const Stop = (state: { called: boolean }, _: unknown, { self }: { self: string }) =>
      state.called && self !== "node1" ? become({ ...state, called: false } as never) : null;
    const stopping = {
      ...calling,
      vocabulary: {
        ...calling.vocabulary,
        roles: {
          node: { ...calling.vocabulary.roles["node"], requests: { Begin: {}, Stop: {} } },
        },
      },
      rules: { node: { Begin, Call, Stop } },
      scenarios: { alike: { ...calling.scenarios["alike"], limits: { Begin: 1 } } },
    } as unknown as Model;
    expect((await check(stopping, inSymmetric)).fallbacks?.[0]?.reason).toMatch(/^node.Stop /);
  });

  it("falls back to an unreduced search if a property distinguishes nodes", async () => {
    const byPlace = always(called, (seen) => !seen.node[0]);
    const partial = { ...calling, properties: { "first-is-silent": byPlace } } as Model;
    expect((await check(partial, inSymmetric)).fallbacks?.[0]?.reason).toMatch(
      /^property first-is-silent /,
    );
  });

  const senders = observe({ node: ({ heard }) => [...heard].join() });
  const asymmetric = (id: string, at: number) => ({
    "a node id in the history": always(first, ({ history }) => history !== id),
    "a node id at a position": always(senders, ({ node }) => node[(at + 1) % 4] !== id),
    "an observation that reads self": always(
      observe({ node: ({ called }, { self }) => called && self === id }),
      ({ node }) => !node.includes(true),
    ),
    "an observation that compares ids": always(
      observe({ node: ({ heard }) => heard.size === 1 && heard.has(id as NodeId) }),
      ({ node }) => !node.includes(true),
    ),
    "a step at a position": alwaysStep(called, (a, b) => a.node[at] === b.node[at]),
  });

  it.each(Object.keys(asymmetric("", 0)))("detects %s, whichever node it names", async (name) => {
    for (const at of [0, 1, 2, 3]) {
      const scenarios = { alike: { ...calling.scenarios["alike"]!, limits: { Begin: 1 } } };
      const properties = asymmetric(`node${at + 1}`, at);
      const { verdict, fallbacks } = await check(
        { ...calling, scenarios, properties },
        { properties: [name], parameters: { nodes: 4 } },
      );
      expect([verdict, fallbacks?.[0]?.reason]).toEqual([
        "violated",
        expect.stringContaining(`property ${name} distinguishes node`),
      ]);
    }
  });

  it.each([1, 2, 3, 4, 5, 6])("detects a property that names node%i of six", async (at) => {
    // Only two states are stored, so most ids occur only in their images.
    const silent = {
      ...calling,
      rules: { node: { ...calling.rules["node"], Call: () => null } },
      properties: { named: always(first, ({ history }) => history !== `node${at}`) },
      scenarios: { alike: { ...calling.scenarios["alike"]!, limits: { Begin: 1 } } },
    } as Model;
    const { verdict, fallbacks } = await check(silent, { parameters: { nodes: 6 } });
    expect([verdict, fallbacks?.[0]?.reduction]).toEqual(["violated", "symmetric"]);
  });

  it("is rejected if no nodes are interchangeable, or partitions name them", async () => {
    const withNodes = (nodes: number) => check(calling, { ...inSymmetric, parameters: { nodes } });
    const alike = calling.scenarios["alike"]!;
    const alone = { alike: { ...alike, parameters: { ...alike.parameters, nodes: 1 } } };
    const refused = "no two nodes are interchangeable";
    await expect(check({ ...calling, scenarios: alone })).rejects.toThrow(refused);
    // Symmetry with a single node is allowed if the node count is an override, as in `bounds`.
    expect((await withNodes(1)).verdict).not.toBe("invalid-model");
    const sides = { partition: { times: 1, sides: [["node1"]] } };
    const scenario = { ...alike, faults: sides };
    const named = { ...calling, scenarios: { alike: scenario } } as Model;
    await expect(check(named)).rejects.toThrow("its partitions name their sides");
  });
});

describe("symmetry reduction steps aside if the image of a state is no state of the model", () => {
  const Backup = NodeId.pipe(S.filter((id) => id !== "node3"));
  const toy = vocabulary({
    parameters: S.Struct({}),
    roles: {
      node: {
        state: S.Struct({ steps: int(0, 1), backup: S.Union(Backup, S.Literal("none")) }),
        receives: { Note: {} },
        requests: { Go: {} },
      },
    },
  });
  const checked = (backup: string, obsolete = {}) =>
    check(
      toy.model({
        name: "toy",
        source: "a toy",
        population: () => ({ node: 3 }),
        initial: { node: () => [become({ steps: 0, backup: backup as NodeId })] },
        rules: {
          node: toy.rules.node({
            Go: ({ steps }, _, { peers }) =>
              steps === 0 ? become({ steps: 1, backup: "none" }, toy.to(peers, "Note")) : null,
            Note: () => null,
          }),
        },
        obsolete,
        properties: { any: always(toy.observe({ node: ({ steps }) => steps }), () => true) },
        scenarios: { one: { parameters: {}, symmetric: true } },
      }),
    );
  const plain = {
    verdict: "holds-within-bounds",
    states: 8,
    fallbacks: [{ reduction: "symmetric" }],
  };

  it("because a message is obsolete at one node only", async () => {
    const isFirst = (_: object, __: object, { self }: { self: string }) => self === "node1";
    expect(await checked("none", { node: isFirst })).toMatchObject(plain);
  });

  it("because a schema excludes one node", async () => {
    expect(await checked("node2")).toMatchObject(plain);
  });
});
