/**
 * Pre-vote in etcd: before starting a new term, a server asks whether it would win, and learns of
 * higher terms from the replies. In etcd, servers in a higher term did not reply at all, so after
 * one crash no server could win an election.
 *
 * Source    etcd #8243, "Node with smaller term can get stuck in election when PreVote is true"
 *           (2017).
 * Network   none. An election is one atomic step of a majority. One server may crash permanently.
 * Left out  Logs, and terms beyond the third: only the relative order of terms matters.
 */
import {
  alwaysPossible,
  become,
  cite,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const LAST = 3;
const Server = S.Struct({ phase: S.Literal("follower", "leader"), term: int(1, LAST) });
type Server = typeof Server.Type;

const { model, observe } = vocabulary({
  parameters: S.Struct({ servers: int(1, 5) }),
  roles: { server: { state: Server } },
});

/** Moves the winner and its voters to a new term. The other servers learn of it later. */
const enter = (node: Server, voters: readonly Server[]) => {
  const term = Math.min(LAST, 1 + Math.max(node.term, ...voters.map((voter) => voter.term)));
  return {
    node: become<Server>({ phase: "leader", term }),
    partners: voters.map(() => become<Server>({ phase: "follower", term })),
  };
};

const leaders = observe({ server: ({ phase }, { up }) => up && phase === "leader" });

export default model({
  name: "etcd-pre-vote",
  source: "etcd #8243",
  population: ({ servers }) => ({ server: servers }),
  initial: { server: () => [become({ phase: "follower", term: 1 })] },
  rules: { server: {} },
  joint: {
    Elect: {
      role: "server",
      with: "server",
      rule: cite("MsgPreVote", (node, voters, { partners }, { self, everyone, quorum }) =>
        quorum([self, ...partners], everyone) ? enter(node, voters) : null,
      ),
    },
  },
  properties: {
    /** A majority of live servers can always elect a leader. */
    "can-elect": alwaysPossible(leaders, ({ server }) => server.includes(true)),
    elects: sometimes(leaders, ({ server }) => server.includes(true)),
  },
  scenarios: {
    "three-servers": {
      parameters: { servers: 3 },
      faults: { crash: 1 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 27 },
    },
  },
  bugs: {
    /** A server drops pre-vote requests and replies that carry an older term. */
    "ignores-older-terms": {
      breaks: "can-elect",
      in: "three-servers",
      length: 2,
      joint: {
        Elect: {
          rule: (node, voters, { partners }, { self, everyone, quorum }) =>
            quorum([self, ...partners], everyone) && voters.every(({ term }) => term === node.term)
              ? enter(node, voters)
              : null,
        },
      },
    },
  },
});
