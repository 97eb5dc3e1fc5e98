/** Each epoch has several rounds. In the fourth round of an epoch, a replica may vote against its choice. */
import {
  add,
  always,
  atLeast,
  become,
  empty,
  hasVoted,
  int,
  NodeId,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";

const Value = S.Literal("a", "b");
const when = { epoch: int(0, "epochs - 1"), round: int(0, "roundsPerEpoch - 1") };

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 100),
    traitors: int(0, "nodes"),
    epochs: int(1, 20),
    roundsPerEpoch: int(1, 20),
    quorum: int(1, 100),
  }),
  roles: {
    replica: {
      state: S.Struct({
        ...when,
        cast: S.Boolean,
        choice: S.NullOr(Value),
        decided: S.NullOr(Value),
        votes: S.ReadonlySet(S.Struct({ by: NodeId, ...when, value: Value })),
      }),
      requests: { Cast: { value: Value } },
      timers: { Timeout: {} },
      receives: { Vote: { ...when, value: Value } },
    },
  },
});

const replica = rules.replica({
  Cast: (node, { value }, { nodes }) => {
    const { epoch, round, choice } = node;
    if (node.cast || (choice !== null && choice !== value && round < 3)) return null;
    return become(
      { ...node, cast: true, choice: value },
      to(nodes.replica, "Vote", { epoch, round, value }),
    );
  },
  Vote: (node, { from, epoch, round, value }, { parameters }) => {
    if (
      epoch !== node.epoch ||
      round !== node.round ||
      node.decided !== null ||
      hasVoted(node.votes, from)
    )
      return null;
    const votes = add(node.votes, { by: from, epoch, round, value });
    return atLeast(parameters.quorum, votes, { epoch, round, value })
      ? become({ ...node, decided: value, votes: empty })
      : become({ ...node, votes });
  },
  Timeout: (node, _, { parameters }) => {
    const next = { ...node, cast: false, votes: empty };
    if (node.round + 1 < parameters.roundsPerEpoch)
      return become({ ...next, round: node.round + 1 });
    return node.epoch + 1 < parameters.epochs
      ? become({ ...next, epoch: node.epoch + 1, round: 0 })
      : null;
  },
});

const decided = observe({ replica: ({ decided }) => decided });
export default model({
  name: "epochs",
  source: "a test",
  population: ({ nodes }) => ({ replica: nodes }),
  traitors: "traitors",
  thresholds: { quorum: "> (n + t) / 2" },
  resilience: "n > 3t",
  obsolete: {
    replica: {
      Vote: (node, { epoch, round }) =>
        node.decided !== null || epoch < node.epoch || (epoch === node.epoch && round < node.round),
    },
  },
  initial: {
    replica: () => [
      become({ epoch: 0, round: 0, cast: false, choice: null, decided: null, votes: empty }),
    ],
  },
  rules: { replica },
  properties: {
    agreement: always(decided, ({ replica }) => !(replica.includes("a") && replica.includes("b"))),
  },
  scenarios: { two: { parameters: { nodes: 2, traitors: 0, epochs: 2, roundsPerEpoch: 2 } } },
});
