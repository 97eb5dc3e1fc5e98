/**
 * The in-memory database of a ZooKeeper server, which may lag behind the transaction log on disk.
 * Leader election compares databases, not logs. A server that retains a stale database replays the
 * extra log entries when it restarts, and then diverges from the others.
 *
 * Source    ZOOKEEPER-2845, "Data inconsistency issue due to retain database in leader election"
 *           (2017). Rules cite the steps of its test, `testFailedTxnAsPartOfQuorumLoss`.
 * Network   none. An election is one atomic step, which also synchronises the voters with the
 *           leader's database.
 * Left out  Commits: a leader's writes reach the other servers at the next election.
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

/** A list of transactions, each represented by its epoch. */
const Transactions = list(int(1, 9), 9);
const Server = S.Struct({
  epoch: int(0, 9),
  phase: S.Literal("looking", "following", "leading"),
  log: Transactions,
  database: Transactions,
});
type Server = typeof Server.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ servers: int(1, 5) }),
  roles: {
    server: {
      state: Server,
      durable: ["epoch", "log"],
      requests: { Write: {} },
      timers: { LeaderLost: {} },
    },
  },
});

const server = rules.server({
  Write: cite("step 5", (node) =>
    node.phase === "leading" ? become({ ...node, log: [...node.log, node.epoch] }) : null,
  ),
  /** Before entering an election, the server applies its whole log to its in-memory database. */
  LeaderLost: cite("step 6", (node) =>
    node.phase === "looking" ? null : become({ ...node, phase: "looking", database: node.log }),
  ),
  Restart: cite("step 7", (node) => become({ ...node, database: node.log })),
});

/**
 * Synchronises a follower with its leader, from the last transaction in the follower's database.
 */
const follow = ({ epoch, database }: Server, follower: Server): Server => {
  const known = commonLength(database, follower.database);
  const isAhead = known < follower.database.length;
  const kept = isAhead ? follower.log.slice(0, known) : follower.log;
  return { epoch, phase: "following", log: [...kept, ...database.slice(known)], database };
};

const servers = observe({ server: ({ epoch, phase, database }) => ({ epoch, phase, database }) });

export default model({
  name: "zookeeper-database",
  source: "ZOOKEEPER-2845",
  population: ({ servers }) => ({ server: servers }),
  initial: { server: () => [become({ epoch: 0, phase: "looking", log: [], database: [] })] },
  rules: { server },
  joint: {
    Elect: {
      role: "server",
      with: "server",
      rule: cite("step 4", (node, voters, { partners }, { self, everyone, quorum }) => {
        const last = { lastIndex: node.database.length, lastTerm: lastTerm(node.database) };
        const isLatest = voters.every(({ database }) => isUpToDate(last, database));
        const areLooking = [node, ...voters].every(({ phase }) => phase === "looking");
        if (!isLatest || !areLooking || !quorum([self, ...partners], everyone)) return null;
        const epoch = 1 + Math.max(node.epoch, ...voters.map((voter) => voter.epoch));
        const leader: Server = { ...node, epoch, phase: "leading" };
        return {
          node: become(leader),
          partners: voters.map((voter) => become(follow(leader, voter))),
        };
      }),
    },
  },
  properties: {
    /** No server's database has a transaction that the leader of its epoch lacks. */
    "same-transactions": always(servers, ({ server }) =>
      server.every(({ epoch, phase, database }) =>
        server.every(
          (other) =>
            phase !== "leading" ||
            other.epoch !== epoch ||
            commonLength(database, other.database) === other.database.length,
        ),
      ),
    ),
    "all-have-one": sometimes(servers, ({ server }) =>
      server.every(({ database }) => database.length === 1),
    ),
  },
  scenarios: {
    "three-epochs": {
      parameters: { servers: 3 },
      faults: { crash: 1, restart: 1 },
      limits: { Elect: 3, Write: 2 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 2_848 },
    },
  },
  bugs: {
    "keeps-an-old-database": {
      breaks: "same-transactions",
      in: "three-epochs",
      length: 6,
      rules: {
        server: {
          LeaderLost: (node) =>
            node.phase === "looking" ? null : become({ ...node, phase: "looking" }),
        },
      },
    },
  },
});
