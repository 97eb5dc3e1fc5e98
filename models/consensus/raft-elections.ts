/**
 * Liveness of Raft's leader election, under split votes and with a server that cannot reach the
 * leader and repeatedly deposes it. A server that does not hear from a leader starts an election in
 * a new term, and wins with a majority of votes. One broken link can keep Raft from ever
 * committing; Pre-Vote fixes this.
 *
 * Source    Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014),
 *           section 5.2. The broken link is from Howard & Abraham, "Raft does not Guarantee
 *           Liveness in the face of Network Faults" (2020), here with three servers. Pre-Vote is
 *           from Ongaro's dissertation, section 9.6.
 * Network   none. Requesting a vote or propagating a term is one atomic step of two servers.
 * Left out  Term numbers: a server is either in the newest term or behind. Logs: no vote is denied
 *           for an outdated log, and a leader commits one entry in its term.
 */
import {
  add,
  always,
  become,
  cite,
  type Context,
  empty,
  int,
  leadsTo,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";

const Server = S.Struct({
  phase: S.Literal("follower", "candidate", "leader"),
  isInNewestTerm: S.Boolean,
  /** This field and the next two describe the server in the newest term only. */
  hasVoted: S.Boolean,
  voters: S.ReadonlySet(NodeId),
  hasCommitted: S.Boolean,
});
type Server = typeof Server.Type;

const { model, observe } = vocabulary({
  parameters: S.Struct({
    servers: int(3, 5),
    /** The network topology. In a chain, a server is connected only to its two neighbours. */
    links: S.Literal("all", "chain"),
    /** Whether election timeouts are suspended while any server is a candidate. */
    patient: S.Boolean,
    /** Pre-Vote: whether a server starts an election only if a majority would vote for it. */
    preVote: S.Boolean,
  }),
  roles: { server: { state: Server } },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

interface Parameters {
  readonly links: "all" | "chain";
  readonly patient: boolean;
  readonly preVote: boolean;
}
type ServerContext = Pick<
  Context<"server", Parameters>,
  "self" | "everyone" | "parameters" | "quorum"
>;

type All = ReadonlyMap<NodeId, Server>;

const fresh = { hasVoted: false, voters: empty, hasCommitted: false } as const;
const follower: Server = { ...fresh, phase: "follower", isInNewestTerm: true };
const behind: Server = { ...follower, isInNewestTerm: false };

const areConnected = (
  one: NodeId,
  other: NodeId,
  { everyone, parameters }: ServerContext,
): boolean =>
  parameters.links === "all" || Math.abs(everyone.indexOf(one) - everyone.indexOf(other)) === 1;

const leads = ({ phase, isInNewestTerm }: Server): boolean => phase === "leader" && isInNewestTerm;

/** Whether a server is the current leader, or is connected to it. */
const hasLeader = (server: NodeId, all: All, context: ServerContext): boolean =>
  [...all].some(([id, one]) => leads(one) && (id === server || areConnected(id, server, context)));

/** Whether a server without a leader may start an election, given `patient` and `preVote`. */
const mayStartElection = (all: All, context: ServerContext): boolean => {
  const { self, everyone, parameters, quorum } = context;
  const rivals = [...all.values()].filter(
    (node) => node.phase === "candidate" && node.isInNewestTerm,
  );
  if (parameters.patient && rivals.length > 0) return false;
  const willing = everyone.filter(
    (id) => (id === self || areConnected(id, self, context)) && !hasLeader(id, all, context),
  );
  return !parameters.preVote || quorum(willing, everyone);
};

const allOf = (
  { self }: ServerContext,
  node: Server,
  partners: readonly NodeId[],
  others: readonly Server[],
): All => new Map([[self, node], ...partners.map((id, at) => [id, others[at]!] as const)]);

/** Starts an election in a new term, which leaves all other servers in an older term. */
const startElection = (self: NodeId, others: readonly Server[]) => ({
  node: become<Server>({
    ...follower,
    phase: "candidate",
    hasVoted: true,
    voters: new Set([self]),
  }),
  partners: others.map(() => become(behind)),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const servers = observe({
  server: ({ phase, isInNewestTerm, hasCommitted }) => ({
    phase: isInNewestTerm ? phase : "behind",
    hasCommitted,
  }),
});

const three = { servers: 3, links: "all", patient: true, preVote: false } as const;

export default model({
  name: "raft-elections",
  source: "Ongaro & Ousterhout 2014, section 5.2",
  population: (parameters) => ({ server: parameters.servers }),
  initial: { server: () => [become(follower)] },
  rules: { server: {} },
  joint: {
    /** The election timeout of a server that is not connected to a leader. */
    Timeout: {
      role: "server",
      with: "server",
      partners: "all",
      rule: cite("5.2", (node, others, { partners }, context) => {
        const all = allOf(context, node, partners, others);
        return hasLeader(context.self, all, context) || !mayStartElection(all, context)
          ? null
          : startElection(context.self, others);
      }),
    },
    Ask: {
      role: "server",
      with: "server",
      partners: 1,
      rule: cite("5.2", (node, [other], { partners: [id] }, context) => {
        if (node.phase !== "candidate" || !node.isInNewestTerm) return null;
        if (!areConnected(context.self, id!, context) || other!.hasVoted) return null;
        const voters = add(node.voters, id!);
        const phase = context.quorum(voters, context.everyone) ? "leader" : "candidate";
        return {
          node: become({ ...node, voters, phase }),
          partners: [become({ ...follower, hasVoted: true })],
        };
      }),
    },
    /** A server that sees a newer term becomes a follower in it, even if it was a leader. */
    Hear: {
      role: "server",
      with: "server",
      partners: 1,
      rule: cite("5.1", (node, [other], { partners: [id] }, context) =>
        !node.isInNewestTerm && other!.isInNewestTerm && areConnected(context.self, id!, context)
          ? { node: become(follower), partners: [become(other!)] }
          : null,
      ),
    },
    Commit: {
      role: "server",
      with: "server",
      rule: cite("5.3", (node, others, { partners }, context) => {
        const { self, everyone, quorum } = context;
        const canReach = partners.every((id) => areConnected(self, id, context));
        const isHeard = canReach && others.every(({ isInNewestTerm }) => isInNewestTerm);
        return leads(node) && isHeard && quorum([self, ...partners], everyone)
          ? {
              node: become({ ...node, hasCommitted: true }),
              partners: others.map((peer) => become(peer)),
            }
          : null;
      }),
    },
  },
  properties: {
    "one-leader": always(
      servers,
      ({ server }) => server.filter(({ phase }) => phase === "leader").length <= 1,
    ),
    /** Once any server starts an election, some leader eventually commits an entry. */
    "elections-end": leadsTo(
      servers,
      ({ server }) => server.some(({ phase }) => phase === "candidate"),
      ({ server }) => server.some(({ hasCommitted }) => hasCommitted),
    ),
    commits: sometimes(servers, ({ server }) => server.some(({ hasCommitted }) => hasCommitted)),
    "deposes-a-leader": sometimes(
      servers,
      ({ server }) =>
        server.some(({ phase }) => phase === "behind") &&
        server.some(({ phase }) => phase === "leader"),
    ),
  },
  scenarios: {
    "patient-servers": {
      parameters: three,
      expect: { verdict: "holds-within-bounds", states: 37 },
    },
    /** Servers keep timing out at the same time, and each votes for itself. */
    "split-votes": {
      parameters: { ...three, patient: false },
      expect: { verdict: "violated", property: "elections-end", length: 4 },
    },
    /** At most three election timeouts occur, so split votes cannot repeat forever. */
    "timeouts-end": {
      parameters: { ...three, patient: false },
      limits: { Timeout: 3 },
      unfair: ["Timeout"],
      expect: { verdict: "holds-within-bounds", states: 109 },
    },
    /** The first and third servers are not connected, and depose each other in turn. */
    "one-link-is-broken": {
      parameters: { ...three, links: "chain" },
      expect: { verdict: "violated", property: "elections-end", length: 5 },
    },
    "pre-votes": {
      parameters: { ...three, links: "chain", preVote: true },
      expect: { verdict: "holds-within-bounds", states: 27 },
    },
  },
  bugs: {
    /** The election timeout is shorter than the leader's heartbeat interval. */
    "is-too-hasty": {
      breaks: "elections-end",
      in: "patient-servers",
      length: 6,
      joint: {
        Timeout: {
          rule: (node, others, { partners }, context) =>
            mayStartElection(allOf(context, node, partners, others), context)
              ? startElection(context.self, others)
              : null,
        },
      },
    },
  },
});
