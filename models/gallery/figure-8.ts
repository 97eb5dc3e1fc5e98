/**
 * Raft's commit rule: once a majority stores an entry of the leader's current term, that entry and
 * all earlier ones are committed. An entry of an earlier term is not committed merely because a
 * majority stores it. A leader that commits it anyway can lose it, because the next leader may have
 * a newer entry at that index.
 *
 * Source    logcabin #44, "commitment of entries from prior terms" (2013), and Figure 8 of Ongaro &
 *           Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014).
 * Network   none. An election is one atomic step of the winner and its voters, and log replication
 *           is one atomic step of the leader and the receiving followers.
 * Left out  Crashes: a server that takes no part in a step is equivalent to a crashed one.
 */
import {
  always,
  become,
  cite,
  commonLength,
  int,
  isUpToDate,
  lastTerm,
  list,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Term = int(0, 9);
const Server = S.Struct({
  phase: S.Literal("follower", "leader"),
  term: Term,
  /** The log, with each entry represented by its term. */
  log: list(Term, 9),
  /** The commit index: the number of entries that this server knows to be committed. */
  committed: int(0, 9),
});

type Server = typeof Server.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ servers: int(1, 5) }),
  roles: { server: { state: Server, requests: { Write: {} } } },
});

const server = rules.server({
  Write: cite("5.3", (node) =>
    node.phase === "leader" ? become({ ...node, log: [...node.log, node.term] }) : null,
  ),
});

/** Replicates the leader's log to `others`, and advances its commit index if `isCommitted`. */
const copy = (leader: Server, others: readonly Server[], isCommitted: boolean) => {
  const { term, log, committed } = leader;
  if (others.some((other) => other.term > term)) return null;
  return {
    node: become<Server>({ ...leader, committed: isCommitted ? log.length : committed }),
    partners: others.map(() => become<Server>({ phase: "follower", term, log, committed })),
  };
};

const servers = observe({ server: (node) => node });

export default model({
  name: "figure-8",
  source: "logcabin #44",
  population: ({ servers }) => ({ server: servers }),
  initial: { server: () => [become({ phase: "follower", term: 0, log: [], committed: 0 })] },
  rules: { server },
  joint: {
    /**
     * Raft's election restriction: the candidate's log must be at least as up to date as a voter's.
     */
    Elect: {
      role: "server",
      with: "server",
      fields: { lastTerm: Term },
      rule: cite("5.4.1", (node, voters, together, { self, everyone, quorum }) => {
        const last = { lastTerm: together.lastTerm, lastIndex: node.log.length };
        if (last.lastTerm !== lastTerm(node.log)) return null;
        if (!quorum([self, ...together.partners], everyone)) return null;
        if (!voters.every(({ log }) => isUpToDate(last, log))) return null;
        const term = 1 + Math.max(node.term, ...voters.map((voter) => voter.term));
        return {
          node: become({ ...node, phase: "leader", term }),
          partners: voters.map((voter) => become({ ...voter, phase: "follower", term })),
        };
      }),
    },
    Copy: {
      role: "server",
      with: "server",
      when: ({ phase }) => phase === "leader",
      rule: cite("5.3 and 5.4.2", (leader, others, { partners }, { self, everyone, quorum }) => {
        const isHeld = quorum([self, ...partners], everyone);
        return copy(leader, others, isHeld && lastTerm(leader.log) === leader.term);
      }),
    },
  },
  properties: {
    /** Leader Completeness: a leader has every entry committed before its term. */
    "keeps-what-is-committed": always(servers, ({ server }) =>
      server
        .filter(({ phase }) => phase === "leader")
        .every((leader) =>
          server
            .filter(({ term }) => term <= leader.term)
            .every(({ log, committed }) => commonLength(log, leader.log) >= committed),
        ),
    ),
    "commits-both": sometimes(servers, ({ server }) => server.some((it) => it.committed === 2)),
  },
  scenarios: {
    "four-terms": {
      parameters: { servers: 3 },
      limits: { Elect: 4, Write: 2 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 3_869 },
    },
  },
  bugs: {
    "commits-old-entries": {
      breaks: "keeps-what-is-committed",
      in: "four-terms",
      length: 7,
      joint: {
        Copy: {
          rule: (leader, others, { partners }, { self, everyone, quorum }) => {
            const isHeld = quorum([self, ...partners], everyone);
            return copy(leader, others, isHeld);
          },
        },
      },
    },
  },
});
