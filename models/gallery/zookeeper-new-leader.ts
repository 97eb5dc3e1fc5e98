/**
 * The NEWLEADER handshake of ZooKeeper: a follower receives the leader's transactions, persists
 * them, persists the new epoch, and only then acknowledges. ZooKeeper has had two bugs in this
 * ordering, and each lost committed transactions on a power failure.
 *
 * Source    ZOOKEEPER-3911, "Data inconsistency caused by DIFF sync uncommitted log" (2020), and
 *           ZOOKEEPER-4646 (2022), which rediscovered it; ZOOKEEPER-4643 (2022), "Committed txns
 *           may be improperly truncated if follower crashes right after updating currentEpoch but
 *           before persisting txns to disk".
 * Network   none. An election is one atomic step, in which the voters also receive the leader's
 *           transactions, in memory only. The acknowledgement by a quorum is also one step.
 * Left out  Writes: initially, exactly one server has a transaction.
 */
import {
  always,
  become,
  cite,
  type Context,
  int,
  Schema as S,
  sometimes,
  type Together,
  vocabulary,
  within,
} from "../language/protocol.ts";

const Epoch = int(0, 9);
const Server = S.Struct({
  phase: S.Literal("looking", "following", "elected", "leading"),
  /** ZooKeeper's `acceptedEpoch`; `entered` is its `currentEpoch`. */
  accepted: Epoch,
  entered: Epoch,
  /** Whether the server has the transaction in memory; `onDisk` is whether it is persisted. */
  inMemory: S.Boolean,
  onDisk: S.Boolean,
});
type Server = typeof Server.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ servers: int(1, 5) }),
  /** History variable: the epoch in which the transaction was committed. */
  history: S.Struct({ committedIn: S.NullOr(Epoch) }),
  roles: {
    server: {
      state: Server,
      durable: ["accepted", "entered", "inMemory", "onDisk"],
      unsynced: { inMemory: "onDisk" },
      timers: { WriteLog: {}, EnterEpoch: {} },
    },
  },
});

/** Whether the server's in-memory log is fully synced to disk. */
const isWritten = ({ inMemory, onDisk }: Server): boolean => inMemory === onDisk;
const enter = (node: Server) =>
  node.phase === "following" && node.entered < node.accepted
    ? become({ ...node, entered: node.accepted })
    : null;

const server = rules.server({
  WriteLog: cite("Learner.syncWithLeader", (node) =>
    isWritten(node) ? null : become({ ...node, onDisk: node.inMemory }),
  ),
  EnterEpoch: cite("Learner.syncWithLeader", (node) => (isWritten(node) ? enter(node) : null)),
});

const areQuorum = ({ partners }: Together, { self, everyone, quorum }: Context): boolean =>
  quorum([self, ...partners], everyone);

/** Whether `one` has an epoch and log recent enough to get the vote of `other`. */
const isUpToDate = (one: Server, other: Server): boolean =>
  one.entered > other.entered ||
  (one.entered === other.entered && Number(one.inMemory) >= Number(other.inMemory));

/** Activates an elected leader if all the given followers have entered its epoch. */
const lead = (leader: Server, followers: readonly Server[]) =>
  leader.phase === "elected" &&
  followers.every(({ phase, entered }) => phase === "following" && entered === leader.entered)
    ? {
        node: become<Server>({ ...leader, phase: "leading" }),
        partners: followers.map((follower) => become(follower)),
      }
    : null;

const leaders = observe({
  server: ({ phase, entered, inMemory }) =>
    phase === "elected" ? { epoch: entered, hasIt: inMemory } : null,
  history: ({ committedIn }) => committedIn,
});
const disks = observe({ server: ({ onDisk }) => onDisk });

export default model({
  name: "zookeeper-new-leader",
  source: "ZOOKEEPER-3911, ZOOKEEPER-4643",
  population: ({ servers }) => ({ server: servers }),
  initial: {
    server: () =>
      [true, false].map((hasIt) =>
        become({ phase: "looking", accepted: 0, entered: 0, inMemory: hasIt, onDisk: hasIt }),
      ),
  },
  initially: within(disks, ({ server }) => server.filter((hasIt) => hasIt).length === 1),
  rules: { server },
  joint: {
    Elect: {
      role: "server",
      with: "server",
      rule: cite("Leader.lead", (node, voters, together, context) => {
        if (!areQuorum(together, context) || !voters.every((voter) => isUpToDate(node, voter)))
          return null;
        const epoch = 1 + Math.max(node.accepted, ...voters.map((voter) => voter.accepted));
        const { inMemory } = node;
        const follow = (voter: Server) =>
          become<Server>({ ...voter, phase: "following", accepted: epoch, inMemory });
        return {
          node: become({
            phase: "elected",
            accepted: epoch,
            entered: epoch,
            inMemory,
            onDisk: inMemory,
          }),
          partners: voters.map(follow),
        };
      }),
    },
    /** The leader commits its log once a quorum has acknowledged NEWLEADER. */
    Acknowledge: {
      role: "server",
      with: "server",
      rule: cite("Leader.waitForNewLeaderAck", (node, followers, together, context) =>
        areQuorum(together, context) && followers.every(isWritten) ? lead(node, followers) : null,
      ),
    },
  },
  history: {
    initial: { committedIn: null },
    record: {
      server: ({ committedIn }, _, { after }) => ({
        committedIn:
          committedIn === null && after.phase === "leading" && after.inMemory
            ? after.entered
            : committedIn,
      }),
    },
  },
  properties: {
    /** The leader of every later epoch has the committed transaction. */
    "keeps-what-is-committed": always(leaders, ({ server, history }) =>
      server.every(
        (leader) => leader === null || history === null || leader.epoch <= history || leader.hasIt,
      ),
    ),
    commits: sometimes(leaders, ({ history }) => history !== null),
  },
  scenarios: {
    "three-epochs": {
      parameters: { servers: 3 },
      faults: { powerLoss: 1, restart: 1 },
      limits: { Elect: 3 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 3_216 },
    },
  },
  bugs: {
    /** A follower persists the epoch and acknowledges before it persists the transactions. */
    "acknowledges-before-it-writes": {
      breaks: "keeps-what-is-committed",
      in: "three-epochs",
      length: 6,
      rules: { server: { EnterEpoch: enter } },
      joint: {
        Acknowledge: {
          rule: (node, followers, together, context) =>
            areQuorum(together, context) ? lead(node, followers) : null,
        },
      },
    },
    /** A follower persists the epoch before the transactions, though it acknowledges after both. */
    "enters-before-it-writes": {
      breaks: "keeps-what-is-committed",
      in: "three-epochs",
      length: 9,
      rules: { server: { EnterEpoch: enter } },
    },
  },
});
