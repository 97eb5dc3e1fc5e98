/**
 * Linearizable reads in Raft: a leader serves a read after a majority confirms its leadership
 * (ReadIndex), or locally while it holds a lease. A deposed leader may not know that it was
 * replaced, and would return stale data. A lease prevents this only if clocks do not drift, and if
 * a leader gives it up when transferring leadership.
 *
 * Source    Ongaro, "Consensus: Bridging Theory and Practice" (2014), section 6.4; section 3.10 for
 *           leadership transfer.
 * Network   none. An election is one atomic step of all voters, as in the model `raft-atomic`. A
 *           heartbeat round is one atomic step of the leader and the followers that reply: it
 *           replicates and commits the log, confirms leadership, renews the lease and responds to
 *           the client. Clocks do not drift, so the leases of all servers expire in one step.
 * Left out  Heartbeat rounds without a majority, and follower reads. A command writes the leader's
 *           term to a register. Each server has one client with one pending request at most, which
 *           is abandoned when the server enters a new term.
 * Claims    "Clients read from the leader" does not make reads linearizable: in `from-any-leader`,
 *           a deposed leader returns a stale value.
 */
import {
  become,
  cite,
  int,
  lastTerm,
  list,
  Schema as S,
  sometimes,
  termAt,
  vocabulary,
} from "../language/protocol.ts";
import { areQuorum, copy, elect, isElectable } from "./shared/atomic.ts";
import { holds } from "./shared/expected.ts";
import { answered, clients, History, initial } from "./shared/reads.ts";

const Term = int(0, 9);
const Index = int(0, 9);
const Server = S.Struct({
  phase: S.Literal("follower", "leader"),
  term: Term,
  /** The log, with each entry represented by its term. */
  log: list(int(1, 9), 9),
  commit: Index,
  /** The pending request of this server's client: a write, or the read index of a read. */
  call: S.NullOr(S.Union(S.Literal("write"), Index)),
  /** While the lease is valid, a leader serves reads locally and a follower does not vote. */
  hasLease: S.Boolean,
  /**
   * Set during a leadership transfer: on the old leader, which has given up its lease, and on the
   * target, which can be elected despite leases.
   */
  isHandingOver: S.Boolean,
});
type Server = typeof Server.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ servers: int(2, 5) }),
  history: History,
  roles: {
    server: {
      state: Server,
      requests: { Command: {}, Read: {}, ReadLocally: {}, ReadAlone: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const idle = { call: null, hasLease: false, isHandingOver: false } as const;

/** Whether the server is a leader whose client has no pending request. */
const isReady = ({ phase, call }: Server): boolean => phase === "leader" && call === null;

/**
 * Whether a leader has committed an entry of its own term. Until then, its commit index may lag
 * behind those of earlier leaders.
 */
const hasCommittedInTerm = ({ term, log, commit }: Server): boolean => termAt(log, commit) === term;

const server = rules.server({
  Command: cite("3.5", (node) =>
    isReady(node) ? become({ ...node, log: [...node.log, node.term], call: "write" }) : null,
  ),
  Read: cite("6.4", (node) =>
    isReady(node) && hasCommittedInTerm(node) ? become({ ...node, call: node.commit }) : null,
  ),
  ReadLocally: cite("6.4.1", (node) =>
    isReady(node) && hasCommittedInTerm(node) && node.hasLease ? become(node) : null,
  ),
  ReadAlone: cite("6.4", (node) => (isReady(node) ? become(node) : null)),
});

/** Whether an election is allowed: no voter holds a lease, or it is a leadership transfer. */
const mayElect = (node: Server, voters: readonly Server[]): boolean =>
  (node.phase === "follower" && node.isHandingOver) ||
  [node, ...voters].every(({ hasLease }) => !hasLease);

/** A heartbeat round that these followers acknowledge. It completes the pending client request. */
const heartbeatRound = (leader: Server, others: readonly Server[]) => {
  const { term, log } = leader;
  const followers = others.map((other) => (other.term < term ? { ...other, ...idle } : other));
  const copied = copy(leader, followers);
  if (copied === null) return null;
  const commit = lastTerm(log) === term ? log.length : leader.commit;
  return {
    node: become({ ...leader, commit, call: null, hasLease: !leader.isHandingOver }),
    partners: copied.partners.map(({ state }) => become({ ...state, hasLease: true })),
  };
};

/** Starts a leadership transfer. The leader gives up its lease for the rest of its term. */
const handOver = (leader: Server, others: readonly Server[]) =>
  others.every(({ term }) => term === leader.term)
    ? {
        node: become({ ...leader, hasLease: false, isHandingOver: true }),
        partners: others.map((other) => become({ ...other, isHandingOver: true })),
      }
    : null;

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const read = observe({ history: ({ hasRead }) => hasRead });

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const three = { parameters: { servers: 3 }, symmetric: true } as const;
const limits = { Elect: 3, Command: 2, Read: 0, ReadLocally: 0, ReadAlone: 0, HandOver: 0 };

/** Builds a faulty leadership transfer, in which `stateOf` computes the old leader's next state. */
const handsOverAs =
  (stateOf: (leader: Server) => Server) => (leader: Server, others: readonly Server[]) => {
    const outcome = handOver(leader, others);
    return outcome && { ...outcome, node: become(stateOf(leader)) };
  };

export default model({
  name: "raft-reads",
  source: "Ongaro 2014",
  population: ({ servers }) => ({ server: servers }),
  initial: {
    server: () => [become({ ...idle, phase: "follower", term: 0, log: [], commit: 0 })],
  },
  rules: { server },
  joint: {
    Elect: {
      role: "server",
      with: "server",
      rule: cite("3.4 and 6.4.1", (node, voters, together, context) =>
        areQuorum(together, context) && mayElect(node, voters) && isElectable(node, voters)
          ? elect(
              { ...node, ...idle },
              voters.map((voter) => ({ ...voter, ...idle })),
            )
          : null,
      ),
    },
    Round: {
      role: "server",
      with: "server",
      when: ({ phase }) => phase === "leader",
      rule: cite("3.5 and 6.4", (leader, others, together, context) =>
        areQuorum(together, context) ? heartbeatRound(leader, others) : null,
      ),
    },
    LeasesEnd: {
      role: "server",
      with: "server",
      partners: "all",
      when: ({ hasLease }) => hasLease,
      rule: cite("6.4.1", (node, others) => ({
        node: become({ ...node, hasLease: false }),
        partners: others.map((other) => become({ ...other, hasLease: false })),
      })),
    },
    HandOver: {
      role: "server",
      with: "server",
      partners: 1,
      when: ({ phase }) => phase === "leader",
      rule: cite("3.10 and 6.4.1", (leader, others) => handOver(leader, others)),
    },
  },
  history: {
    initial,
    record: {
      server: (history, _, { tag, self, before, after }) => {
        const { call } = before;
        if (tag === "Command")
          return clients.called(history, self, { do: "write", value: after.term });
        if (tag === "Round" && after.phase === "leader" && call !== null)
          return answered(history, self, call === "write" ? null : termAt(after.log, call));
        if (tag !== "Read" && tag !== "ReadLocally" && tag !== "ReadAlone") return history;
        const invoked = clients.called(history, self, { do: "read" });
        return tag === "Read" ? invoked : answered(invoked, self, termAt(after.log, after.commit));
      },
    },
  },
  properties: {
    /** Reads and writes of the register are linearizable. */
    "reads-are-fresh": clients.property,
    /** Some read returns a written value, rather than the initial one. */
    reads: sometimes(read, ({ history }) => history),
  },
  scenarios: {
    /** ReadIndex: a leader serves a read after a majority acknowledges a heartbeat round. */
    "confirmed-reads": { ...three, limits: { ...limits, Read: 1 }, expect: holds(4_659) },
    /** A leader serves reads locally while it holds a lease. */
    "local-reads": { ...three, limits: { ...limits, ReadLocally: 1 }, expect: holds(3_128) },
    /** The target of a leadership transfer is elected without waiting for leases to expire. */
    "hands-over": {
      ...three,
      limits: { ...limits, ReadLocally: 1, HandOver: 1 },
      expect: holds(12_729),
    },
    /** Any server that believes it is the leader serves reads locally, without a lease. */
    "from-any-leader": {
      ...three,
      limits: { ...limits, ReadAlone: 1 },
      expect: { verdict: "violated", property: "reads-are-fresh", length: 5 },
    },
    "four-terms": {
      ...three,
      nightly: true,
      limits: { ...limits, Elect: 4, Read: 2, ReadLocally: 1, HandOver: 2 },
      expect: holds(396_220),
    },
  },
  bugs: {
    /** A deposed leader serves a stale read, since it does not check its lease. */
    "answers-alone": {
      breaks: "reads-are-fresh",
      in: "local-reads",
      length: 5,
      rules: { server: { ReadLocally: server.ReadAlone } },
    },
    /** A new leader serves a read before its commit index covers the entries of earlier terms. */
    "reads-before-it-commits": {
      breaks: "reads-are-fresh",
      in: "confirmed-reads",
      length: 7,
      rules: {
        server: { Read: (node) => (isReady(node) ? become({ ...node, call: node.commit }) : null) },
      },
    },
    /** One server's lease expires before those of the others. */
    "has-clocks-that-drift": {
      breaks: "reads-are-fresh",
      in: "local-reads",
      length: 8,
      joint: {
        LeasesEnd: {
          rule: (node, others) => ({
            node: become({ ...node, hasLease: false }),
            partners: others.map((other) => become(other)),
          }),
        },
      },
    },
    /** The old leader keeps its lease in a leadership transfer, and serves stale reads. */
    "hands-over-with-its-lease": {
      breaks: "reads-are-fresh",
      in: "hands-over",
      length: 8,
      joint: { HandOver: { rule: handsOverAs((leader) => leader) } },
    },
    /** The old leader gives up its lease in a transfer, but the next heartbeat round renews it. */
    "renews-its-lease": {
      breaks: "reads-are-fresh",
      in: "hands-over",
      length: 8,
      joint: { HandOver: { rule: handsOverAs((leader) => ({ ...leader, hasLease: false })) } },
    },
  },
});
