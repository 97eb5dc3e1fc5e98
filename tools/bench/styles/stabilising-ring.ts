/**
 * This is Dijkstra's self-stabilising token ring, in which each node reports its counter to its successor.
 * The counters start with any values, so there may be many tokens at first.
 * No step adds a token, and a member with a token always has a report on its way.
 */
import {
  always,
  alwaysStep,
  become,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const Counter = int(0, "values - 1");

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(3, 7), values: int(2, 12) }),
  roles: {
    member: {
      state: S.Struct({ counter: Counter }),
      receives: { Report: { counter: Counter } },
      ordered: "they form a ring, whose first member has a rule of its own",
    },
  },
});

const successor = <Id>(ring: readonly Id[], self: Id) =>
  ring[(ring.indexOf(self) + 1) % ring.length]!;

/** The first member has a token if its counter equals its predecessor's, and any other if it differs. */
const hasToken = (first: boolean, own: number, previous: number) =>
  first ? own === previous : own !== previous;

const member = rules.member({
  Report: (node, report, { self, nodes, parameters }) => {
    const first = self === nodes.member[0];
    if (!hasToken(first, node.counter, report.counter)) return become(node);
    const counter = first ? (node.counter + 1) % parameters.values : report.counter;
    return become({ counter }, to(successor(nodes.member, self), "Report", { counter }));
  },
});

const counters = observe({ member: ({ counter }) => counter });
const inboxes = observe({ member: ({ counter }, { inboxEmpty }) => ({ counter, inboxEmpty }) });
const holders = (ring: readonly number[]) =>
  ring.map((own, index) => hasToken(index === 0, own, ring.at(index - 1)!));
const tokens = (ring: readonly number[]) => holders(ring).filter(Boolean).length;

export default model({
  name: "stabilising-ring",
  source: "Dijkstra, Self-stabilizing systems in spite of distributed control (1974)",
  population: ({ nodes }) => ({ member: nodes }),
  initial: {
    member: ({ self, nodes, parameters }) =>
      Array.from({ length: parameters.values }, (_, counter) =>
        become({ counter }, to(successor(nodes.member, self), "Report", { counter })),
      ),
  },
  rules: { member },
  properties: {
    "no-stuck-token": always(inboxes, ({ member }) =>
      holders(member.map(({ counter }) => counter)).every(
        (holds, index) => !holds || !member[index]!.inboxEmpty,
      ),
    ),
    "no-new-token": alwaysStep(
      counters,
      (before, after) => tokens(after.member) <= tokens(before.member),
    ),
    "one-token": sometimes(counters, ({ member }) => tokens(member) === 1),
  },
  scenarios: {
    tiny: { parameters: { nodes: 4, values: 5 }, network: "latest" },
    small: { parameters: { nodes: 5, values: 7 }, network: "latest" },
    full: { parameters: { nodes: 6, values: 7 }, network: "latest" },
  },
});
