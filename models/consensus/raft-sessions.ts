/**
 * Client sessions in Raft: a client retries a command until it gets a response, and servers
 * deduplicate by serial number. Without that, a lost response would cause the command to be applied
 * twice. The log may contain a command several times; only the first occurrence is applied.
 *
 * Source    Ongaro, "Consensus: Bridging Theory and Practice" (2014), section 6.3.
 * Network   none. An election, log replication and a commit are one atomic step each, as in the
 *           model `raft-atomic`. Any command may be retried at any time, at any leader.
 * Left out  Responses, so a client never knows whether it has to retry. Session expiry.
 */
import {
  always,
  become,
  cite,
  int,
  lastTerm,
  list,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { areQuorum, commit, copy, elect, isElectable } from "./shared/atomic.ts";
import { isDistinct } from "./shared/raft-invariants.ts";
import { holds } from "./shared/expected.ts";

/** The serial number that the client assigns to a command. */
const Serial = int(1, "commands");

const Server = S.Struct({
  phase: S.Literal("follower", "leader"),
  term: int(0, 9),
  log: list(S.Struct({ term: int(1, 9), serial: Serial }), 9),
  commit: int(0, 9),
  /** The index of the last log entry applied (`lastApplied` in the Raft paper). */
  applied: int(0, 9),
  /** The serial numbers of the commands that the state machine has executed, in order. */
  done: list(Serial, 9),
});
type Server = typeof Server.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({
    servers: int(2, 5),
    /** The number of distinct client commands, each of which may be retried. */
    commands: int(1, 3),
  }),
  roles: {
    server: {
      state: Server,
      durable: ["term", "log"],
      timers: { Apply: {} },
      requests: { Command: { serial: Serial } },
    },
  },
});

const server = rules.server({
  Command: cite("6.3", (node, { serial }) =>
    node.phase === "leader"
      ? become({ ...node, log: [...node.log, { term: node.term, serial }] })
      : null,
  ),
  Apply: cite("6.3", (node) => {
    if (node.applied === node.commit) return null;
    const { serial } = node.log[node.applied]!;
    const done = node.done.includes(serial) ? node.done : [...node.done, serial];
    return become({ ...node, applied: node.applied + 1, done });
  }),
});

const isLeader = ({ phase }: Server): boolean => phase === "leader";

const machines = observe({ server: ({ done }) => done });
const logs = observe({ server: ({ log }) => log.map(({ serial }) => serial) });

const three = { parameters: { servers: 3, commands: 1 }, symmetric: true } as const;

export default model({
  name: "raft-sessions",
  source: "Ongaro 2014",
  population: ({ servers }) => ({ server: servers }),
  initial: {
    server: () => [
      become({ phase: "follower", term: 0, log: [], commit: 0, applied: 0, done: [] }),
    ],
  },
  rules: { server },
  joint: {
    Elect: {
      role: "server",
      with: "server",
      rule: cite("5.2", (node, voters, together, context) =>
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
      rule: cite("5.3", (node, holders, together, context) =>
        areQuorum(together, context) && lastTerm(node.log) === node.term
          ? commit(node, holders)
          : null,
      ),
    },
  },
  properties: {
    "applies-once": always(machines, ({ server }) => server.every(isDistinct)),
    "applies-in-one-order": always(machines, ({ server }) =>
      server.every((first) =>
        server.every((other) => first.every((serial, at) => (other[at] ?? serial) === serial)),
      ),
    ),
    applies: sometimes(machines, ({ server }) => server.every(({ length }) => length > 0)),
    repeats: sometimes(logs, ({ server }) => server.some((serials) => !isDistinct(serials))),
  },
  scenarios: {
    "one-command": { ...three, limits: { Elect: 2, Command: 3 }, expect: holds(11_011) },
    "two-commands": {
      ...three,
      parameters: { servers: 3, commands: 2 },
      limits: { Elect: 2, Command: 2 },
      expect: holds(6_519),
    },
    restarts: {
      ...three,
      faults: { crash: 1, restart: 1 },
      limits: { Elect: 2, Command: 2 },
      expect: holds(9_448),
    },
  },
  bugs: {
    "applies-each-entry": {
      breaks: "applies-once",
      in: "one-command",
      length: 7,
      rules: {
        server: {
          Apply: (node, event, context) => {
            const outcome = server.Apply({ ...node, done: [] }, event, context);
            return (
              outcome && become({ ...outcome.state, done: [...node.done, ...outcome.state.done] })
            );
          },
        },
      },
    },
  },
});
