/**
 * MongoDB's elections before version 3.2, known as protocol version 0. A server that sees no newer
 * log than its own requests votes from all others, and a voter then votes for no other candidate
 * for 30 seconds. There are no terms.
 *
 * Source    MongoDB 2, `consensus.cpp`, `manager.cpp` and `rs_sync.cpp`. Rules cite their
 *           functions.
 * Network   delivers requests and votes once, in any order; a candidate waits for all replies or
 *           times out. A server reads another server's log in one atomic step. All vote leases
 *           expire together, so no lease expires before an older one, as with clocks that run at
 *           the same rate.
 * Left out  Priorities: a real server also vetoes a candidate whose priority is lower than that of
 *           another electable server. Servers with several votes or none; reconfiguration; the
 *           pause before a candidacy when logs are equal. Timestamps of operations: the longer log
 *           is the newer.
 * Claims    Articles promise one primary at a time, and that a write on a majority is never lost.
 *           Neither holds: see `old-primary` and `steps-down`. A vote is binding for 30 seconds,
 *           but not if the voter restarts: see `voter-restarts`. One article has candidates ask
 *           only the other servers; in fact each first votes for itself. It is true that if a new
 *           primary crashes, no other server is elected for the rest of the 30 seconds: see
 *           `primary-dies`.
 */
import {
  add,
  always,
  alwaysStep,
  become,
  cite,
  empty,
  int,
  list,
  NodeId,
  put,
  Schema as S,
  type Setting,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Vote = S.Literal("yea", "no", "veto");

const Server = S.Struct({
  phase: S.Literal("secondary", "candidate", "primary"),
  /** The oplog. Each operation is represented by the server that wrote it. */
  log: list(NodeId, 9),
  /** The number of operations acknowledged to clients after replication to a majority. */
  acknowledged: int(0, 9),
  /** The candidate that this server has voted for in the last 30 seconds. */
  lease: S.NullOr(NodeId),
  /** The sequence number of this server's latest candidacy; `votes` holds the replies to it. */
  candidacy: int(0, 9),
  votes: S.ReadonlyMap({ key: NodeId, value: Vote }),
});
type Server = typeof Server.Type;
type Log = Server["log"];

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ servers: int(2, 5) }),
  /** History variable: the servers elected since the vote leases last expired. */
  history: S.Struct({ elected: S.ReadonlySet(NodeId) }),
  roles: {
    server: {
      state: Server,
      durable: ["log", "acknowledged", "candidacy"],
      receives: {
        Elect: { candidacy: int(1, 9), length: int(0, 9) },
        Reply: { candidacy: int(1, 9), vote: Vote },
      },
      timers: { Timeout: {}, StepDown: {} },
      requests: { Write: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type NodeContext = Setting<"server"> & { readonly self: NodeId };

/**
 * Tallies the votes. A candidate whose own vote has expired loses, as others may have expired too.
 */
const decide = (node: Server, { self, everyone, quorum }: NodeContext) => {
  const yeas = everyone.filter((id) => id === self || node.votes.get(id) === "yea");
  const isVetoed = [...node.votes.values()].includes("veto");
  const isElected = node.lease === self && quorum(yeas, everyone) && !isVetoed;
  return become<Server>({
    ...node,
    phase: isElected ? "primary" : "secondary",
    lease: !isElected && node.lease === self ? null : node.lease,
    votes: new Map(),
  });
};

/** Whether a server is primary and its log has at least `length` operations. */
const isAhead = ({ phase, log }: Server, length: number): boolean =>
  phase === "primary" && log.length >= length;

const mayVote = ({ lease }: Server, candidate: NodeId): boolean =>
  lease === null || lease === candidate;

const server = rules.server({
  Elect: cite("electCmdReceived and yea", (node, { from, candidacy, length }) => {
    const reply = (vote: typeof Vote.Type) => to(from, "Reply", { candidacy, vote });
    if (isAhead(node, length)) return become(node, reply("veto"));
    if (!mayVote(node, from)) return become(node, reply("no"));
    const phase = node.phase === "primary" ? "secondary" : node.phase;
    return become({ ...node, phase, lease: from }, reply("yea"));
  }),
  Reply: cite("_electSelf", (node, { from, candidacy, vote }, context) => {
    if (node.phase !== "candidate" || candidacy !== node.candidacy) return null;
    const next = { ...node, votes: put(node.votes, from, vote) };
    return next.votes.size === context.peers.length ? decide(next, context) : become(next);
  }),
  /** The candidate stops waiting for the missing replies and tallies the votes. */
  Timeout: cite("_electSelf and electionFailed", (node, _, context) =>
    node.phase === "candidate" ? decide(node, context) : null,
  ),
  /** The primary steps down because it no longer reaches a majority. */
  StepDown: cite("shouldRelinquish", (node) =>
    node.phase === "primary" ? become({ ...node, phase: "secondary" }) : null,
  ),
  Write: cite("a client writes", (node, _, { self }) =>
    node.phase === "primary" ? become({ ...node, log: [...node.log, self] }) : null,
  ),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const elected = observe({ history: ({ elected }) => elected.size });
const primaries = observe({ server: ({ phase }, { up }) => up && phase === "primary" });
const writes = observe({ server: ({ log, acknowledged }) => ({ log, acknowledged }) });

const startsWith = (log: Log, start: Log): boolean => start.every((id, at) => id === log[at]);

const unchanged = (nodes: readonly Server[]) => nodes.map((node) => become(node));
const expire = (node: Server) => become<Server>({ ...node, lease: null });

const pair = { role: "server", with: "server" } as const;
const three = { parameters: { servers: 3 }, symmetric: true } as const;

export default model({
  name: "mongodb-pv0",
  source: "MongoDB 2",
  population: ({ servers }) => ({ server: servers }),
  initial: {
    server: () => {
      const blank = { log: [], acknowledged: 0, lease: null, candidacy: 0, votes: new Map() };
      return [become({ ...blank, phase: "secondary" })];
    },
  },
  rules: { server },
  obsolete: {
    server: {
      Reply: (node, { candidacy }) =>
        candidacy < node.candidacy || (candidacy === node.candidacy && node.phase !== "candidate"),
    },
  },
  joint: {
    /** A candidate compares its log with those of the reachable servers, then requests votes. */
    Stand: {
      ...pair,
      when: (node, { self }) => node.phase === "secondary" && mayVote(node, self),
      rule: cite(
        "weAreFreshest",
        (node, others, { partners }, { self, peers, everyone, quorum }) => {
          const { length } = node.log;
          const isRefused = others.some(
            (other) => other.log.length > length || isAhead(other, length),
          );
          if (isRefused || !quorum([self, ...partners], everyone)) return null;
          const candidacy = node.candidacy + 1;
          return {
            node: become(
              { ...node, phase: "candidate", lease: self, candidacy },
              to(peers, "Elect", { candidacy, length }),
            ),
            partners: unchanged(others),
          };
        },
      ),
    },
    /** A secondary copies a primary's log, rolling back operations that the primary lacks. */
    Sync: {
      ...pair,
      partners: 1,
      when: ({ phase }) => phase === "secondary",
      rule: cite("syncTail and syncRollback", (node, [other]) => {
        const { phase, log } = other!;
        const isSame = log.length === node.log.length && startsWith(log, node.log);
        return phase === "primary" && !isSame
          ? { node: become({ ...node, log }), partners: unchanged([other!]) }
          : null;
      }),
    },
    Acknowledge: {
      ...pair,
      when: ({ phase, log, acknowledged }) => phase === "primary" && acknowledged < log.length,
      rule: cite("a majority has it", (node, others, { partners }, { self, everyone, quorum }) =>
        quorum([self, ...partners], everyone) &&
        others.every(({ log }) => startsWith(log, node.log))
          ? {
              node: become({ ...node, acknowledged: node.log.length }),
              partners: unchanged(others),
            }
          : null,
      ),
    },
    /** 30 seconds pass, and all vote leases expire. */
    Tick: {
      ...pair,
      partners: "all",
      rule: cite("LeaseTime", (node, others) =>
        [node, ...others].some(({ lease }) => lease !== null)
          ? { node: expire(node), partners: others.map(expire) }
          : null,
      ),
    },
  },
  history: {
    initial: { elected: empty },
    record: {
      server: ({ elected }, _, { tag, self, before, after }) => {
        if (tag === "Tick") return { elected: empty };
        const isNew = before.phase !== "primary" && after.phase === "primary";
        return { elected: isNew ? add(elected, self) : elected };
      },
    },
  },
  properties: {
    /** At most one server is elected per 30-second vote lease. */
    "one-winner-a-lease": always(elected, ({ history }) => history <= 1),
    /** At most one live server is primary. */
    "one-primary": always(primaries, ({ server }) => server.filter(Boolean).length <= 1),
    /** No server rolls back a write that it acknowledged after replication to a majority. */
    "keeps-acknowledged-writes": alwaysStep(writes, (before, after) =>
      before.server.every(({ log, acknowledged }, at) =>
        startsWith(after.server[at]!.log, log.slice(0, acknowledged)),
      ),
    ),
    elects: sometimes(elected, ({ history }) => history > 0),
    acknowledges: sometimes(writes, ({ server }) =>
      server.some(({ acknowledged }) => acknowledged > 0),
    ),
  },
  scenarios: {
    /** If every server replies to every vote request, all documented guarantees hold. */
    "all-answer": {
      ...three,
      limits: { Stand: 2, Write: 1, Timeout: 0, StepDown: 0, Tick: 1 },
      expect: { verdict: "holds-within-bounds", states: 1_131 },
    },
    /** The old primary misses the vote request and stays primary alongside the new one. */
    "old-primary": {
      ...three,
      limits: { Stand: 2, Write: 0, Timeout: 1, StepDown: 0, Tick: 1 },
      expect: { verdict: "violated", property: "one-primary", length: 10 },
    },
    /**
     * A write arrives after the candidate has compared logs. Voters do not compare logs again, so
     * the acknowledged write is lost.
     */
    "steps-down": {
      ...three,
      limits: { Stand: 2, Write: 1, Timeout: 0, StepDown: 1, Tick: 1 },
      expect: { verdict: "violated", property: "keeps-acknowledged-writes", length: 16 },
    },
    /** A new primary crashes. Its voters cannot vote again for the rest of the 30 seconds. */
    "primary-dies": {
      ...three,
      faults: { crash: 1 },
      limits: { Stand: 2, Write: 0, Timeout: 2, StepDown: 0, Tick: 0 },
      outOfReach: ["acknowledges"],
      expect: { verdict: "holds-within-bounds", states: 1_050 },
    },
    /** A voter restarts and votes again, because its vote was not persisted. */
    "voter-restarts": {
      ...three,
      faults: { crash: 1, restart: 1 },
      limits: { Stand: 2, Write: 0, Timeout: 2, StepDown: 0, Tick: 0 },
      expect: { verdict: "violated", property: "one-winner-a-lease", length: 10 },
    },
  },
  bugs: {
    /** A secondary ignores its vote lease: only a server's vote for itself is binding. */
    "votes-again": {
      breaks: "one-winner-a-lease",
      in: "all-answer",
      length: 10,
      rules: {
        server: {
          Elect: (node, event, context) => {
            const lease = node.phase === "secondary" ? null : node.lease;
            return server.Elect({ ...node, lease }, event, context);
          },
        },
      },
    },
    /**
     * A candidate counts votes after they have expired and the voters have elected another server.
     */
    "counts-late-votes": {
      breaks: "one-winner-a-lease",
      in: "all-answer",
      length: 11,
      rules: {
        server: {
          Reply: (node, event, context) =>
            server.Reply({ ...node, lease: context.self }, event, context),
        },
      },
    },
    "takes-a-veto-for-a-no": {
      breaks: "one-primary",
      in: "all-answer",
      length: 11,
      rules: {
        server: {
          Reply: (node, event, context) => {
            const vote = event.vote === "yea" ? "yea" : "no";
            return server.Reply(node, { ...event, vote }, context);
          },
        },
      },
    },
  },
});
