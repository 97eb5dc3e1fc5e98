/** Toy models as source text, so that a test can edit one as a user would. */
import { runInThisContext } from "node:vm";
import * as language from "../../../models/language/protocol.ts";

type Edit = readonly [before: string, after: string];

/** Evaluates a model's text, after replacing every occurrence of each edit's `before`. */
export const modelOf = (text: string, ...edits: readonly Edit[]): language.Model => {
  const edited = edits.reduce((source, [before, after]) => {
    if (!source.includes(before)) throw new Error(`the model has no ${before}`);
    return source.replaceAll(before, after);
  }, text);
  const names = Object.keys(language).join(", ");
  return runInThisContext(`({ ${names}, Schema: S }) => {{${edited}}}`)(language);
};

/** A saga that gives up on an order, although the bank may still charge it. */
export const SAGA = `
const order = int(1, 2);
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ patience: int(0, 1) }),
  history: S.Struct({ placed: int(0, 2) }),
  roles: {
    saga: {
      state: S.Struct({ open: S.ReadonlySet(order), cancelled: S.ReadonlySet(order) }),
      requests: { Place: { order } },
      timers: { GiveUp: { order } },
      receives: { Done: { order } },
    },
    bank: { state: S.Struct({ charged: S.ReadonlySet(order) }), durable: ["charged"], receives: { Charge: { order } } },
  },
});
const place = (node, { order }, { nodes }) =>
  node.open.has(order) || node.cancelled.has(order)
    ? null
    : become({ ...node, open: add(node.open, order) }, to(nodes.bank, "Charge", { order }));
const giveUp = (node, { order }, { parameters }) =>
  node.open.has(order) && parameters.patience === 0
    ? become({ ...node, open: remove(node.open, order), cancelled: add(node.cancelled, order) })
    : null;
const charge = (node, { from, order }) =>
  oneOf({
    accepted: become({ ...node, charged: add(node.charged, order) }, to(from, "Done", { order })),
    declined: become(node),
  });
const seen = observe({ saga: (node) => node.cancelled, bank: (node) => node.charged });
return model({
  name: "orders",
  source: "a test",
  defaults: { patience: () => 0 },
  population: () => ({ saga: 1, bank: 1 }),
  initial: { saga: () => [become({ open: empty, cancelled: empty })], bank: () => [become({ charged: empty })] },
  rules: { saga: { Place: place, GiveUp: giveUp, Done: (node) => become(node) }, bank: { Charge: charge } },
  history: { initial: { placed: 0 }, record: { saga: { Place: ({ placed }) => ({ placed: placed + 1 }) } } },
  properties: {
    refunded: always(seen, (all) => [...all.bank[0]].every((id) => !all.saga[0].has(id))),
    charges: sometimes(seen, (all) => all.bank[0].size > 0),
  },
  scenarios: {
    one: { parameters: {}, faults: { crash: 1, restart: 1 } },
    ordered: { parameters: {}, network: "fifo" },
  },
});`;

/** Nodes with a countdown, a joint step and several starts, under each kind of fault. */
export const PEERS = `
const bit = int(0, 1);
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    peer: {
      state: S.Struct({ bit, left: countdown(2), cache: bit }),
      durable: ["bit"],
      unsynced: {},
      requests: { Tell: {} },
      receives: { Bit: { bits: S.ReadonlySet(bit) } },
    },
  },
});
const tell = (node, peers) => [0, 1].map((bit) => to(peers, "Bit", { bits: new Set([bit]) }));
return model({
  name: "peers",
  source: "a test",
  population: () => ({ peer: 2 }),
  initial: {
    peer: ({ peers }) => [
      become({ bit: 0, left: 2, cache: 0 }),
      become({ bit: 1, left: 2, cache: 1 }),
      become({ bit: 1, left: 2, cache: 1 }, to(peers, "Bit", { bits: empty })),
    ],
  },
  rules: {
    peer: {
      Tell: (node, _, { peers }) => become({ ...node, left: 2 }, ...tell(node, peers)),
      Bit: (node, { bits }) => (bits.has(node.bit) ? become(node) : null),
    },
  },
  joint: {
    Copy: {
      role: "peer",
      with: "peer",
      partners: 1,
      rule: (node, [other]) => (node.bit > other.bit ? { node: become(node), partners: [become(node)] } : null),
    },
  },
  properties: { any: always(observe({ peer: ({ bit }) => bit }), () => true) },
  scenarios: {
    nodes: { parameters: {}, limits: { Tell: 2 }, faults: { crash: 1, crashMidStep: 1, restart: 2, pause: 1, drift: 1 } },
    links: { parameters: {}, limits: { Tell: 2 }, network: "fifo", faults: { drop: 1, duplicate: 1, partition: 1, oneWay: 1 } },
    sockets: { parameters: {}, limits: { Tell: 2 }, network: "fifo", faults: { disconnect: 2 } },
    timely: { parameters: {}, limits: { Tell: 2 }, delay: 2, timely: "eventually" },
  },
});`;

/** A host that acknowledges a file without fsync. */
export const FILES = `
const fs = fileSystem(["config", "temp"], S.Literal("old", "new"));
const { model, observe } = vocabulary({
  parameters: S.Struct({}),
  roles: { host: fs.role({ state: S.Struct({ done: S.Boolean }), durable: ["done"], requests: { Save: {} } }) },
});
const save = (node) => fs.rename(fs.write(fs.create(node, "temp"), "temp", "new"), "temp", "config");
return model({
  name: "files",
  source: "a test",
  population: () => ({ host: 1 }),
  initial: { host: () => [become({ done: false, ...fs.initial({ config: ["old"] }) })] },
  rules: { host: { Save: (node) => (node.done ? null : become({ ...save(node), done: true })), WriteBack: fs.writeBack } },
  properties: {
    atomic: always(observe({ host: (node) => fs.read(node, "config")?.join() ?? "" }), ({ host }) => ["old", "new"].includes(host[0])),
  },
  scenarios: { power: { parameters: {}, faults: { crash: 1, powerLoss: 1, restart: 1 } } },
});`;

/** A controller that does not list again when its watch breaks, and a user who deletes a pod. */
export const PODS = `
const Name = S.Literal("a", "b");
const { model, observe, stores: { pods } } = vocabulary({
  parameters: S.Struct({}),
  stores: { pods: { key: Name, value: S.Literal("running") } },
  roles: {
    controller: { state: S.Struct({ cache: S.ReadonlySet(Name) }), durable: [] },
    user: { state: S.Struct({}), requests: { Remove: {} } },
  },
});
const ignore = (node) => become(node);
const list = (node) => become(node, pods.list());
const names = observe({ controller: ({ cache }) => cache.size, pods: ({ values }) => values.size });
return model({
  name: "controller",
  source: "a test",
  population: () => ({ controller: 1, user: 1 }),
  initial: { pods: () => [["a", "running"]], controller: () => [list({ cache: empty })], user: () => [become({})] },
  rules: {
    controller: {
      PodsListed: (_, { values, revision }) => become({ cache: new Set(values.keys()) }, pods.watch({ after: revision })),
      PodsChanged: ({ cache }, { changes: [{ key }] }) => become({ cache: remove(cache, key) }),
      PodsWatchBroken: ignore,
      PodsFailed: list,
      Restart: list,
    },
    user: { Remove: (node) => become(node, pods.delete("a")), PodsDeleted: ignore, PodsFailed: ignore },
  },
  properties: { current: eventuallyAlways(names, (all) => all.controller[0] === all.pods[0]) },
  scenarios: { faulty: { parameters: {}, limits: { Remove: 1 }, faults: { brokenWatch: 1, lostReply: 1, staleList: 1, crash: 1, restart: 1 } } },
});`;
