/** The bound on the copies of a traitor's message is named wherever it may hide a run. */
import { expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import {
  add,
  always,
  become,
  empty,
  int,
  NodeId,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";

const parameters = S.Struct({ traitors: int(0, 1) });
const scenarios = { only: { parameters: { traitors: 1 } } };

const assumptionsOf = async (model: Parameters<typeof check>[0]) => {
  const { verdict, assumed = [] } = await check(model);
  return [verdict, ...assumed.map(({ kind }) => kind)];
};

it("a correct model with an unbounded counter passes, and names the bound", async () => {
  const { model, observe, rules } = vocabulary({
    parameters,
    synchronous: true,
    roles: {
      node: {
        state: S.Struct({ voters: S.ReadonlySet(NodeId), received: S.Int }),
        receives: { Yes: {} },
      },
    },
  });
  const counting = model({
    name: "counting",
    source: "a vote with statistics",
    population: () => ({ node: 3 }),
    traitors: "traitors",
    initial: { node: () => [become({ voters: empty, received: 0 })] },
    rules: {
      node: rules.node({
        Yes: ({ voters, received }, { from, round }) =>
          round === 1 ? become({ voters: add(voters, from), received: received + 1 }) : null,
        Round: (node, { round }) => (round <= 1 ? become(node) : null),
      }),
    },
    properties: {
      noQuorum: always(observe({ node: ({ voters }) => voters.size }), ({ node }) =>
        node.every((size) => size < 2),
      ),
    },
    scenarios,
  });

  expect(await assumptionsOf(counting)).toEqual(
    expect.arrayContaining(["holds-within-bounds", "few-copies"]),
  );
});

it("a dependence on the inbox order is not ruled out if the bound hides the turn that has it", async () => {
  const { model, observe, rules, to } = vocabulary({
    parameters,
    synchronous: true,
    roles: {
      source: { state: S.Struct({}) },
      relay: { state: S.Struct({}), receives: { Ping: {} } },
      peer: { state: S.Struct({}), receives: { Ask: {} } },
      sink: {
        state: S.Struct({ copies: int(0, 3), first: S.NullOr(S.Boolean) }),
        receives: { Forward: {}, Answer: { ok: S.Boolean } },
      },
    },
  });
  const stateless = () => [become({})];
  const asking = model({
    name: "asking",
    source: "after three copies, the sink asks two peers and believes the first answer",
    population: () => ({ source: 1, relay: 1, peer: 2, sink: 1 }),
    traitors: { source: "traitors" },
    initial: {
      source: stateless,
      relay: stateless,
      peer: stateless,
      sink: () => [become({ copies: 0, first: null })],
    },
    rules: {
      source: rules.source({
        Round: (node, { round }, { nodes }) =>
          round === 0 ? become(node, to(nodes.relay, "Ping")) : null,
      }),
      relay: rules.relay({
        Ping: (node, { round }, { nodes }) =>
          round === 1 ? become(node, to(nodes.sink, "Forward")) : null,
        Round: () => null,
      }),
      peer: rules.peer({
        Ask: (node, { round, from }, { nodes, self }) =>
          from === "sink" && round === 3
            ? become(node, to(nodes.sink, "Answer", { ok: self === nodes.peer[0] }))
            : null,
        Round: () => null,
      }),
      sink: rules.sink({
        Forward: (sink, { round, from }) =>
          from === "relay" && round === 2 && sink.copies < 3
            ? become({ ...sink, copies: sink.copies + 1 })
            : null,
        Answer: (sink, { ok, from }) =>
          from !== "source" && sink.first === null ? become({ ...sink, first: ok }) : null,
        Round: (sink, { round }, { nodes }) => {
          if (round > 2) return null;
          return sink.copies === 3 ? become(sink, to(nodes.peer, "Ask")) : become(sink);
        },
      }),
    },
    properties: {
      believesYes: always(
        observe({ sink: ({ first }) => first }),
        ({ sink }) => !sink.includes(false),
      ),
    },
    scenarios,
  });

  expect(await check(asking)).toMatchObject({
    verdict: "violated",
    counterexample: { relaxed: [{ kind: "inbox-order" }] },
  });
});

it("a bounded counter gets any number of copies, even beside an unbounded field", async () => {
  const { model, observe, rules } = vocabulary({
    parameters,
    synchronous: true,
    roles: {
      node: { state: S.Struct({ votes: int(0, 20), label: S.String }), receives: { Yes: {} } },
    },
  });
  const counting = model({
    name: "counting",
    source: "a vote that does not record its voters",
    population: () => ({ node: 3 }),
    traitors: "traitors",
    initial: { node: () => [become({ votes: 0, label: "a" })] },
    rules: {
      node: rules.node({
        Yes: (node, { round }) =>
          round === 1 && node.votes < 20 ? become({ ...node, votes: node.votes + 1 }) : null,
        Round: (node, { round }) => (round <= 1 ? become(node) : null),
      }),
    },
    properties: {
      noQuorum: always(observe({ node: ({ votes }) => votes }), ({ node }) =>
        node.every((votes) => votes < 20),
      ),
    },
    scenarios,
  });

  expect((await check(counting)).verdict).toBe("violated");
});
