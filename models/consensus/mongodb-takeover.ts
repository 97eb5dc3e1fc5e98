/**
 * Priority takeover in MongoDB since version 3.2: the operator configures which server should be
 * primary. An elected primary stays only until a server of higher priority has caught up and takes
 * over. Eventually the live server of highest priority is primary, and a server of priority 0 never
 * is.
 *
 * Source    MongoDB 6, `src/mongo/db/repl/README.md`; rules cite its headings.
 * Network   none, as in `mongodb-pv1`. Failure detection is perfect: the election timeout fires
 *           only if the primary is down.
 * Left out  The delays that usually let the server of highest priority call an election first. The
 *           contents of the log, and therefore rollback.
 * Claims    Articles say that the server of highest priority wins the election. Any server with a
 *           priority above 0 can win; the one of highest priority only becomes primary eventually.
 */
import {
  always,
  become,
  cite,
  type Context,
  infinitelyOften,
  int,
  list,
  NodeId,
  Schema as S,
  sometimes,
  type Together,
  vocabulary,
} from "../language/protocol.ts";
import { areQuorum, together } from "./shared/atomic.ts";
import { holds } from "./shared/expected.ts";

const Priority = int(0, 9);

const Server = S.Struct({
  /** The election priority. A server of priority 0 never becomes primary. */
  priority: Priority,
  /** The primary known to this server, which may be the server itself. */
  primary: S.NullOr(S.Struct({ id: NodeId, priority: Priority })),
  term: int(0, 9),
  /** The number of operations in the server's log. */
  length: int(0, 9),
});
type Server = typeof Server.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ priorities: list(Priority, 5) }),
  roles: {
    server: {
      state: Server,
      ordered: "a server's index determines its priority",
      durable: ["priority", "term", "length"],
      timers: { Silence: { peer: NodeId } },
      requests: { Write: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const server = rules.server({
  Silence: cite("Step Up, the election timeout", (node, { peer }) =>
    node.primary?.id === peer ? become({ ...node, primary: null }) : null,
  ),
  Write: cite("Steady State Replication", (node, _, { self }) =>
    node.primary?.id === self ? become({ ...node, length: node.length + 1 }) : null,
  ),
});

/** Whether a server should call an election: it knows no primary, or one of lower priority. */
const shouldCallElection = ({ priority, primary }: Server): boolean =>
  primary === null || primary.priority < priority;

const elect = (node: Server, voters: readonly Server[], all: Together, context: Context) => {
  const isRefused = voters.some(({ term, length }) => term > node.term || length > node.length);
  if (isRefused || !areQuorum(all, context)) return null;
  const primary = { id: context.self, priority: node.priority };
  const follow = (one: Server): Server => ({ ...one, primary, term: node.term + 1 });
  return together(follow(node), voters.map(follow));
};

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const seen = observe({
  server: ({ priority, primary }, { up, self }) => ({
    priority: up ? priority : 0,
    leads: up && primary?.id === self,
    follows: up && primary !== null ? primary.priority : null,
  }),
});

const pair = { role: "server", with: "server", partners: 1 } as const;

export default model({
  name: "mongodb-takeover",
  source: "MongoDB 6",
  population: ({ priorities }) => ({ server: priorities.length }),
  initial: {
    server: ({ self, nodes, parameters: { priorities } }) => {
      const priority = priorities[nodes.server.indexOf(self)]!;
      return [become({ priority, primary: null, term: 0, length: 0 })];
    },
  },
  rules: { server },
  joint: {
    /** A server calls an election if it knows no primary, or only one of lower priority. */
    Elect: {
      role: "server",
      with: "server",
      when: (node) => node.priority > 0 && shouldCallElection(node),
      rule: cite("Step Up and Voter Perspective", elect),
    },
    /** A heartbeat propagates the current term and its primary. */
    Hear: {
      ...pair,
      rule: cite("Unconditional Stepdown", (node, [other], { partners: [id] }) => {
        const { term, primary } = other!;
        if (term > node.term) return together<Server>({ ...node, term, primary }, [other!]);
        const leads = primary?.id === id;
        return term === node.term && leads !== (node.primary?.id === id)
          ? together<Server>({ ...node, primary: leads ? primary : null }, [other!])
          : null;
      }),
    },
    Fetch: {
      ...pair,
      rule: cite("Steady State Replication", (node, [other]) =>
        other!.length > node.length ? together({ ...node, length: other!.length }, [other!]) : null,
      ),
    },
  },
  properties: {
    "never-without-priority": always(seen, ({ server }) =>
      server.every(({ leads, priority }) => !leads || priority > 0),
    ),
    /** Eventually the live server of highest priority is primary, and no server follows another. */
    "the-best-leads": infinitelyOften(seen, ({ server }) => {
      const best = Math.max(...server.map(({ priority }) => priority));
      return (
        server.every(({ follows }) => follows === null || follows === best) &&
        server.some(({ leads }) => leads)
      );
    }),
    "another-leads-first": sometimes(seen, ({ server }) =>
      server.some(
        ({ leads, priority }) => leads && server.some((other) => other.priority > priority),
      ),
    ),
  },
  scenarios: {
    "one-crashes": {
      parameters: { priorities: [0, 1, 2] },
      perfect: ["Silence"],
      limits: { Write: 1 },
      faults: { crash: 1, restart: 1 },
      unfair: ["restart", "Write"],
      expect: holds(847),
    },
  },
  bugs: {
    /** No priority takeover: the first elected primary stays primary. */
    "never-takes-over": {
      breaks: "the-best-leads",
      in: "one-crashes",
      length: 1,
      joint: { Elect: { when: ({ priority, primary }) => priority > 0 && primary === null } },
    },
    /** Only the server of highest priority can win, so there is no primary while it is down. */
    "waits-for-the-best": {
      breaks: "the-best-leads",
      in: "one-crashes",
      length: 1,
      joint: {
        Elect: {
          rule: (node, voters, all, context) =>
            node.priority === Math.max(...context.parameters.priorities)
              ? elect(node, voters, all, context)
              : null,
        },
      },
    },
    "elects-without-priority": {
      breaks: "never-without-priority",
      in: "one-crashes",
      length: 1,
      joint: { Elect: { when: (node) => shouldCallElection(node) } },
    },
  },
});
