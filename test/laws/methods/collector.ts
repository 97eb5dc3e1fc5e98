/** A threshold protocol that has few states even with five nodes: one node collects a majority. */
import {
  add,
  atLeast,
  become,
  empty,
  int,
  NodeId,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";

const { model, to } = vocabulary({
  parameters: S.Struct({ nodes: int(2, 100), quorum: int(1, 100) }),
  roles: {
    voter: { state: S.Struct({ hasVoted: S.Boolean }), timers: { Cast: {} } },
    collector: {
      state: S.Struct({ isDone: S.Boolean, votes: S.ReadonlySet(NodeId) }),
      receives: { Vote: {}, Unsent: {} },
    },
  },
});

export default model({
  name: "collector",
  source: "a test",
  population: ({ nodes }) => ({ voter: nodes - 1, collector: 1 }),
  thresholds: { quorum: "> n / 2" },
  votes: { collector: { Vote: "votes" } },
  initial: {
    voter: () => [become({ hasVoted: false })],
    collector: () => [become({ isDone: false, votes: empty })],
  },
  rules: {
    voter: {
      Cast: ({ hasVoted }, _, { nodes }) =>
        hasVoted ? null : become({ hasVoted: true }, to(nodes.collector, "Vote")),
    },
    collector: {
      Unsent: () => null,
      Vote: (node, { from }, { parameters }) => {
        if (node.isDone) return null;
        const votes = add(node.votes, from);
        return become(
          atLeast(parameters.quorum, votes) ? { isDone: true, votes: empty } : { ...node, votes },
        );
      },
    },
  },
  obsolete: { collector: { Vote: ({ isDone }) => isDone } },
  properties: {},
  scenarios: { five: { parameters: { nodes: 5 } } },
});
