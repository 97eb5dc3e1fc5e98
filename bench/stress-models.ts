/**
 * Stress models, each extreme in one dimension, to expose engine structures that only suit typical
 * models: a hub, a chain and a fan-out.
 *
 * Source    None: they are benchmarks, and their state counts have closed forms.
 * Network   delivers every message once, in any order.
 * Left out  Everything else.
 */
import { Schema as S } from "@effect/schema";
import {
  add,
  become,
  empty,
  int,
  NodeId,
  sometimes,
  vocabulary,
} from "../models/language/protocol.ts";
import type { Model } from "../models/language/protocol.ts";

/**
 * Each of n senders sends one message to the hub. The hub has as many pairs of local state and
 * inbox as there are global states: 3^n.
 */
const hub = (): Model => {
  const { model, observe, rules, to } = vocabulary({
    parameters: S.Struct({ senders: int(1, 20) }),
    roles: {
      collector: { state: S.Struct({ heard: S.ReadonlySet(NodeId) }), receives: { Told: {} } },
      sender: { state: S.Struct({ phase: S.Literal("idle", "done") }), requests: { Tell: {} } },
    },
  });
  const heard = observe({ collector: (node, { nodes }) => nodes.sender.length - node.heard.size });
  return model({
    name: "hub",
    source: "none",
    population: ({ senders }) => ({ collector: 1, sender: senders }),
    initial: {
      collector: () => [become({ heard: empty })],
      sender: () => [become({ phase: "idle" })],
    },
    rules: {
      collector: rules.collector({
        Told: (node, { from }) => become({ heard: add(node.heard, from) }),
      }),
      sender: rules.sender({
        Tell: (node, _, { nodes }) =>
          node.phase === "idle" ? become({ phase: "done" }, to(nodes.collector, "Told")) : null,
      }),
    },
    properties: { "all-are-heard": sometimes(heard, ({ collector }) => collector[0] === 0) },
    scenarios: {
      "senders-9": { parameters: { senders: 9 } },
      "senders-13": { parameters: { senders: 13 } },
    },
  });
};

/**
 * An odometer with one node per decimal digit: one state per BFS level, and few local states. A
 * wheel that advances triggers the lowest wheel again; a wheel that wraps around sends a carry to
 * the next.
 */
const chain = (): Model => {
  const { model, observe, rules, to } = vocabulary({
    parameters: S.Struct({ wheels: int(1, 7) }),
    roles: {
      wheel: { state: S.Struct({ digit: int(0, 9) }), receives: { Turn: {}, Turned: {} } },
    },
  });
  const full = observe({ wheel: ({ digit }) => digit === 9 });
  return model({
    name: "chain",
    source: "none",
    population: ({ wheels }) => ({ wheel: wheels }),
    initial: {
      wheel: ({ self, nodes }) => [
        become({ digit: 0 }, ...(self === nodes.wheel[0] ? [to(self, "Turn")] : [])),
      ],
    },
    rules: {
      wheel: rules.wheel({
        Turn: ({ digit }, _, { self, nodes }) => {
          if (digit < 9) return become({ digit: digit + 1 }, to(nodes.wheel[0]!, "Turned"));
          const next = nodes.wheel[nodes.wheel.indexOf(self) + 1];
          return next === undefined ? null : become({ digit: 0 }, to(next, "Turn"));
        },
        Turned: (node, _, { self }) => become(node, to(self, "Turn")),
      }),
    },
    properties: { "comes-round": sometimes(full, ({ wheel }) => wheel.every((is) => is)) },
    scenarios: {
      "wheels-4": { parameters: { wheels: 4 } },
      "wheels-6": { parameters: { wheels: 6 } },
    },
  });
};

/** A single counter: every global state has a new local state, and so costs a rule call. */
const locals = (): Model => {
  const { model, observe, rules } = vocabulary({
    parameters: S.Struct({ length: int(1, 10_000_000) }),
    roles: {
      counter: { state: S.Struct({ count: int(1, "length") }), timers: { Tick: {} } },
    },
  });
  const ends = observe({ counter: ({ count }, { parameters }) => count === parameters.length });
  return model({
    name: "locals",
    source: "none",
    population: () => ({ counter: 1 }),
    initial: { counter: () => [become({ count: 1 })] },
    rules: {
      counter: rules.counter({
        Tick: ({ count }, _, { parameters }) =>
          count < parameters.length ? become({ count: count + 1 }) : null,
      }),
    },
    properties: { "reaches-its-end": sometimes(ends, ({ counter }) => counter[0] === true) },
    scenarios: {
      "length-1000": { parameters: { length: 1_000 } },
      "length-1000000": { parameters: { length: 1_000_000 } },
    },
  });
};

/**
 * A stress model with a large fan-out: one node chooses among many numbers, at each value of a
 * clock. It has only two local states, but its rule runs for every pair of local state and number.
 */
const fan = (): Model => {
  const { model, observe, rules, to } = vocabulary({
    parameters: S.Struct({ width: int(1, 1_000_000), hours: int(0, 100) }),
    roles: {
      asked: {
        state: S.Struct({ phase: S.Literal("idle", "done") }),
        requests: { Choose: { number: int(1, "width") } },
      },
      clock: { state: S.Struct({ hour: int(0, "hours") }), timers: { Strike: {} } },
      told: {
        state: S.Struct({ number: int(0, "width") }),
        receives: { Chosen: { number: int(1, "width") } },
      },
    },
  });
  const last = observe({ told: ({ number }, { parameters }) => number === parameters.width });
  return model({
    name: "fan",
    source: "none",
    population: () => ({ asked: 1, clock: 1, told: 1 }),
    initial: {
      asked: () => [become({ phase: "idle" })],
      clock: () => [become({ hour: 0 })],
      told: () => [become({ number: 0 })],
    },
    rules: {
      asked: rules.asked({
        Choose: ({ phase }, { number }, { nodes }) =>
          phase === "idle" ? become({ phase: "done" }, to(nodes.told, "Chosen", { number })) : null,
      }),
      clock: rules.clock({
        Strike: ({ hour }, _, { parameters }) =>
          hour < parameters.hours ? become({ hour: hour + 1 }) : null,
      }),
      told: rules.told({ Chosen: (_, { number }) => become({ number }) }),
    },
    properties: { "hears-the-last": sometimes(last, ({ told }) => told[0] === true) },
    scenarios: {
      "width-1000": { parameters: { width: 1_000, hours: 2 } },
      "width-100000": { parameters: { width: 100_000, hours: 12 } },
    },
  });
};

export const stressModels: Readonly<Record<"hub" | "chain" | "locals" | "fan", Model>> = {
  hub: hub(),
  chain: chain(),
  locals: locals(),
  fan: fan(),
};
