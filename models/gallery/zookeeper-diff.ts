/**
 * Follower synchronisation in ZooKeeper: a rejoining server must truncate the transactions that the
 * leader lacks (TRUNC) before it receives the missing ones (DIFF). ZooKeeper used to send only the
 * DIFF, so the servers' logs diverged permanently.
 *
 * Source    ZOOKEEPER-1154, "Data inconsistency when the node(s) with the highest zxid is not
 *           present at the time of leader election" (2011).
 * Network   none. An election, which also brings its voters up to date, and a synchronisation are
 *           one atomic step each.
 * Left out  Commits: a transaction that only its leader has logged cannot be committed.
 */
import {
  always,
  become,
  cite,
  commonLength,
  int,
  lastTerm,
  list,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

/** `epoch` is the latest epoch known to the server. Each log entry is represented by its epoch. */
const Server = S.Struct({ epoch: int(0, 9), leads: S.Boolean, log: list(int(1, 9), 9) });
type Server = typeof Server.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ servers: int(1, 5) }),
  roles: {
    server: {
      state: Server,
      requests: { Write: {} },
    },
  },
});

const server = rules.server({
  Write: cite("step 1", (node) =>
    node.leads ? become({ ...node, log: [...node.log, node.epoch] }) : null,
  ),
});

/** Makes the other servers in this step followers of `leader`, with the given logs. */
const follow = (leader: Server, logs: readonly Server["log"][]) => ({
  node: become<Server>(leader),
  partners: logs.map((log) => become<Server>({ epoch: leader.epoch, leads: false, log })),
});

const logs = observe({ server: ({ epoch, log }) => ({ epoch, log }) });

export default model({
  name: "zookeeper-diff",
  source: "ZOOKEEPER-1154",
  population: ({ servers }) => ({ server: servers }),
  initial: { server: () => [become({ epoch: 0, leads: false, log: [] })] },
  rules: { server },
  joint: {
    Elect: {
      role: "server",
      with: "server",
      rule: cite("step 3", (node, voters, { partners }, { self, everyone, quorum }) => {
        const isLatest = voters.every(({ log }) => lastTerm(log) <= lastTerm(node.log));
        if (!isLatest || !quorum([self, ...partners], everyone)) return null;
        const epoch = 1 + Math.max(node.epoch, ...voters.map((voter) => voter.epoch));
        const logs = voters.map(() => node.log);
        return follow({ ...node, epoch, leads: true }, logs);
      }),
    },
    Synchronise: {
      role: "server",
      with: "server",
      partners: 1,
      when: ({ leads }) => leads,
      rule: cite("step 4", (leader, [other]) => {
        const { epoch, log } = other!;
        const known = commonLength(leader.log, log);
        const sent = leader.log.slice(known);
        return epoch > leader.epoch ? null : follow(leader, [[...log.slice(0, known), ...sent]]);
      }),
    },
  },
  properties: {
    /** Of any two servers in the same epoch, one's log is a prefix of the other's. */
    "same-transactions": always(logs, ({ server }) =>
      server.every((first) =>
        server.every(
          (other) =>
            first.epoch !== other.epoch ||
            commonLength(first.log, other.log) === Math.min(first.log.length, other.log.length),
        ),
      ),
    ),
    "all-catch-up": sometimes(logs, ({ server }) =>
      server.every(({ epoch, log }) => epoch === 2 && log.length === 2),
    ),
  },
  scenarios: {
    "two-epochs": {
      parameters: { servers: 3 },
      limits: { Elect: 2, Write: 2 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 82 },
    },
  },
  bugs: {
    "sends-the-difference-only": {
      breaks: "same-transactions",
      in: "two-epochs",
      length: 5,
      joint: {
        Synchronise: {
          rule: (leader, [other]) => {
            const { epoch, log } = other!;
            const known = commonLength(leader.log, log);
            const sent = leader.log.slice(known);
            return epoch > leader.epoch ? null : follow(leader, [[...log, ...sent]]);
          },
        },
      },
    },
  },
});
