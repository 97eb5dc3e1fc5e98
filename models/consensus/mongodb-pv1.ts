/**
 * MongoDB replication since version 3.2, called protocol version 1. It is a pull-based Raft: a
 * server fetches the log from any other server, and servers gossip the commit point. An entry on a
 * majority can still be rolled back if it is not from the leader's term.
 *
 * Source    MongoDB, "RaftMongo.tla" (2019), the developers' specification; rules cite its actions.
 * Network   none. Each step is atomic across the servers involved, and invisible to the others.
 * Left out  Interleavings within a step, as in `raft-atomic`. Priorities, which are in
 *           `mongodb-takeover`. Crashes: a server that takes no steps for a while is equivalent to
 *           one that is down.
 * Claims    All servers eventually learn the commit point. Weak fairness does not ensure this: two
 *           servers can fetch and roll back a stale entry forever, as in `in-circles`. The
 *           specification excludes that by strong fairness; here it disappears if followers fetch
 *           only from leaders.
 * Figures   The specification has 371,368 distinct states with three servers, and terms and log
 *           lengths up to 3. So does `published-bounds`. The specification can also write, fetch
 *           and commit several entries in one step; here that takes several steps, which reach the
 *           same states.
 */
import {
  always,
  become,
  cite,
  commonLength,
  empty,
  infinitelyOften,
  int,
  lastTerm,
  list,
  Schema as S,
  sometimes,
  termAt,
  vocabulary,
  within,
} from "../language/protocol.ts";
import { areQuorum, elect, isElectable, together } from "./shared/atomic.ts";
import { holds } from "./shared/expected.ts";
import { isDistinct } from "./shared/raft-invariants.ts";

/** An optime: the term and index that identify a log entry. */
const OpTime = S.Struct({ term: int(0, 9), index: int(0, 9) });
type OpTime = typeof OpTime.Type;

const Server = S.Struct({
  phase: S.Literal("follower", "leader"),
  term: int(0, 9),
  /** The log, with each entry represented by its term. */
  log: list(int(1, 9), 9),
  /** The commit point known to this server. It may be ahead of the server's own log. */
  commit: OpTime,
});
type Server = typeof Server.Type;
type Log = Server["log"];

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({
    servers: int(2, 5),
    /** Chained replication: whether followers fetch from any server, or only from a leader. */
    chaining: S.Boolean,
  }),
  history: S.Struct({ committed: S.ReadonlySet(OpTime) }),
  roles: {
    server: { state: Server, timers: { FirstWrite: {} }, requests: { Write: {}, StepDown: {} } },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const isLeader = ({ phase }: Server): boolean => phase === "leader";

const write = (node: Server) =>
  isLeader(node) ? become({ ...node, log: [...node.log, node.term] }) : null;

const server = rules.server({
  Write: cite("ClientWrite", write),
  /** A leader needs an entry of its own term to commit anything, or to cause a rollback. */
  FirstWrite: cite("ClientWrite, in Liveness", (node) =>
    lastTerm(node.log) < node.term ? write(node) : null,
  ),
  StepDown: cite("Stepdown", (node) =>
    isLeader(node) ? become({ ...node, phase: "follower" }) : null,
  ),
});

const isBefore = (one: OpTime, other: OpTime): boolean =>
  one.term < other.term || (one.term === other.term && one.index < other.index);

const endOf = (log: Log): OpTime => ({ term: lastTerm(log), index: log.length });

/** Whether `log` is longer than `other` and contains the last entry of `other`. */
const extendsLog = (log: Log, other: Log): boolean =>
  log.length > other.length && termAt(log, other.length) === lastTerm(other);

/**
 * Whether the last entry of `log` must be rolled back: `other` is newer and does not contain it.
 */
const isOutdated = (log: Log, other: Log): boolean =>
  lastTerm(log) < lastTerm(other) && lastTerm(log) !== termAt(other, log.length);

const isSame = (log: Log, other: Log): boolean =>
  log.length === other.length && commonLength(log, other) === log.length;

/** Adopts a commit point from another server; null unless that server's commit point is newer. */
const learn = (node: Server, other: Server, commit: OpTime = other.commit) =>
  isBefore(node.commit, other.commit) ? together<Server>({ ...node, commit }, [other]) : null;

/** Advances the leader's commit point to the end of the log prefix that all `holders` share. */
const commitShared = (
  leader: Server,
  holders: readonly Server[],
  isAllowed: (term: number) => boolean,
) => {
  const index = Math.min(...holders.map(({ log }) => commonLength(leader.log, log)));
  const term = termAt(leader.log, index);
  return index > leader.commit.index && isAllowed(term)
    ? together<Server>({ ...leader, commit: { term, index } }, holders)
    : null;
};

const hasNewer = (holders: readonly Server[], { term }: Server): boolean =>
  holders.some((holder) => holder.term > term);

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const leading = observe({ server: (node) => (isLeader(node) ? node.term : null) });
const logs = observe({
  server: ({ log, commit }) => ({ log, commit }),
  history: ({ committed }) => [...committed],
});

/** The servers whose last log entry can be rolled back. */
const rollbackCandidates = <One extends { readonly log: Log }>(
  servers: readonly One[],
): readonly One[] =>
  servers.filter(({ log }) => servers.some((other) => isOutdated(log, other.log)));

const lengths = observe({ server: ({ log }) => log.length });
/** Bounds both terms (one per election) and log lengths by the same number. */
const upTo = (max: number) => ({
  limits: { Elect: max },
  within: within(lengths, ({ server }) => Math.max(...server) <= max),
  outOfReach: ["spreads"] as const,
});

const pair = { role: "server", with: "server", partners: 1 } as const;
const chained = { servers: 3, chaining: true } as const;
/** Bounds of three terms, in which each leader writes only one entry. */
const threeTerms = {
  symmetric: true,
  limits: { Elect: 3, Write: 0, StepDown: 0 },
  unfair: ["Elect"],
} as const;

export default model({
  name: "mongodb-pv1",
  source: "MongoDB 2019",
  population: ({ servers }) => ({ server: servers }),
  initial: {
    server: () => [become({ phase: "follower", term: 0, log: [], commit: { term: 0, index: 0 } })],
  },
  rules: { server },
  joint: {
    Elect: {
      role: "server",
      with: "server",
      rule: cite("BecomePrimaryByMagic", (node, voters, all, context) =>
        areQuorum(all, context) && !hasNewer(voters, node) && isElectable(node, voters)
          ? elect(node, voters)
          : null,
      ),
    },
    HearTerm: {
      ...pair,
      rule: cite("UpdateTermThroughHeartbeat", (node, [other]) =>
        other!.term > node.term
          ? together<Server>({ ...node, phase: "follower", term: other!.term }, [other!])
          : null,
      ),
    },
    Fetch: {
      ...pair,
      when: (node) => !isLeader(node),
      rule: cite("AppendOplog", (node, [other], _, { parameters: { chaining } }) =>
        (chaining || isLeader(other!)) && extendsLog(other!.log, node.log)
          ? together({ ...node, log: other!.log.slice(0, node.log.length + 1) }, [other!])
          : null,
      ),
    },
    RollBack: {
      ...pair,
      rule: cite("RollbackOplog", (node, [other]) =>
        isOutdated(node.log, other!.log)
          ? together({ ...node, log: node.log.slice(0, -1) }, [other!])
          : null,
      ),
    },
    Commit: {
      role: "server",
      with: "server",
      when: isLeader,
      rule: cite("AdvanceCommitPoint", (node, holders, all, context) =>
        areQuorum(all, context) && !hasNewer(holders, node)
          ? commitShared(node, holders, (term) => term === node.term)
          : null,
      ),
    },
    /** Learns the commit point from the heartbeat of any server, whose log may have diverged. */
    HearCommit: {
      ...pair,
      rule: cite("LearnCommitPointWithTermCheck", (node, [other]) =>
        lastTerm(node.log) === other!.commit.term ? learn(node, other!) : null,
      ),
    },
    /** Learns the commit point from the sync source: the server from which the log is fetched. */
    FetchCommit: {
      ...pair,
      rule: cite("LearnCommitPointFromSyncSourceNeverBeyondLastApplied", (node, [other]) => {
        const end = endOf(node.log);
        if (!extendsLog(other!.log, node.log) && !isSame(node.log, other!.log)) return null;
        return learn(node, other!, other!.commit.term > end.term ? end : other!.commit);
      }),
    },
  },
  history: {
    initial: { committed: empty },
    record: {
      server: ({ committed }, _, { tag, before, after }) => {
        const known = tag === "Commit" ? after.commit.index : 0;
        const fresh = after.log.slice(0, known).map((term, at) => ({ term, index: at + 1 }));
        return { committed: new Set([...committed, ...fresh.slice(before.commit.index)]) };
      },
    },
  },
  properties: {
    "one-leader-a-term": always(leading, ({ server }) =>
      isDistinct(server.filter((term) => term !== null)),
    ),
    /** No server rolls back a committed entry. */
    "keeps-what-is-committed": always(logs, ({ server, history }) =>
      rollbackCandidates(server).every(({ log }) =>
        history.every(({ term, index }) => term !== lastTerm(log) || index !== log.length),
      ),
    ),
    /** No server rolls back an entry at or before its own commit point. */
    "keeps-what-it-takes-for-committed": always(logs, ({ server }) =>
      rollbackCandidates(server).every(({ log, commit }) => isBefore(commit, endOf(log))),
    ),
    /** All servers eventually learn the same commit point. */
    spreads: infinitelyOften(logs, ({ server: [first, ...others] }) =>
      others.every(({ commit }) => commit.index === first!.commit.index),
    ),
    commits: sometimes(logs, ({ history }) => history.length > 0),
    "rolls-back": sometimes(logs, ({ server }) => rollbackCandidates(server).length > 0),
  },
  scenarios: {
    "published-bounds": {
      parameters: chained,
      nightly: true,
      ...upTo(3),
      expect: holds(371_368),
    },
    "two-terms": {
      parameters: chained,
      symmetric: true,
      ...upTo(2),
      expect: holds(2_210),
    },
    /** Livelock: two followers fetch a stale entry from each other and roll it back, forever. */
    "in-circles": {
      ...threeTerms,
      parameters: chained,
      expect: { verdict: "violated", property: "spreads", length: 14 },
    },
    /** Followers fetch the log only from leaders. */
    "three-terms": {
      ...threeTerms,
      parameters: { servers: 3, chaining: false },
      expect: holds(1_905),
    },
  },
  bugs: {
    /**
     * A server adopts a commit point without the term check, although its log may have diverged.
     */
    "hears-without-a-check": {
      breaks: "keeps-what-it-takes-for-committed",
      in: "three-terms",
      length: 7,
      joint: { HearCommit: { rule: (node, [other]) => learn(node, other!) } },
    },
    /** A server adopts a commit point beyond its log, and may then fetch different entries. */
    "learns-beyond-its-log": {
      breaks: "keeps-what-it-takes-for-committed",
      in: "three-terms",
      length: 7,
      joint: {
        FetchCommit: {
          rule: (node, [other]) => (extendsLog(other!.log, node.log) ? learn(node, other!) : null),
        },
      },
    },
    /** Figure 8 of the Raft paper: an entry of an earlier term can still be rolled back. */
    "commits-an-earlier-term": {
      breaks: "keeps-what-is-committed",
      in: "three-terms",
      length: 7,
      joint: {
        Commit: {
          rule: (node, holders, all, context) =>
            areQuorum(all, context) && !hasNewer(holders, node)
              ? commitShared(node, holders, () => true)
              : null,
        },
      },
    },
    /** A server that has voted in a later term still counts toward the old leader's quorum. */
    "counts-who-has-left": {
      breaks: "keeps-what-is-committed",
      in: "three-terms",
      length: 6,
      joint: {
        Commit: {
          rule: (node, holders, all, context) =>
            areQuorum(all, context)
              ? commitShared(node, holders, (term) => term === node.term)
              : null,
        },
      },
    },
  },
});
