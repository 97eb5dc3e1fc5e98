/** Type-level tests of joint (multi-node) steps: inferred types, and expected compile errors. */
import {
  become,
  cite,
  int,
  NodeId,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";

const { model, rules, to } = vocabulary({
  parameters: S.Struct({ terms: int(1, 3) }),
  roles: {
    server: {
      state: S.Struct({ phase: S.Literal("follower", "leader"), term: int(0, "terms") }),
      receives: { News: { term: int(0, "terms") } },
    },
    witness: { state: S.Struct({ seen: int(0, 3) }) },
  },
});

const body = {
  name: "raft",
  source: "Nobody 2001",
  population: () => ({ server: 3, witness: 1 }),
  initial: {
    server: () => [become({ phase: "follower" as const, term: 0 })],
    witness: () => [become({ seen: 0 })],
  },
  rules: { server: rules.server({ News: () => null }), witness: rules.witness({}) },
  properties: {},
  scenarios: {},
};

model({
  ...body,
  joint: {
    Elect: {
      role: "server",
      with: "server",
      when: ({ phase, term }, { parameters }) => phase === "follower" && term < parameters.terms,
      rule: cite("5.2", (node, voters, { partners }, { self, quorum, everyone }) =>
        quorum([self, ...partners], everyone)
          ? {
              node: become({ ...node, phase: "leader" }, to(partners, "News", { term: node.term })),
              partners: voters.map((voter) => become({ ...voter, term: node.term + 1 })),
            }
          : null,
      ),
    },
    Show: {
      role: "server",
      with: "witness",
      partners: 1,
      rule: cite("5.3", (node, [other]) => ({
        node: become(node),
        partners: [become({ seen: other!.seen + 1 })],
      })),
    },
    Promote: {
      role: "server",
      with: "*",
      partners: 2,
      fields: { to: int(1, 3), who: NodeId },
      rule: (node, others, { partners, to: term, who }) => ({
        node: become({ ...node, term: partners.includes(who) ? term : 0 }),
        partners: others.map((other) => become("seen" in other ? { seen: term } : other)),
      }),
    },
  },
});

model({
  ...body,
  joint: {
    Raise: {
      role: "server",
      with: "server",
      fields: { by: int(1, 3) },
      rule: (node, others, { by }) => ({
        // @ts-expect-error: a number, not a phase
        node: become({ ...node, phase: by }),
        partners: others.map((other) => become(other)),
      }),
    },
  },
});
