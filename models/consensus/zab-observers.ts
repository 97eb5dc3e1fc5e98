/**
 * ZooKeeper observers: non-voting servers that receive committed transactions and serve reads. No
 * write waits for an observer. A leader that counted one toward its quorum could commit a
 * transaction that the next leader lacks.
 *
 * Source    ZooKeeper 3.5, the guide "ZooKeeper Observers", and the methods that rules cite.
 * Network   none. An election, log replication and a commit are each one atomic step of the servers
 *           involved, as in the model `raft-atomic`.
 * Left out  How observers discover the leader, which is in the model `fast-leader-election`.
 */
import {
  always,
  become,
  cite,
  type Context,
  empty,
  int,
  list,
  Schema as S,
  sometimes,
  type Together,
  vocabulary,
} from "../language/protocol.ts";
import { commit, copy, elect, isElectable } from "./shared/atomic.ts";
import { holds } from "./shared/expected.ts";
import {
  isStateMachineSafe,
  areComplete,
  History,
  isDistinct,
  recorded,
} from "./shared/raft-invariants.ts";

const Server = S.Struct({
  phase: S.Literal("follower", "leader"),
  /** The server's epoch. The log represents each transaction by its epoch. */
  term: int(0, 9),
  log: list(int(1, 9), 9),
  commit: int(0, 9),
});
type Server = typeof Server.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({
    /** The number of voting servers. */
    servers: int(1, 5),
    observers: int(0, 3),
  }),
  history: History,
  roles: {
    server: { state: Server, requests: { Write: {} } },
    observer: { state: Server },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const server = rules.server({
  Write: cite("Leader.propose", (node) =>
    node.phase === "leader" ? become({ ...node, log: [...node.log, node.term] }) : null,
  ),
});

/** The part of the leader's log that observers receive: earlier epochs, and committed entries. */
const observerLog = ({ term, log, commit: last }: Server): Server["log"] =>
  log.filter((epoch, at) => epoch < term || at < last);

type ServerContext = Context<"server" | "observer">;

/** Whether the servers in a joint (atomic) step include a quorum of the voting servers. */
const haveQuorum = ({ partners }: Together, { self, nodes, quorum }: ServerContext): boolean =>
  quorum([self, ...partners], nodes.server);

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const elected = observe({ history: (history) => [...history.elected].map(({ term }) => term) });
const leading = observe({
  server: ({ phase, term, log }) => (phase === "leader" ? { term, log } : null),
  history: ({ committed }) => [...committed],
});
const delivered = observe({
  server: ({ log, commit: last }) => log.slice(0, last),
  observer: ({ log, commit: last }) => log.slice(0, last),
  history: ({ committed }) => [...committed],
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const start: Server = { phase: "follower", term: 0, log: [], commit: 0 };

export default model({
  name: "zab-observers",
  source: "ZooKeeper 3.5",
  population: ({ servers, observers }) => ({ server: servers, observer: observers }),
  initial: { server: () => [become(start)], observer: () => [become(start)] },
  rules: { server, observer: {} },
  joint: {
    Elect: {
      role: "server",
      with: "server",
      rule: cite("Leader.lead", (node, voters, together, context) =>
        haveQuorum(together, context) && isElectable(node, voters) ? elect(node, voters) : null,
      ),
    },
    Copy: {
      role: "server",
      with: "*",
      partners: 1,
      when: ({ phase }) => phase === "leader",
      rule: cite("LearnerHandler.syncFollower", (leader, others, { partners }, { nodes }) => {
        const isObserver = partners.every((id) => nodes.observer.includes(id));
        const outcome = copy(isObserver ? { ...leader, log: observerLog(leader) } : leader, others);
        return outcome && { ...outcome, node: become(leader) };
      }),
    },
    Commit: {
      role: "server",
      with: "*",
      when: ({ phase }) => phase === "leader",
      rule: cite("SyncedLearnerTracker.hasAllQuorums", (leader, holders, together, context) =>
        haveQuorum(together, context) ? commit(leader, holders) : null,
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
    /** Observers and voting servers deliver the same transactions in the same order. */
    "delivers-alike": always(delivered, ({ server, observer, history }) =>
      isStateMachineSafe([...server, ...observer], history),
    ),
    /** An observer delivers at least one transaction. */
    observes: sometimes(delivered, ({ observer }) => observer.some((log) => log.length > 0)),
  },
  scenarios: {
    "one-observer": {
      parameters: { servers: 3, observers: 1 },
      symmetric: true,
      limits: { Elect: 4, Write: 1 },
      expect: holds(8_031),
    },
  },
  bugs: {
    /** A new leader commits a transaction that only it and an observer store. */
    "counts-an-observer": {
      breaks: "committed-survives",
      in: "one-observer",
      length: 7,
      joint: {
        Commit: {
          rule: (leader, holders, { partners }, { nodes }) =>
            2 * (1 + partners.length) > nodes.server.length ? commit(leader, holders) : null,
        },
      },
    },
  },
});
