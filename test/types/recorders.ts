/** Type-level tests of recorders, the functions that update a model's history variable. */
import { become, int, Schema as S, vocabulary } from "../../models/language/protocol.ts";

const { model, rules, to } = vocabulary({
  parameters: S.Struct({ terms: int(1, 3) }),
  roles: {
    voter: {
      state: S.Struct({ phase: S.Literal("free", "bound") }),
      receives: { Ask: { term: int(0, "terms") } },
      requests: { Abstain: {} },
    },
  },
  history: S.Struct({ asked: int(0, 9) }),
});

const body = {
  name: "vote",
  source: "Nobody 2001",
  population: () => ({ voter: 3 }),
  initial: { voter: () => [become({ phase: "free" as const })] },
  rules: {
    voter: rules.voter({
      Ask: (node, { term }, { self }) => become(node, to(self, "Ask", { term })),
      Abstain: () => null,
    }),
  },
  properties: {},
  scenarios: {},
};
const initial = { asked: 0 };

// One history update for all of a role's steps: its event type is the union of the role's events.
model({
  ...body,
  history: {
    initial,
    record: {
      voter: ({ asked }, event, { tag, before, after, self, nodes, parameters, quorum }) => {
        const isLate = tag === "Ask" && "term" in event && event.term > parameters.terms;
        const isBound = before.phase === "free" && after.phase === "bound";
        return { asked: isLate || (isBound && quorum([self], nodes.voter)) ? asked + 1 : asked };
      },
    },
  },
});

// The history variable has one update function per event type, which receives that type's fields.
model({
  ...body,
  history: {
    initial,
    record: {
      voter: {
        Ask: ({ asked }, { from, term }, { peers }) => ({
          asked: peers.includes(from) ? term : asked,
        }),
      },
    },
  },
});

model({
  ...body,
  history: {
    initial,
    record: {
      // @ts-expect-error a step that the role does not have
      voter: (history, _, { tag }) => (tag === "Vote" ? history : history),
    },
  },
});

model({
  ...body,
  history: {
    initial,
    record: {
      // @ts-expect-error a history variable that violates its schema
      voter: ({ asked }) => ({ asked: String(asked) }),
    },
  },
});
