/** A small threshold protocol, whose parts a test can replace: replicas relay a vote, then switch. */
import {
  add,
  always,
  atLeast,
  atQuiescence,
  become,
  empty,
  hasVoted,
  int,
  type Model,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";

const Replica = S.Struct({ wants: S.Boolean, switched: S.Boolean, votes: S.ReadonlySet(NodeId) });
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 100),
    traitors: int(0, "nodes"),
    join: int(0, 999),
    accept: int(0, 999),
  }),
  roles: { replica: { state: Replica, receives: { Yes: {} } } },
});

export type YesRule = ReturnType<typeof rules.replica>["Yes"];

export const onYes: YesRule = (node, { from }, { self, peers, parameters: { join, accept } }) => {
  if (hasVoted(node.votes, from)) return null;
  const heard = add(node.votes, from);
  const joins = !hasVoted(heard, self) && atLeast(join, heard);
  const votes = joins ? add(heard, self) : heard;
  const next = { ...node, votes, switched: node.switched || atLeast(accept, votes) };
  return joins ? become(next, to(peers, "Yes")) : become(next);
};

export const seen = observe({ replica: ({ wants, switched }) => ({ wants, switched }) });

const relay: Model = model({
  name: "relay",
  source: "after Srikanth & Toueg 1987",
  population: ({ nodes }) => ({ replica: nodes }),
  traitors: "traitors",
  votes: { replica: { Yes: "votes" } },
  thresholds: { join: "t + 1", accept: "2t + 1" },
  resilience: "n > 3t",
  initial: {
    replica: ({ self, peers }) => [
      become({ wants: false, switched: false, votes: empty }),
      become({ wants: true, switched: false, votes: add(empty, self) }, to(peers, "Yes")),
    ],
  },
  rules: { replica: { Yes: onYes } },
  properties: {
    wanted: always(
      seen,
      ({ replica }) => replica.some((peer) => peer.wants) || !replica.some((peer) => peer.switched),
    ),
    together: atQuiescence(
      seen,
      ({ replica }) => new Set(replica.map((peer) => peer.switched)).size === 1,
    ),
    "all-switch": sometimes(seen, ({ replica }) => replica.every((peer) => peer.switched)),
  },
  scenarios: { four: { parameters: { nodes: 4, traitors: 1 }, symmetric: true } },
});

export const withRule = (Yes: YesRule): Model =>
  ({ ...relay, rules: { replica: { Yes } } }) as Model;

export { observe, to };
export default relay;
