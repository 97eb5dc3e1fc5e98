/** If a search hits a limit, the report names the cause of the state explosion. */
import { expect, it } from "vitest";
import {
  always,
  become,
  int,
  list,
  Schema as S,
  signed,
  vocabulary,
  type Model,
} from "../../models/language/protocol.ts";
import { textOf } from "./check-text.ts";

/** Toy model of counters: a message has up to `votes` signed votes, a request `values` values. */
const counters = (votes: number, values: number): Model => {
  const { model, observe, rules } = vocabulary({
    parameters: S.Struct({ traitors: int(0, 1) }),
    roles: {
      node: {
        state: S.Struct({ count: int(0, 3) }),
        receives: { Proof: { votes: list(signed({ yes: S.Boolean }), votes) } },
        requests: { Add: { value: int(1, values) } },
      },
    },
  });
  const next = ({ count }: { readonly count: number }) => become({ count: Math.min(3, count + 1) });
  return model({
    name: "counters",
    source: "none",
    traitors: "traitors",
    population: () => ({ node: 3 }),
    initial: { node: () => [become({ count: 0 })] },
    rules: { node: rules.node({ Proof: next, Add: next }) },
    properties: { fine: always(observe({ node: ({ count }) => count }), () => true) },
    scenarios: { one: { parameters: { traitors: 1 } } },
  });
};

it.each([
  [5, 1, "what may help: - a traitor can give the message node.Proof 63 values, and each is tried"],
  [1, 100, "what may help: - node.Add has 100 values, and each is tried"],
  [1, 2, "states; fields with most values: node.count"],
])(
  "the hint on state explosion names the cause, with %i votes and %i values: %s",
  async (votes, values, hint) => {
    expect(await textOf(counters(votes, values), { maxStates: 10 })).toContain(hint);
  },
);
