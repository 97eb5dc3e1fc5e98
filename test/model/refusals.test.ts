/** Tests rejection of model and scenario parts that would be ignored or are not deterministic. */
import * as Effect from "@effect/schema/Schema";
import { describe, expect, it } from "vitest";
import { check, replay } from "../../checks/index.ts";
import {
  always,
  become,
  int,
  NodeId,
  Schema as S,
  vocabulary,
  within,
  type Model,
} from "../../models/language/protocol.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    node: {
      state: S.Struct({ count: int(0, 3), saved: int(0, 3) }),
      durable: ["saved"],
      receives: { Note: {} },
      timers: { Tick: { peer: NodeId } },
      requests: { Go: {} },
    },
  },
});
const counts = observe({ node: ({ count }) => count });

const sound = model({
  name: "sound",
  source: "none",
  population: () => ({ node: 2 }),
  initial: { node: () => [become({ count: 0, saved: 0 })] },
  rules: {
    node: rules.node({
      Note: () => null,
      Tick: () => null,
      Go: (node, _, { peers }) =>
        node.count < 1 ? become({ ...node, count: 1 }, to(peers, "Note")) : null,
    }),
  },
  properties: { few: always(counts, ({ node }) => node.every((count) => count < 3)) },
  scenarios: { only: { parameters: {} } },
});

const withScenario = (bounds: object): Model => ({
  ...sound,
  scenarios: { only: { parameters: {}, ...bounds } },
});
const withRole = (parts: object): Model => {
  const node = { ...sound.vocabulary.roles["node"]!, ...parts };
  return { ...sound, vocabulary: { ...sound.vocabulary, roles: { node } } };
};

const withRule = (tag: string): object => {
  const node = { ...sound.rules["node"], [tag]: () => null };
  return { ...sound, rules: { node } };
};

describe("a scenario is rejected", () => {
  it.each([
    [{ faults: { drop: "1" } }, "faults.drop: expected a record such as { name: 1 }"],
    [{ faults: { crash: null } }, "faults.crash: expected a record"],
    [{ faults: { crash: { times: 1 } } }, 'faults.crash: unknown name "times"'],
    [{ faults: { partition: { sides: [] } } }, "faults.partition.times: expected a whole number"],
    [{ faults: { partition: { times: 1 } } }, "faults.partition.sides: expected a list of sides"],
    [
      { faults: { partition: { times: 1, sides: ["node1"] } } },
      "faults.partition.sides: expected a list of names, actual node1",
    ],
    [
      { faults: { oneWay: { times: 1, sides: [["node1", "node2"]] } } },
      "faults.oneWay.sides: a side of 2 of 2 nodes is not a partition",
    ],
    [{ faults: 5 }, "faults: expected a record"],
    [{ faults: { fall: 1 } }, 'unknown fault "fall"'],
    [{ faults: { restart: -1 } }, "faults.restart: expected a whole number"],
    [{ faults: { powerLoss: Infinity } }, "faults.powerLoss: expected a whole number"],
    [{ limits: 3 }, "limits: expected a record"],
    [{ limits: new Map([["Tick", 3]]) }, "limits: expected a record"],
    [{ caps: null }, "caps: expected a record"],
    [{ perfect: "Tick" }, "perfect: expected a list of names"],
    [{ perfect: ["Tack"] }, 'unknown timer "Tack"; did you mean "Tick"?'],
    [{ perfect: ["Tick"], silence: ["Tick"] }, "the timer Tick is in perfect and in silence"],
    [{ faults: { suspect: 1 } }, "faults.suspect: only a timer listed in perfect or silence"],
    [{ faults: { powerLoss: 1 } }, "faults.powerLoss: only a role with unsynced fields"],
    [
      { network: { Note: "set" }, faults: { duplicate: { Note: 1 } } },
      "faults.duplicate.Note: a set network already redelivers messages",
    ],
    [{ network: { Nota: "set" } }, 'unknown message "Nota"; did you mean "Note"?'],
    [{ network: { Note: "stack" } }, 'unknown network of Note "stack"'],
    [{ resetsLinks: "yes" }, "resetsLinks: expected true"],
    [{ unused: ["crush"] }, 'unknown name in unused "crush"; did you mean "crash"?'],
    [{ within: () => true }, "within: expected"],
  ])("with %j", async (bounds, message) => {
    await expect(check(withScenario(bounds))).rejects.toThrow(`scenario only: ${message}`);
  });
});

/** A schema of a user's own copy of `effect`. */
const foreign = Effect.Int as never;
const OF_ANOTHER =
  'a schema of another library; write it with import { Schema } from "strategos/model"';

describe("a model is rejected", () => {
  it("with malformed durable fields that a bug replaces", async () => {
    const bugs = { forgets: { breaks: "few", in: "only", length: 1, durable: { node: [] } } };
    await expect(
      check({ ...withRole({ durable: "saved" }), bugs }, { bug: "forgets" }),
    ).rejects.toThrow("role node, durable: expected a list of names");
  });

  it.each([
    [withRole({ durable: ["safe"] }), 'role node, durable: unknown name "safe"'],
    [withRole({ durable: "saved" }), "role node, durable: expected a list of names"],
    [withRole({ durables: ["saved"] }), 'sound: vocabulary: role node: unknown part "durables"'],
    [withRole({ orderd: "a ring" }), 'role node: unknown part "orderd"; did you mean "ordered"?'],
    [withRole({ ordered: true }), "role node: ordered: expected a text, actual true"],
    [withRole({ unsynced: { count: "saved" } }), 'role node, unsynced: unknown name "count"'],
    [{ ...sound, intial: {} }, 'sound: unknown part "intial"; did you mean "initial"?'],
    [
      { ...sound, vocabulary: { ...sound.vocabulary, synchronuos: true } },
      'sound: vocabulary: unknown part "synchronuos"; did you mean "synchronous"?',
    ],
    [
      withRole({ receives: { Note: { n: Number } } }),
      "role node: receives.Note.n: expected a schema, actual the function Number",
    ],
    [withRole({ state: { count: Number } }), "role node: state: expected a schema"],
    [withRole({ state: foreign }), `role node: state: ${OF_ANOTHER}`],
    [withRole({ receives: { Note: { n: foreign } } }), `receives.Note.n: ${OF_ANOTHER}`],
    [
      withRole({ receives: { Note: { n: S.optional(S.Int) } } }),
      "receives.Note.n: only a field of S.Struct can be optional; use S.NullOr(...)",
    ],
    [withRule("restart"), 'unknown rule of node "restart"; did you mean "Restart"?'],
    [withRule("Round"), 'unknown rule of node "Round"'],
    [
      { ...withRule("Restart"), vocabulary: withRole({ durable: undefined }).vocabulary },
      "sound: rule Restart of node: needs durable fields, or durable: []",
    ],
    [
      { ...sound, joint: { Meet: { role: "node", with: "node", partnrs: 1, rule: () => null } } },
      'joint.Meet: unknown part "partnrs"; did you mean "partners"?',
    ],
    [{ ...sound, initially: () => true }, "initially: expected within(observation, predicate)"],
    [{ ...sound, history: { initial: {} } }, "history: it has no record"],
    [{ ...sound, properties: { few: null } }, "property few: expected always(observation, predi"],
    [{ ...sound, scenarios: { only: null } }, "scenario only: expected { parameters, "],
    [{ ...sound, bugs: { odd: { braeks: "few" } } }, 'bug odd: unknown part "braeks"; did you'],
    [withScenario({ expect: { states: 5 } }), 'scenario only: unknown verdict "undefined"'],
    [
      withScenario({ expect: { verdict: "violated", property: "few", states: 5 } }),
      'scenario only: expect: unknown part "states"',
    ],
  ])("with a part of the wrong type, %#", async (wrong, message) => {
    await expect(check(wrong as Model)).rejects.toThrow(message);
  });

  const invalid = async (wrong: Model) => (await check(wrong)).problem;

  it("with an observation that is not deterministic", async () => {
    let looks = 0;
    const forgetful = observe({ node: () => looks++ % 2 === 0 });
    const properties = { few: always(forgetful, () => true) };
    expect(await invalid({ ...sound, properties })).toMatchObject({
      rule: "observation of node",
      message: "it is not deterministic: two calls return different results",
    });
    const bound = within(counts, () => looks++ % 2 === 0);
    expect(await invalid(withScenario({ within: bound }))).toMatchObject({ rule: "within" });
    expect(await invalid({ ...sound, initially: bound })).toMatchObject({ rule: "initially" });
    const initial = { node: () => [become({ count: looks++ % 2, saved: 0 })] };
    expect(await invalid({ ...sound, initial })).toMatchObject({ rule: "initial.node" });
  });

  it("with an observation of an unknown role, or a recorder for an unknown event", async () => {
    const stranger = { observation: { nobody: () => 1 }, holds: () => true };
    expect(await invalid(withScenario({ within: stranger }))).toMatchObject({
      rule: "within of only",
    });
    const history = { initial: {}, record: { node: { Nota: () => ({}) } } };
    expect(await invalid({ ...sound, history })).toMatchObject({ rule: "history.node.Nota" });
  });

  it.each([0, -1, 1.5])("with a joint step of %d partners", async (partners) => {
    const joint = { Meet: { role: "node", with: "node", partners, rule: () => null } };
    expect(await invalid({ ...sound, joint })).toMatchObject({ rule: "joint.Meet" });
  });

  it("with a joint step that returns undefined", async () => {
    const joint = { Meet: { role: "node", with: "node", rule: () => undefined as never } };
    expect(await invalid({ ...sound, joint })).toMatchObject({
      rule: "joint.Meet",
      message: expect.stringMatching(/^expected null, or an outcome/),
    });
  });
});

describe("a restart with several outcomes", () => {
  const ways = vocabulary({
    parameters: S.Struct({}),
    roles: {
      a: {
        state: S.Struct({ way: int(0, 2), seen: S.Boolean }),
        durable: [],
        receives: { Ping: { way: int(0, 2) } },
      },
    },
  });
  const seen = ways.observe({ a: ({ seen }) => seen });

  /**
   * `Restart` is disabled if `way` is 0. For 1 and 2 it reaches the same state, but sends different
   * messages.
   */
  const restarting = ways.model({
    name: "ways",
    source: "none",
    population: () => ({ a: 1 }),
    initial: { a: () => [0, 1, 2].map((way) => become({ way, seen: false })) },
    rules: {
      a: ways.rules.a({
        Ping: (node, { way }) => (way === 2 ? become({ ...node, seen: true }) : null),
        Restart: ({ way }, _, { self }) =>
          way === 0 ? null : become({ way: 0, seen: false }, ways.to(self, "Ping", { way })),
      }),
    },
    properties: { unseen: always(seen, ({ a }) => !a.includes(true)) },
    scenarios: { only: { parameters: {}, faults: { crash: 1, restart: 1 } } },
  });

  it("is replayed with the recorded outcome", async () => {
    const report = await check(restarting);
    expect(report.counterexample!.steps.map(({ action }) => action)).toEqual([
      "crash",
      "restart",
      "deliver",
    ]);
    const { counterexample, ...rest } = JSON.parse(JSON.stringify(report));
    expect(replay(restarting, { ...rest, counterexample })).toMatchObject({ outcome: "violates" });
  });
});
