/**
 * Raft with Pre-Vote and CheckQuorum: a rejoining server cannot depose a leader that is in contact
 * with a majority. Before incrementing its term, a server checks whether it would win, and servers
 * that still hear from the leader refuse. If servers then ignored messages of lower terms, one that
 * rejoins with a higher term would never catch up.
 *
 * Source    Ongaro, "Consensus: Bridging Theory and Practice" (2014). Where it leaves a choice, as
 *           for messages of a lower term, the rules follow etcd.
 * Network   may lose, duplicate and reorder messages, and may partition. Time is modelled by
 *           timers: `LeaseTimeout` means that a server has not heard from its leader for the
 *           minimum election timeout. It may expire at any time or, in scenarios with `silence`,
 *           only while the leader cannot reach the server.
 * Left out  The first election: a run starts with an established leader. A leader sends its whole
 *           log, and never its commit index. Crashes, which are in the model `raft`. Holding back
 *           commands during a leadership transfer, which only affects latency.
 */
import {
  add,
  always,
  appendAfter,
  atQuiescence,
  become,
  cite,
  type Context,
  each,
  empty,
  int,
  isUpToDate,
  list,
  NodeId,
  Peer,
  put,
  Schema as S,
  sometimes,
  vocabulary,
  within,
} from "../language/protocol.ts";
import { areComplete, History, isDistinct, recorded } from "./shared/raft-invariants.ts";
import {
  countVote,
  grantVote,
  isObsoleteVote,
  startElection,
  voteRequest,
} from "./shared/leader-election.ts";
import { committable } from "./shared/progress.ts";
import { holds } from "./shared/expected.ts";

const Term = int(0, 9);
const Index = int(0, 9);
/** The log, with each entry represented by its term. */
const Log = list(int(1, 9), 9);

const Server = S.Struct({
  phase: S.Literal("follower", "pre-candidate", "candidate", "leader"),
  term: Term,
  votedFor: S.NullOr(NodeId),
  /** The leader from which this server has recently heard; a leader stores its own id. */
  leader: S.NullOr(NodeId),
  log: Log,
  /** The servers that have granted this server a vote or a pre-vote. */
  votes: S.ReadonlySet(NodeId),
  /** The match index of each peer that has replied to the leader since the last quorum check. */
  heard: S.ReadonlyMap({ key: NodeId, value: Index }),
  /** The commit index, which only a leader tracks in this model. */
  commit: Index,
});
type Server = typeof Server.Type;

const VoteRequest = { term: Term, lastIndex: Index, lastTerm: Term };

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ servers: int(2, 5) }),
  history: S.Struct({
    ...History.fields,
    /**
     * Servers that have lost contact with the first leader; all, if it stepped down voluntarily.
     */
    lost: S.ReadonlySet(NodeId),
  }),
  roles: {
    server: {
      state: Server,
      receives: {
        /**
         * A pre-vote request carries the term that the election would have, not the current one.
         */
        PreVote: VoteRequest,
        PreVoted: { term: Term },
        RequestVote: { ...VoteRequest, isHandOver: S.Boolean },
        Vote: { term: Term },
        AppendEntries: { term: Term, log: Log },
        Appended: { term: Term, index: Index },
        /** Rejects a message of a stale term, and carries the current term. */
        Outdated: { term: Term },
        TimeoutNow: { term: Term },
      },
      timers: {
        LeaseTimeout: { leader: Peer },
        ElectionTimeout: {},
        CheckQuorum: {},
        Heartbeat: { peer: Peer },
      },
      requests: { Command: {}, HandOver: { peer: Peer } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const idle = {
  phase: "follower",
  leader: null,
  votes: empty,
  heard: new Map<NodeId, number>(),
  commit: 0,
} as const;

/** Becomes a follower with no vote cast if `term` is higher than the server's current term. */
const enterTerm = (node: Server, term: number): Server =>
  term > node.term ? { ...node, ...idle, term, votedFor: null } : node;

const initLeader = (node: Server, { self, peers }: Context): Server => ({
  ...node,
  leader: self,
  heard: each(peers, 0),
});

/** Starts an election in the next term. `isHandOver` marks a leadership transfer. */
const campaign = (node: Server, isHandOver: boolean, context: Context) =>
  startElection<Server>({ ...node, ...idle }, context, initLeader, { isHandOver });

/** Advances the commit index to the last entry of the leader's term that a quorum stores. */
const advanceCommit = (node: Server, context: Context): Server => {
  const match = put(node.heard, context.self, node.log.length);
  return { ...node, commit: committable(node, match, context) };
};

const server = rules.server({
  LeaseTimeout: cite("4.2.3", (node, { leader }) =>
    node.leader === leader ? become({ ...node, leader: null }) : null,
  ),
  /** A pre-vote does not increment the term, so a server that cannot win disrupts no leader. */
  ElectionTimeout: cite("9.6", (node, _, { self, peers }) =>
    node.leader === null
      ? become(
          { ...node, phase: "pre-candidate", votes: add(empty, self) },
          to(peers, "PreVote", voteRequest(node, node.term + 1)),
        )
      : null,
  ),
  PreVote: cite("9.6", (node, { from, term, ...last }) => {
    if (term <= node.term) return become(node, to(from, "Outdated", { term: node.term }));
    return node.leader === null && isUpToDate(last, node.log)
      ? become(node, to(from, "PreVoted", { term }))
      : null;
  }),
  PreVoted: cite("9.6", (node, { from, term }, context) => {
    if (node.phase !== "pre-candidate" || term !== node.term + 1) return null;
    const votes = add(node.votes, from);
    return context.quorum(votes, context.everyone)
      ? campaign(node, false, context)
      : become({ ...node, votes });
  }),
  /** A server in contact with a leader ignores vote requests, except in a leadership transfer. */
  RequestVote: cite("4.2.3 and 3.6.1", (node, { isHandOver, ...request }) => {
    if (request.term < node.term || (node.leader !== null && !isHandOver)) return null;
    const voter = enterTerm(node, request.term);
    return grantVote(voter, request) ?? (voter === node ? null : become(voter));
  }),
  Vote: cite("3.4", (node, vote, context) => countVote(node, vote, context, initLeader)),
  Command: cite("3.5", (node) =>
    node.phase === "leader" ? become({ ...node, log: [...node.log, node.term] }) : null,
  ),
  Heartbeat: cite("3.5", (node, { peer }) =>
    node.phase === "leader"
      ? become(node, to(peer, "AppendEntries", { term: node.term, log: node.log }))
      : null,
  ),
  /**
   * A leader of an older term is sent the newer term, or it could never replicate to this server.
   */
  AppendEntries: cite("3.5", (node, { from, term, log }) => {
    if (term < node.term) return become(node, to(from, "Outdated", { term: node.term }));
    return become(
      { ...enterTerm(node, term), ...idle, leader: from, log: appendAfter(node.log, 0, log) },
      to(from, "Appended", { term, index: log.length }),
    );
  }),
  Appended: cite("3.5 and 3.6.2", (node, { from, term, index }, context) =>
    node.phase === "leader" && term === node.term && index > (node.heard.get(from) ?? -1)
      ? become(advanceCommit({ ...node, heard: put(node.heard, from, index) }, context))
      : null,
  ),
  Outdated: cite("3.3", (node, { term }) =>
    term > node.term ? become(enterTerm(node, term)) : null,
  ),
  CheckQuorum: cite("6.2", (node, _, { self, everyone, quorum }) => {
    if (node.phase !== "leader") return null;
    const isHeard = quorum([self, ...node.heard.keys()], everyone);
    return become(isHeard ? { ...node, heard: idle.heard } : { ...node, ...idle });
  }),
  HandOver: cite("3.10", (node, { peer }) =>
    node.phase === "leader" && node.heard.get(peer) === node.log.length
      ? become(node, to(peer, "TimeoutNow", { term: node.term }))
      : null,
  ),
  TimeoutNow: cite("3.10", (node, { term }, context) =>
    term === node.term ? campaign(node, true, context) : null,
  ),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const elected = observe({ history: (history) => [...history.elected].map(({ term }) => term) });
const leading = observe({
  server: ({ phase, term, log }) => (phase === "leader" ? { term, log } : null),
  history: ({ committed }) => [...committed],
});
const followed = observe({
  server: ({ phase, leader }) => ({ leader, isLeader: phase === "leader" }),
});
const firstLeader = observe({
  server: ({ phase, term }) => phase === "leader" && term === 1,
  history: ({ lost }) => lost.size,
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const three = { parameters: { servers: 3 }, network: "set", symmetric: true } as const;
const partitioned = { silence: ["LeaseTimeout"], faults: { partition: 1 } } as const;
const upTo = (elections: number, commands: number) => ({
  ElectionTimeout: elections,
  Command: commands,
  CheckQuorum: 0,
  HandOver: 0,
});

type Rules = typeof server;
const skipsPreVote: Rules["ElectionTimeout"] = (node, _, context) =>
  node.leader === null ? campaign(node, false, context) : null;
const countsAsVote: Rules["PreVoted"] = (node, { from, term }, context) =>
  node.phase === "pre-candidate" && term === node.term + 1
    ? server.Vote({ ...node, phase: "candidate", term }, { from, term }, context)
    : null;
const movesTheTerm: Rules["PreVote"] = (node, event, context) =>
  event.term > node.term
    ? become(enterTerm(node, event.term))
    : server.PreVote(node, event, context);
const ignoresLease: Rules["PreVote"] = (node, event, context) => {
  const outcome = server.PreVote({ ...node, leader: null }, event, context);
  return outcome && become(node, ...outcome.sends);
};
const ignoresLowerTerms: Rules["AppendEntries"] = (node, event, context) =>
  event.term < node.term ? null : server.AppendEntries(node, event, context);

export default model({
  name: "raft-pre-vote",
  source: "Ongaro 2014",
  population: ({ servers }) => ({ server: servers }),
  initial: {
    server: ({ self, peers, everyone }) =>
      everyone.map((leader) =>
        become({
          ...idle,
          phase: leader === self ? "leader" : "follower",
          leader,
          term: 1,
          votedFor: leader,
          log: [],
          heard: leader === self ? each(peers, 0) : idle.heard,
        }),
      ),
  },
  initially: within(followed, ({ server }) =>
    server.every(({ leader }) => leader === server[0]!.leader),
  ),
  rules: { server },
  obsolete: {
    server: {
      PreVoted: (node, { term }) => term <= node.term,
      RequestVote: (node, { term }) => term < node.term,
      Vote: isObsoleteVote,
      Appended: (node, { term }) => term < node.term,
      Outdated: (node, { term }) => term <= node.term,
      TimeoutNow: (node, { term }) => term < node.term,
    },
  },
  history: {
    initial: { elected: empty, committed: empty, lost: empty },
    record: {
      server: (history, _, change) => {
        const { tag, self, everyone, after } = change;
        const hasGivenUp =
          tag === "HandOver" || (tag === "CheckQuorum" && after.phase !== "leader");
        const hasLost = (id: NodeId) => hasGivenUp || (tag === "LeaseTimeout" && id === self);
        const lost = new Set([...history.lost, ...everyone.filter(hasLost)]);
        return { ...recorded(history, change), lost };
      },
    },
  },
  properties: {
    /** At most one leader is ever elected in a term. */
    "election-safety": always(elected, ({ history }) => isDistinct(history)),
    /** A committed entry is in the logs of the leaders of all later terms. */
    "leader-completeness": always(leading, ({ server, history }) => areComplete(server, history)),
    /**
     * The first leader stays leader as long as a majority never loses contact with it, unless it
     * steps down voluntarily.
     */
    "stays-in-office": always(
      firstLeader,
      ({ server, history: lost }) => 2 * lost >= server.length || server.includes(true),
    ),
    /** At quiescence, a leader that is followed by a majority is followed by all servers. */
    "leaves-nobody-behind": atQuiescence(followed, ({ server }) =>
      server
        .filter(({ isLeader }) => isLeader)
        .map((first) => server.filter(({ leader }) => leader === first.leader).length)
        .every((followers) => 2 * followers <= server.length || followers === server.length),
    ),
    elects: sometimes(elected, ({ history }) => history.length > 0),
    commits: sometimes(leading, ({ history }) => history.length > 0),
  },
  scenarios: {
    /** A server rejoins the cluster after a partition. */
    returns: {
      ...three,
      ...partitioned,
      limits: { ...upTo(1, 1), CheckQuorum: 1 },
      expect: holds(46_399),
    },
    /** A server may rejoin with a higher term than the leader's. */
    rejoins: {
      ...three,
      ...partitioned,
      limits: upTo(1, 0),
      outOfReach: ["commits"],
      expect: holds(513),
    },
    rivals: {
      ...three,
      ...partitioned,
      limits: upTo(2, 0),
      outOfReach: ["commits"],
      expect: holds(11_706),
    },
    /** A follower's lease may expire even while the leader is reachable. */
    "any-timing": { ...three, limits: { ...upTo(1, 1), CheckQuorum: 1 }, expect: holds(72_104) },
    "hands-over": { ...three, limits: { ...upTo(0, 1), HandOver: 1 }, expect: holds(16_335) },
    "two-elections": {
      ...three,
      nightly: true,
      limits: { ...upTo(2, 1), CheckQuorum: 1 },
      expect: holds(2_617_067),
    },
    "five-servers": {
      ...three,
      ...partitioned,
      parameters: { servers: 5 },
      nightly: true,
      limits: upTo(1, 0),
      outOfReach: ["commits"],
      expect: holds(58_356),
    },
  },
  bugs: {
    "skips-the-pre-vote": {
      breaks: "stays-in-office",
      in: "returns",
      length: 7,
      rules: { server: { ElectionTimeout: skipsPreVote } },
    },
    "counts-pre-votes-as-votes": {
      breaks: "election-safety",
      in: "rivals",
      length: 9,
      rules: { server: { PreVoted: countsAsVote } },
    },
    "moves-the-term": {
      breaks: "stays-in-office",
      in: "returns",
      length: 5,
      rules: { server: { PreVote: movesTheTerm } },
    },
    "ignores-the-lease": {
      breaks: "stays-in-office",
      in: "returns",
      length: 9,
      rules: { server: { PreVote: ignoresLease } },
    },
    "ignores-lower-terms": {
      breaks: "leaves-nobody-behind",
      in: "rejoins",
      length: 10,
      rules: { server: { AppendEntries: ignoresLowerTerms } },
    },
  },
});
