/**
 * A Raft cluster grows from three servers to five. If both new servers join in one change, two of
 * the old three and three of the new five are disjoint majorities, and each can elect a leader of
 * the same term. If they join one at a time, the majorities always intersect.
 *
 * Source    Ongaro, "Consensus: Bridging Theory and Practice" (2014), section 4.1 and figure 4.2.
 * Network   none. An election, log replication and a commit are each one atomic step of the servers
 *           involved, as in the model `raft-membership`. A partition shows as a set of servers that
 *           take their steps without the others.
 * Left out  Client commands, the first election, removals, and joint consensus, which makes larger
 *           changes safe: see `raft-membership`.
 * Claims    An article says that going from three servers to five at once can give two leaders, and
 *           that two single-server changes cannot. Both are true (`two-at-once`, `one-at-a-time`),
 *           provided that the first change is committed before the second (`does-not-wait`).
 */
import {
  always,
  become,
  cite,
  type Context,
  int,
  lastTerm,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import {
  append,
  elected,
  groupsOf,
  hasCommitted,
  history,
  isConfigCommitted,
  joint,
  leading,
  Server,
} from "./shared/configurations.ts";
import { holds } from "./shared/expected.ts";
import { areComplete, History, isDistinct } from "./shared/raft-invariants.ts";

const Parameters = S.Struct({
  servers: int(3, 6),
  /** The number of servers in the initial configuration. */
  members: int(2, "servers"),
  /** The number of servers that one change adds. */
  added: int(1, 3),
});

const { model, observe, rules } = vocabulary({
  parameters: Parameters,
  history: History,
  roles: {
    server: { state: Server, ordered: "they join in order", requests: { NoOp: {}, Grow: {} } },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const sizeOf = (node: Server): number => groupsOf(node)[0]!.size;

/** Appends a configuration with the next servers that are not yet members. */
const grow = (node: Server, { everyone, parameters }: Context<"server", typeof Parameters.Type>) =>
  sizeOf(node) < everyone.length
    ? append(node, [new Set(everyone.slice(0, sizeOf(node) + parameters.added))])
    : null;

const server = rules.server({
  /** A new leader appends an entry of its term, which it must commit before any change. */
  NoOp: cite("6.4", (node) =>
    node.phase === "leader" && lastTerm(node.log) < node.term ? append(node, null) : null,
  ),
  Grow: cite("4.1", (node, _, context) =>
    isConfigCommitted(node) && hasCommitted(node) ? grow(node, context) : null,
  ),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const grown = observe({
  server: (node, { everyone }) => isConfigCommitted(node) && sizeOf(node) === everyone.length,
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const threeToFive = (added: number) => ({
  parameters: { servers: 5, members: 3, added },
  limits: { Elect: 2, NoOp: 0 },
});

export default model({
  name: "raft-growth",
  source: "Ongaro 2014",
  population: ({ servers }) => ({ server: servers }),
  initial: {
    server: ({ self, everyone, parameters }) => {
      const log = [{ term: 1, groups: [new Set(everyone.slice(0, parameters.members))] }];
      return [
        become({ phase: self === everyone[0] ? "leader" : "follower", term: 1, log, commit: 1 }),
      ];
    },
  },
  rules: { server },
  joint,
  history,
  properties: {
    /** At most one leader is ever elected in a term. */
    "election-safety": always(elected, ({ history }) => isDistinct(history)),
    /** A committed entry is in the logs of the leaders of all later terms. */
    "leader-completeness": always(leading, ({ server, history }) => areComplete(server, history)),
    /** A leader has committed a configuration of all servers. */
    "all-are-members": sometimes(grown, ({ server }) => server.includes(true)),
    "elects-twice": sometimes(elected, ({ history }) => history.length > 1),
  },
  scenarios: {
    /** The first leader adds one server at a time, and two elections can happen at any point. */
    "one-at-a-time": { ...threeToFive(1), expect: holds(59_502) },
    /** The same, but a later leader can also make changes. */
    "new-leader-continues": {
      ...threeToFive(1),
      nightly: true,
      limits: { Elect: 2, NoOp: 1 },
      expect: holds(884_606),
    },
    /** One change adds both servers, and the same two elections give two leaders of one term. */
    "two-at-once": {
      ...threeToFive(2),
      expect: { verdict: "violated", property: "election-safety", length: 4 },
    },
  },
  bugs: {
    /** The leader adds the second server before the first change is committed. */
    "does-not-wait": {
      breaks: "election-safety",
      in: "one-at-a-time",
      length: 5,
      rules: {
        server: { Grow: (node, _, context) => (hasCommitted(node) ? grow(node, context) : null) },
      },
    },
  },
});
