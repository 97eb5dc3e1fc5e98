/**
 * Raft membership changes: one server at a time, or arbitrary changes through joint consensus.
 * Majorities of the old and the new configuration must intersect, or an entry committed by one is
 * lost to the other. The bug `changes-too-early` is the flaw in the single-server algorithm as
 * first published.
 *
 * Source    Ongaro, "Consensus: Bridging Theory and Practice" (2014), chapter 4, with the
 *           correction of 2015: a leader starts a single-server change only after it has committed
 *           an entry of its own term.
 * Network   none. An election, log replication and a commit are each one atomic step of the servers
 *           involved, as in the model `raft-atomic`.
 * Left out  How a new member catches up, and how a leader that has removed itself steps down:
 *           neither is needed for safety.
 * Claims    An article says that adding two servers at once can elect two leaders, which
 *           `raft-growth` confirms. It concludes that single-server changes are always safe. They
 *           are only if the leader first commits an entry of its term (`changes-too-early`), and
 *           its previous change (`changes-again-at-once`).
 */
import {
  always,
  become,
  cite,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
  within,
} from "../language/protocol.ts";
import { commit } from "./shared/atomic.ts";
import {
  append,
  elected,
  groupsOf,
  hasCommitted,
  history,
  isConfigCommitted,
  joint,
  leading,
  Members,
  Server,
} from "./shared/configurations.ts";
import { areComplete, History, isDistinct } from "./shared/raft-invariants.ts";
import { holds } from "./shared/expected.ts";
import { among, setsOf } from "./shared/members.ts";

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
      requests: {
        Command: {},
        /** A single-server change: removes the server if it is a member, and otherwise adds it. */
        ChangeOne: { member: NodeId },
        EnterJoint: { members: Members },
        LeaveJoint: {},
      },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

/** Appends a configuration that differs in one member. */
const changeOne = (node: Server, member: NodeId) => {
  const [members, ...others] = groupsOf(node);
  if (members === undefined || others.length > 0) return null;
  const rest = [...members].filter((id) => id !== member);
  return append(node, [new Set(members.has(member) ? rest : [...members, member])]);
};

/** Ends joint consensus by appending the new configuration alone. */
const leaveJoint = (node: Server) => {
  const [, members] = groupsOf(node);
  return members === undefined ? null : append(node, [members]);
};

const server = rules.server({
  Command: cite("3.5", (node) => (node.phase === "leader" ? append(node, null) : null)),
  ChangeOne: cite("4.1", (node, { member }) =>
    isConfigCommitted(node) && hasCommitted(node) ? changeOne(node, member) : null,
  ),
  EnterJoint: cite("4.3", (node, { members }) => {
    const groups = groupsOf(node);
    return isConfigCommitted(node) && groups.length === 1
      ? append(node, [...groups, members])
      : null;
  }),
  LeaveJoint: cite("4.3", (node) => (isConfigCommitted(node) ? leaveJoint(node) : null)),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

/** Whether a server has committed a membership change, not counting the initial configuration. */
const changed = observe({
  server: ({ log, commit: last }) => log.slice(1, last).some(({ groups }) => groups?.length === 1),
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const configurations = observe({
  server: (node) =>
    groupsOf(node)
      .map((group) => [...group].join())
      .join(),
});

const oneByOne = (elections: number, commands: number, changes: number) => ({
  Elect: elections,
  Command: commands,
  ChangeOne: changes,
  EnterJoint: 0,
  LeaveJoint: 0,
});
const jointly = (elections: number) => ({
  ...oneByOne(elections, 0, 0),
  EnterJoint: 1,
  LeaveJoint: 1,
});

export default model({
  name: "raft-membership",
  source: "Ongaro 2014",
  population: ({ servers }) => ({ server: servers }),
  initial: {
    server: ({ everyone, parameters }) =>
      setsOf(parameters.members, everyone).map((members) => {
        const log = [{ term: 1, groups: [new Set(members)] }];
        return become({ phase: "follower", term: 1, log, commit: 1 });
      }),
  },
  initially: within(configurations, ({ server }) => new Set(server).size === 1),
  rules: { server },
  joint,
  history,
  properties: {
    /** At most one leader is ever elected in a term. */
    "election-safety": always(elected, ({ history }) => isDistinct(history)),
    /** A committed entry is in the logs of the leaders of all later terms. */
    "leader-completeness": always(leading, ({ server, history }) => areComplete(server, history)),
    "changes-members": sometimes(changed, ({ server }) => server.includes(true)),
    "elects-again": sometimes(elected, ({ history }) => history.length > 1),
  },
  scenarios: {
    "removes-two": { ...among(4, 4), limits: oneByOne(3, 1, 2), expect: holds(19_571) },
    "adds-and-removes": { ...among(4, 3), limits: oneByOne(2, 1, 2), expect: holds(7_682) },
    "removes-its-leader": { ...among(4, 4), limits: oneByOne(2, 2, 1), expect: holds(8_882) },
    "joint-consensus": { ...among(4, 3), limits: jointly(2), expect: holds(10_838) },
    "joint-three-terms": {
      ...among(4, 3),
      nightly: true,
      limits: jointly(3),
      expect: holds(68_234),
    },
  },
  bugs: {
    "changes-too-early": {
      breaks: "leader-completeness",
      in: "removes-two",
      length: 7,
      rules: {
        server: {
          ChangeOne: (node, { member }) =>
            isConfigCommitted(node) ? changeOne(node, member) : null,
        },
      },
    },
    "changes-again-at-once": {
      breaks: "leader-completeness",
      in: "adds-and-removes",
      length: 9,
      rules: {
        server: {
          ChangeOne: (node, { member }) => (hasCommitted(node) ? changeOne(node, member) : null),
        },
      },
    },
    "counts-a-removed-leader": {
      breaks: "leader-completeness",
      in: "adds-and-removes",
      length: 5,
      joint: {
        Commit: {
          rule: (node, holders, { partners }) => {
            const isCounted = (group: ReadonlySet<NodeId>) =>
              2 * (1 + partners.filter((id) => group.has(id)).length) > group.size;
            return groupsOf(node).every(isCounted) ? commit(node, holders) : null;
          },
        },
      },
    },
    "skips-the-joint-consensus": {
      breaks: "leader-completeness",
      in: "joint-consensus",
      length: 5,
      rules: {
        server: {
          EnterJoint: (node, { members }) =>
            isConfigCommitted(node) ? append(node, [members]) : null,
        },
      },
    },
    "leaves-it-at-once": {
      breaks: "leader-completeness",
      in: "joint-consensus",
      length: 6,
      rules: {
        server: { LeaveJoint: (node) => (node.phase === "leader" ? leaveJoint(node) : null) },
      },
    },
  },
});
