/**
 * Raft without messages: an election, log replication and a commit are one atomic step each. The
 * smaller state space lets a search reach the many terms that log bugs need. The bug `figure-8`
 * takes eight steps: a leader commits an entry of an earlier term because a majority stores it, and
 * the entry is lost.
 *
 * Source    Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm", extended
 *           version (2014).
 * Network   none. A step is atomic across any set of servers, and invisible to the others. Servers
 *           crash, and restart from stable storage.
 * Left out  Interleavings within a step: split votes, and messages that are delayed, duplicated, or
 *           carry only part of the log. The model `raft` has all of these, and can simulate every
 *           run of this one.
 */
import {
  always,
  become,
  cite,
  empty,
  int,
  lastTerm,
  list,
  logsMatch,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { areQuorum, commit, copy, elect, isElectable } from "./shared/atomic.ts";
import {
  isStateMachineSafe,
  areComplete,
  History,
  isDistinct,
  recorded,
} from "./shared/raft-invariants.ts";
import { holds } from "./shared/expected.ts";

const Server = S.Struct({
  phase: S.Literal("follower", "leader"),
  term: int(0, 9),
  /** The log, with each entry represented by its term. */
  log: list(int(1, 9), 9),
  commit: int(0, 9),
});
type Server = typeof Server.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ servers: int(2, 5) }),
  history: History,
  roles: {
    server: { state: Server, durable: ["term", "log"], requests: { Command: {} } },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const server = rules.server({
  Command: cite("5.3", (node) =>
    node.phase === "leader" ? become({ ...node, log: [...node.log, node.term] }) : null,
  ),
});

const isLeader = ({ phase }: Server): boolean => phase === "leader";

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const elected = observe({ history: (history) => [...history.elected].map(({ term }) => term) });
const logs = observe({ server: ({ log }) => log });
const leading = observe({
  server: ({ phase, term, log }, { up }) => (up && phase === "leader" ? { term, log } : null),
  history: ({ committed }) => [...committed],
});
const applied = observe({
  server: ({ log, commit }) => log.slice(0, commit),
  history: ({ committed }) => [...committed],
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const three = { parameters: { servers: 3 }, symmetric: true } as const;
const upTo = (elections: number, commands: number) => ({ Elect: elections, Command: commands });

export default model({
  name: "raft-atomic",
  source: "Ongaro & Ousterhout 2014",
  population: ({ servers }) => ({ server: servers }),
  initial: { server: () => [become({ phase: "follower", term: 0, log: [], commit: 0 })] },
  rules: { server },
  joint: {
    Elect: {
      role: "server",
      with: "server",
      rule: cite("5.2 and 5.4.1", (node, voters, together, context) =>
        areQuorum(together, context) && isElectable(node, voters) ? elect(node, voters) : null,
      ),
    },
    Copy: {
      role: "server",
      with: "server",
      partners: 1,
      when: isLeader,
      rule: cite("5.3", (leader, others) => copy(leader, others)),
    },
    Commit: {
      role: "server",
      with: "server",
      when: isLeader,
      rule: cite("5.3 and 5.4.2", (node, holders, together, context) =>
        areQuorum(together, context) && lastTerm(node.log) === node.term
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
    /** At most one leader is ever elected in a term. */
    "election-safety": always(elected, ({ history }) => isDistinct(history)),
    /** If two logs have an entry with the same index and term, they are identical up to it. */
    "log-matching": always(logs, ({ server }) =>
      server.every((first) => server.every((other) => logsMatch(first, other))),
    ),
    /** A committed entry is in the logs of the leaders of all later terms. */
    "leader-completeness": always(leading, ({ server, history }) => areComplete(server, history)),
    /** No two servers ever apply different entries at the same index. */
    "state-machine-safety": always(applied, ({ server, history }) =>
      isStateMachineSafe(server, history),
    ),
    commits: sometimes(applied, ({ history }) => history.length > 0),
    elects: sometimes(elected, ({ history }) => history.length > 0),
    "elects-again": sometimes(elected, ({ history }) => history.length > 1),
  },
  scenarios: {
    "three-terms": { ...three, limits: upTo(3, 2), expect: holds(1_844) },
    "four-terms": { ...three, limits: upTo(4, 2), expect: holds(6_771) },
    "five-terms": { ...three, nightly: true, limits: upTo(5, 3), expect: holds(140_235) },
    restarts: {
      ...three,
      faults: { crash: 1, restart: 1 },
      limits: upTo(3, 2),
      expect: holds(14_572),
    },
    "four-servers": {
      ...three,
      parameters: { servers: 4 },
      limits: upTo(3, 2),
      expect: holds(5_755),
    },
    "five-servers": {
      ...three,
      nightly: true,
      parameters: { servers: 5 },
      limits: upTo(3, 2),
      expect: holds(43_331),
    },
  },
  bugs: {
    "elects-with-half": {
      breaks: "election-safety",
      in: "four-servers",
      length: 2,
      quorum: (members, of) => 2 * members.size >= of.length,
    },
    "ignores-logs-at-votes": {
      breaks: "leader-completeness",
      in: "three-terms",
      length: 5,
      joint: {
        Elect: {
          rule: (node, voters, together, context) =>
            areQuorum(together, context) ? elect(node, voters) : null,
        },
      },
    },
    "compares-length-only": {
      breaks: "leader-completeness",
      in: "three-terms",
      length: 7,
      joint: {
        Elect: {
          rule: (node, voters, together, context) =>
            areQuorum(together, context) && voters.every(({ log }) => node.log.length >= log.length)
              ? elect(node, voters)
              : null,
        },
      },
    },
    "forgets-its-log": {
      breaks: "leader-completeness",
      in: "restarts",
      length: 7,
      durable: { server: ["term"] },
    },
    "figure-8": {
      breaks: "leader-completeness",
      in: "four-terms",
      length: 8,
      joint: {
        Commit: {
          rule: (node, holders, together, context) =>
            areQuorum(together, context) ? commit(node, holders) : null,
        },
      },
    },
  },
});
