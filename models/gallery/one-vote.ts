/**
 * One term of a Raft election: each server votes at most once, even after it learns the winner, so
 * at most one candidate gets a majority. Two products each lost track of a vote in a different way,
 * and could elect two leaders in one term.
 *
 * Source    Zeebe #5356, "Raft elects two leaders at the same term" (2020), and NebulaGraph #3415
 *           (2021), which starts from a vote that was not recorded.
 * Network   delivers every message once, in any order.
 * Left out  Other terms, and logs: neither is needed to get two leaders.
 */
import {
  add,
  always,
  become,
  cite,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ servers: int(1, 5) }),
  roles: {
    server: {
      state: S.Struct({
        phase: S.Literal("follower", "candidate", "leader"),
        votedFor: S.NullOr(NodeId),
        votes: S.ReadonlySet(NodeId),
      }),
      receives: { Ask: {}, Vote: {}, Lead: {} },
      timers: { ElectionTimeout: {} },
    },
  },
});

const server = rules.server({
  ElectionTimeout: cite("Zeebe #5356", (node, _, { self, peers }) =>
    node.phase === "follower" && node.votedFor === null
      ? become({ phase: "candidate", votedFor: self, votes: new Set([self]) }, to(peers, "Ask"))
      : null,
  ),
  Ask: cite("Zeebe #5356", (node, { from }) =>
    node.votedFor === null ? become({ ...node, votedFor: from }, to(from, "Vote")) : null,
  ),
  Vote: cite("Zeebe #5356", (node, { from }, { everyone, peers, quorum }) => {
    if (node.phase !== "candidate") return null;
    const votes = add(node.votes, from);
    return quorum(votes, everyone)
      ? become({ ...node, phase: "leader", votes: empty }, to(peers, "Lead"))
      : become({ ...node, votes });
  }),
  Lead: cite("Zeebe #5356", (node) => become({ ...node, phase: "follower", votes: empty })),
});

const phases = observe({ server: ({ phase }) => phase });
const leadersOf = (phases: readonly string[]): number =>
  phases.filter((phase) => phase === "leader").length;

export default model({
  name: "one-vote",
  source: "Zeebe #5356, NebulaGraph #3415",
  population: ({ servers }) => ({ server: servers }),
  initial: { server: () => [become({ phase: "follower", votedFor: null, votes: empty })] },
  rules: { server },
  properties: {
    /** Election Safety: a term has at most one leader. */
    "one-leader": always(phases, ({ server }) => leadersOf(server) <= 1),
    elects: sometimes(phases, ({ server }) => leadersOf(server) === 1),
  },
  scenarios: {
    "three-servers": {
      parameters: { servers: 3 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 21 },
    },
  },
  bugs: {
    "forgets-its-vote-for-the-leader": {
      breaks: "one-leader",
      in: "three-servers",
      length: 7,
      rules: {
        server: {
          Lead: (node) => become({ ...node, phase: "follower", votedFor: null, votes: empty }),
        },
      },
    },
    "does-not-note-its-own-vote": {
      breaks: "one-leader",
      in: "three-servers",
      length: 6,
      rules: {
        server: {
          ElectionTimeout: (node, _, { self, peers }) =>
            node.phase === "follower" && node.votedFor === null
              ? become(
                  { phase: "candidate", votedFor: null, votes: new Set([self]) },
                  to(peers, "Ask"),
                )
              : null,
        },
      },
    },
  },
});
