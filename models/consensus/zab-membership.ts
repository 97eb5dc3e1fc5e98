/**
 * Dynamic reconfiguration in ZooKeeper: a new configuration is a transaction that needs a quorum of
 * both the old and the new members. No later leader then lacks a committed transaction, even if all
 * members are replaced. With a quorum of only the new members, a committed transaction can be lost.
 *
 * Source    Shraer, Reed, Malkhi & Junqueira, "Dynamic Reconfiguration of Primary/Backup Clusters"
 *           (2012), section 3, as implemented in ZooKeeper 3.5. Rules cite sections, and methods of
 *           ZooKeeper.
 * Network   none. An election, log replication and a commit are each one atomic step of the servers
 *           involved, as in the model `raft-atomic`.
 * Left out  How a new member catches up.
 */
import {
  always,
  become,
  cite,
  commonLength,
  type Context,
  empty,
  int,
  list,
  NodeId,
  Schema as S,
  sometimes,
  termAt,
  type Together,
  vocabulary,
  within,
} from "../language/protocol.ts";
import { commit, copy, elect, isElectable } from "./shared/atomic.ts";
import { holds } from "./shared/expected.ts";
import { among, setsOf } from "./shared/members.ts";
import { areComplete, History, isDistinct, recorded } from "./shared/raft-invariants.ts";

/** A transaction: its epoch (`term`) and, for a reconfiguration, the new members. */
const Entry = S.Struct({ term: int(0, 9), members: S.NullOr(S.ReadonlySet(NodeId)) });
const Server = S.Struct({
  /** `successor`: the server was designated as the next leader by a leader that was removed. */
  phase: S.Literal("follower", "successor", "leader"),
  term: int(0, 9),
  log: list(Entry, 9),
  commit: int(0, 9),
});
type Server = typeof Server.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({
    servers: int(2, 6),
    /** The number of servers in the initial configuration. */
    members: int(2, "servers"),
  }),
  history: History,
  roles: {
    server: {
      state: Server,
      requests: { Write: {}, Reconfig: { members: S.ReadonlySet(NodeId) } },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type Groups = readonly ReadonlySet<NodeId>[];
const groupsIn = (log: Server["log"]): Groups =>
  log.flatMap(({ members }) => (members === null ? [] : [members]));

/** A server's active configurations: the last committed one, and any pending ones. */
const groupsOf = ({ log, commit: last }: Server): Groups => [
  ...groupsIn(log.slice(0, last)).slice(-1),
  ...groupsIn(log.slice(last)),
];

/** Whether a server is a leader and a member of its last committed configuration. */
const leads = (node: Server, self: NodeId): boolean =>
  node.phase === "leader" && groupsOf(node)[0]?.has(self) === true;

const append = (node: Server, members: ReadonlySet<NodeId> | null) =>
  become({ ...node, log: [...node.log, { term: node.term, members }] });

const server = rules.server({
  Write: cite("3.1", (node, _, { self }) => (leads(node, self) ? append(node, null) : null)),
  Reconfig: cite("3.1, step 1", (node, { members }, { self }) =>
    leads(node, self) && groupsOf(node).length === 1 && members.size > 0
      ? append(node, members)
      : null,
  ),
});

/** Whether the servers in a joint (atomic) step are a quorum of each of these configurations. */
const areQuorum = (groups: Groups, { partners }: Together, { self, quorum }: Context): boolean =>
  groups.every((group) => quorum([self, ...partners], group));

/** Whether a leader has committed, in its own epoch, a configuration that removes it. */
const hasLeft = (node: Server, self: NodeId): boolean =>
  node.phase === "leader" && !leads(node, self) && termAt(node.log, node.commit) === node.term;
const isMember = (leader: Server, [id]: readonly NodeId[]): boolean =>
  groupsOf(leader)[0]!.has(id!);
const hasCommitted = ({ term, log, commit: last }: Server, other: Server): boolean =>
  other.term === term && commonLength(log, other.log) >= last;

const handOver = (leader: Server, successor: Server) => {
  const known = Math.min(leader.commit, successor.log.length);
  return {
    node: become<Server>({ ...leader, phase: "follower" }),
    partners: [become<Server>({ ...successor, phase: "successor", commit: known })],
  };
};

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const elected = observe({ history: (history) => [...history.elected].map(({ term }) => term) });
const leading = observe({
  server: ({ phase, term, log }) =>
    phase === "leader" ? { term, log: log.map((entry) => entry.term) } : null,
  history: ({ committed }) => [...committed],
});
const changed = observe({
  server: ({ log, commit: last }) => groupsIn(log.slice(0, last)).length > 1,
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const configurations = observe({ server: ({ log }) => [...(log[0]?.members ?? [])].join() });

export default model({
  name: "zab-membership",
  source: "Shraer et al. 2012",
  population: ({ servers }) => ({ server: servers }),
  initial: {
    server: ({ everyone, parameters }) =>
      setsOf(parameters.members, everyone).map((members) => {
        const log = [{ term: 0, members: new Set(members) }];
        return become({ phase: "follower", term: 0, log, commit: 1 });
      }),
  },
  initially: within(configurations, ({ server }) => new Set(server).size === 1),
  rules: { server },
  joint: {
    Elect: {
      role: "server",
      with: "server",
      rule: cite("3.2", (node, voters, together, context) =>
        areQuorum(groupsOf(node), together, context) && isElectable(node, voters)
          ? elect(node, voters)
          : null,
      ),
    },
    /**
     * A removed leader designates as its successor a member that has all committed transactions.
     */
    HandOver: {
      role: "server",
      with: "server",
      partners: 1,
      rule: cite("Leader.getDesignatedLeader", (leader, [other], { partners }, { self }) =>
        hasLeft(leader, self) && isMember(leader, partners) && hasCommitted(leader, other!)
          ? handOver(leader, other!)
          : null,
      ),
    },
    /**
     * The designated successor needs no election if a quorum is still in the old leader's epoch.
     */
    TakeOver: {
      role: "server",
      with: "server",
      when: ({ phase }) => phase === "successor",
      rule: cite("QuorumPeer.processReconfig", (node, followers, together, context) =>
        areQuorum(groupsOf(node), together, context) &&
        followers.every(({ term }) => term === node.term)
          ? elect(node, followers)
          : null,
      ),
    },
    Copy: {
      role: "server",
      with: "server",
      partners: 1,
      rule: cite("3.1, step 2", (node, others, _, { self }) =>
        leads(node, self) ? copy(node, others) : null,
      ),
    },
    Commit: {
      role: "server",
      with: "server",
      rule: cite("3.1, step 3", (node, holders, together, context) =>
        leads(node, context.self) && areQuorum(groupsOf(node), together, context)
          ? commit(node, holders)
          : null,
      ),
    },
  },
  history: {
    initial: { elected: empty, committed: empty },
    record: { server: (history, _, change) => recorded(history, change) },
  },
  properties: {
    "one-leader": always(elected, ({ history }) => isDistinct(history)),
    /** A committed transaction is in the logs of all later leaders. */
    "committed-survives": always(leading, ({ server, history }) => areComplete(server, history)),
    "changes-members": sometimes(changed, ({ server }) => server.includes(true)),
  },
  scenarios: {
    "adds-and-removes": {
      ...among(4, 3),
      limits: { Elect: 2, Write: 0, Reconfig: 1, HandOver: 0 },
      expect: holds(4_343),
    },
    "replaces-all": {
      ...among(4, 2),
      limits: { Elect: 2, Write: 0, Reconfig: 1, HandOver: 0 },
      expect: holds(2_672),
    },
    /** One election, followed by a handover to a designated successor. */
    "leader-leaves": {
      ...among(4, 2),
      limits: { Elect: 1, Write: 0, Reconfig: 1, HandOver: 1, TakeOver: 1 },
      expect: holds(499),
    },
    "writes-meanwhile": {
      ...among(4, 3),
      nightly: true,
      limits: { Elect: 2, Write: 1, Reconfig: 1, HandOver: 0 },
      expect: holds(64_220),
    },
    "writes-while-a-leader-leaves": {
      ...among(4, 3),
      nightly: true,
      limits: { Elect: 2, Write: 1, Reconfig: 1, HandOver: 1, TakeOver: 1 },
      expect: holds(95_942),
    },
  },
  bugs: {
    "asks-the-new-members-only": {
      breaks: "committed-survives",
      in: "adds-and-removes",
      length: 5,
      joint: {
        Commit: {
          rule: (node, holders, together, context) =>
            leads(node, context.self) && areQuorum(groupsOf(node).slice(-1), together, context)
              ? commit(node, holders)
              : null,
        },
      },
    },
    /** The designated successor may lack the reconfiguration that removed the old leader. */
    "names-anybody": {
      breaks: "committed-survives",
      in: "leader-leaves",
      length: 7,
      joint: {
        HandOver: {
          rule: (leader, [other], { partners }, { self }) =>
            hasLeft(leader, self) && isMember(leader, partners) ? handOver(leader, other!) : null,
        },
      },
    },
    /**
     * The successor takes over although another leader has since been elected and has committed.
     */
    "takes-over-too-late": {
      breaks: "committed-survives",
      in: "writes-while-a-leader-leaves",
      nightly: true,
      length: 11,
      joint: {
        TakeOver: {
          rule: (node, followers, together, context) =>
            areQuorum(groupsOf(node), together, context) ? elect(node, followers) : null,
        },
      },
    },
    /** A candidate ignores a pending reconfiguration, and gets a quorum of the old members only. */
    "elects-with-the-old-members": {
      breaks: "committed-survives",
      in: "writes-meanwhile",
      nightly: true,
      length: 8,
      joint: {
        Elect: {
          rule: (node, voters, together, context) =>
            areQuorum(groupsOf(node).slice(0, 1), together, context) && isElectable(node, voters)
              ? elect(node, voters)
              : null,
        },
      },
    },
  },
});
