/** A small model that uses every feature of asynchronous models. */
import {
  always,
  alwaysStep,
  atQuiescence,
  become,
  int,
  noDeadlock,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
  within,
  type Model,
} from "../../../models/language/protocol.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ most: int(1, 3), clients: int(1, 2) }),
  history: S.Struct({ grants: int(0, 9) }),
  roles: {
    server: {
      state: S.Struct({ holder: S.NullOr(NodeId), saved: S.NullOr(NodeId) }),
      durable: ["holder", "saved"],
      unsynced: { holder: "saved" },
      receives: { Ask: { at: int(0, "most") } },
    },
    client: {
      state: S.Struct({ asked: int(0, 3), got: S.Boolean }),
      receives: { Granted: {} },
      timers: { Lost: { peer: NodeId }, Silent: { peer: NodeId } },
      requests: { Want: {} },
      ordered: "the first is served first",
    },
  },
});

const server = rules.server({
  Ask: (node, { from }) =>
    node.holder === null ? become({ ...node, holder: from }, to(from, "Granted")) : null,
  Restart: (node) => become(node),
});
const client = rules.client({
  Granted: (node) => become({ ...node, got: true }),
  Lost: () => null,
  Silent: () => null,
  Want: ({ asked, got }, _, { nodes, parameters, quorum, everyone }) =>
    asked < parameters.most && quorum(everyone, everyone)
      ? become({ asked: asked + 1, got }, to(nodes.server, "Ask", { at: asked }))
      : null,
});

const got = observe({ client: ({ got }) => got });
const grants = observe({ history: ({ grants }) => grants });
const limits = { Want: 2, Meet: 1 };
const faults = {
  drop: { Ask: 1 },
  duplicate: 1,
  crash: { server: 1 },
  restart: 1,
  powerLoss: 1,
  suspect: 1,
  partition: { times: 1, sides: [["server"]] },
};

export const whole: Model = model({
  name: "whole",
  source: "none",
  population: ({ clients }) => ({ server: 1, client: clients }),
  defaults: { clients: () => 2 },
  figures: { requests: ({ most, clients }) => most * clients },
  initial: {
    server: () => [become({ holder: null, saved: null })],
    client: () => [become({ asked: 0, got: false }), become({ asked: 1, got: false })],
  },
  initially: within(observe({ client: ({ asked }) => asked }), ({ client }) => !client.includes(1)),
  rules: { server, client },
  joint: {
    Meet: {
      role: "client",
      with: "client",
      partners: 1,
      rule: (node, [other]) =>
        node.got && !other!.got ? { node: become(node), partners: [become(other!)] } : null,
    },
  },
  obsolete: { server: (_, { at }) => at > 9, client: { Granted: () => false } },
  quorum: (members, of) => 2 * members.size > of.length,
  history: {
    initial: { grants: 0 },
    record: { server: { Ask: ({ grants }) => ({ grants: Math.min(9, grants + 1) }) } },
  },
  properties: {
    single: always(got, ({ client }) => client.filter(Boolean).length <= 1),
    granted: sometimes(got, ({ client }) => client.includes(true)),
    counted: always(grants, ({ history }) => history < 9),
    kept: alwaysStep(got, (before, after) =>
      before.client.every((it, at) => !it || after.client[at]),
    ),
    rests: atQuiescence(got, () => true),
    ends: noDeadlock(got, () => true),
  },
  scenarios: {
    small: {
      parameters: { most: 1 },
      network: { Ask: "fifo" },
      limits,
      caps: { inFlight: 2, copies: 1 },
      perfect: ["Lost"],
      silence: ["Silent"],
      down: ["client2"],
      apart: ["client2"],
      resetsLinks: true,
      connections: {
        of: [],
        closesFirst: [],
        halfOpen: [],
        readsAfterClose: [],
        reroutesReplies: true,
      },
      within: within(got, ({ client }) => client.length < 9),
      outOfReach: [],
      unused: ["drop", "suspect", "Meet"],
      expect: { verdict: "holds-within-bounds" },
    },
    faulty: {
      parameters: { most: 1 },
      perfect: ["Lost"],
      faults,
      nightly: true,
      expect: { verdict: "violated", property: "single" },
    },
  },
  bugs: {
    greedy: {
      breaks: "kept",
      in: "small",
      length: 1,
      nightly: true,
      rules: { client: { Granted: (node) => become({ ...node, got: false }) } },
      durable: { server: ["saved", "holder"] },
      quorum: () => true,
      obsolete: { client: { Granted: () => false } },
    },
  },
});
