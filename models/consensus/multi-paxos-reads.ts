/**
 * Reads in Multi-Paxos: a read either takes a log slot like a write, or is served locally by a
 * leader that holds a lease. During the lease the other servers reject prepare requests, so no
 * other leader can write. This depends on clocks: if one stops while the others run, a client reads
 * stale data.
 *
 * Source    Chandra, Griesemer & Redstone, "Paxos Made Live" (2007), section 5.2.
 * Network   may lose, duplicate and reorder messages. Clocks do not drift: a tick is one atomic
 *           step of all servers.
 * Left out  The log, which is in `multi-paxos`. A proposal represents all slots up to its own, and
 *           carries the resulting value of a register; a write stores the leader's ballot. Crashes,
 *           and lease renewal without a client request. Each server has one client with one pending
 *           request at most, which is abandoned when the server follows another leader.
 * Claims    "Clients read from the leader" does not make reads linearizable: in `from-any-leader`,
 *           a deposed leader returns a stale value.
 */
import {
  add,
  become,
  cite,
  type Context,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { holds } from "./shared/expected.ts";
import { answered, clients, History, initial } from "./shared/reads.ts";

const Ballot = int(0, 9);
const Proposal = S.Struct({
  ballot: Ballot,
  slot: int(0, 9),
  /** The value of the register: the ballot of the last write, or 0. */
  value: Ballot,
});
type Proposal = typeof Proposal.Type;
/** The remaining duration of a timer, in clock ticks. */
const Ticks = int(0, "ticks");

const Server = S.Struct({
  phase: S.Literal("follower", "preparing", "leading"),
  promised: Ballot,
  accepted: Proposal,
  /** The most recent accepted proposal reported in phase 1. */
  found: Proposal,
  /** Servers that have promised this ballot, or accepted the leader's last proposal. */
  votes: S.ReadonlySet(NodeId),
  /**
   * The register value that the leader knows is chosen; null until its first proposal is chosen.
   */
  chosen: S.NullOr(Ballot),
  /** The pending request of this server's client. */
  call: S.NullOr(S.Literal("write", "read")),
  /**
   * Ticks left of the lease that the leader's last proposal will grant, counted from sending it.
   */
  sent: Ticks,
  /** Ticks left during which the leader may serve reads locally. */
  lease: Ticks,
  /**
   * Ticks left during which an acceptor honours the leader's lease, and supports no other leader.
   */
  bound: Ticks,
});
type Server = typeof Server.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    servers: int(2, 5),
    /** The length of a lease. */
    ticks: int(1, 3),
  }),
  history: History,
  roles: {
    server: {
      state: Server,
      receives: {
        Prepare: { ballot: Ballot },
        Promise: { ballot: Ballot, accepted: Proposal },
        Accept: Proposal.fields,
        Accepted: Proposal.fields,
      },
      timers: { LeaderTimeout: {} },
      requests: { Write: {}, Read: {}, ReadInLog: {}, ReadAlone: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const nothing: Proposal = { ballot: 0, slot: 0, value: 0 };
const follower = {
  phase: "follower",
  found: nothing,
  votes: empty,
  chosen: null,
  call: null,
  sent: 0,
  lease: 0,
} as const;

const isSame = (one: Proposal, other: Proposal): boolean =>
  one.ballot === other.ballot && one.slot === other.slot;

const isLater = (one: Proposal, other: Proposal): boolean =>
  one.ballot > other.ballot || (one.ballot === other.ballot && one.slot > other.slot);

type ServerContext = Context<"server", { readonly ticks: number }>;

/** Phase 2a: the leader accepts its own proposal, broadcasts it, and starts the lease timer. */
const propose = (
  node: Server,
  next: Omit<Proposal, "ballot">,
  { peers, parameters }: ServerContext,
) => {
  const accepted = { ...next, ballot: node.promised };
  return become<Server>(
    { ...node, phase: "leading", found: nothing, votes: empty, accepted, sent: parameters.ticks },
    to(peers, "Accept", accepted),
  );
};

/** The leader proposes its client's request for the next slot. */
const proposeCall = (node: Server, call: "write" | "read", context: ServerContext) => {
  if (node.phase !== "leading" || node.call !== null) return null;
  const { slot, value } = node.accepted;
  const next = { slot: slot + 1, value: call === "write" ? node.promised : value };
  return propose({ ...node, call }, next, context);
};

const server = rules.server({
  LeaderTimeout: cite("5.2", (node, _, { self, peers }) => {
    if (node.phase === "leading" || node.bound > 0) return null;
    const ballot = node.promised + 1;
    const candidate = { found: node.accepted, votes: add(empty, self), promised: ballot };
    return become(
      { ...node, ...follower, ...candidate, phase: "preparing" },
      to(peers, "Prepare", { ballot }),
    );
  }),
  Prepare: cite("5.2", (node, { from, ballot }) =>
    ballot > node.promised && node.bound === 0
      ? become(
          { ...node, ...follower, promised: ballot },
          to(from, "Promise", { ballot, accepted: node.accepted }),
        )
      : null,
  ),
  Promise: cite("4.1", (node, { from, ballot, accepted }, context) => {
    if (node.phase !== "preparing" || ballot !== node.promised) return null;
    const votes = add(node.votes, from);
    const found = isLater(accepted, node.found) ? accepted : node.found;
    return context.quorum(votes, context.everyone)
      ? propose(node, found, context)
      : become({ ...node, votes, found });
  }),
  Write: cite("4.2", (node, _, context) => proposeCall(node, "write", context)),
  ReadInLog: cite("5.2", (node, _, context) => proposeCall(node, "read", context)),
  Read: cite("5.2", (node) => (node.lease > 0 && node.call === null ? become(node) : null)),
  ReadAlone: cite("5.2", (node) =>
    node.chosen !== null && node.call === null ? become(node) : null,
  ),
  Accept: cite("5.2", (node, { from, ...accepted }, { parameters }) => {
    const { ballot: promised } = accepted;
    if (promised < node.promised || !isLater(accepted, node.accepted)) return null;
    return become(
      { ...node, ...follower, promised, accepted, bound: parameters.ticks },
      to(from, "Accepted", accepted),
    );
  }),
  Accepted: cite("5.2", (node, { from, ...proposal }, { self, everyone, quorum }) => {
    if (node.phase !== "leading" || !isSame(node.accepted, proposal)) return null;
    const votes = add(node.votes, from);
    return quorum(add(votes, self), everyone)
      ? become({ ...node, votes: empty, chosen: proposal.value, call: null, lease: node.sent })
      : become({ ...node, votes });
  }),
});

const decrement = (left: number): number => Math.max(0, left - 1);

/** Applies one clock tick to a server's lease timers. */
const tick = (node: Server) => {
  const { sent, lease, bound } = node;
  return become({
    ...node,
    sent: decrement(sent),
    lease: decrement(lease),
    bound: decrement(bound),
  });
};

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const read = observe({ history: ({ hasRead }) => hasRead });

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const three = {
  parameters: { servers: 3, ticks: 1 },
  network: "set",
  symmetric: true,
} as const;
const limits = { LeaderTimeout: 2, Write: 2, Read: 0, ReadInLog: 0, ReadAlone: 0 };

type Rules = typeof server;
const ignoresLeases: Rules["Prepare"] = (node, event, context) =>
  server.Prepare({ ...node, bound: 0 }, event, context);
const countsFromAnswer: Rules["Accepted"] = (node, event, context) =>
  server.Accepted({ ...node, sent: context.parameters.ticks }, event, context);

export default model({
  name: "multi-paxos-reads",
  source: "Chandra, Griesemer & Redstone 2007",
  population: ({ servers }) => ({ server: servers }),
  initial: { server: () => [become({ ...follower, promised: 0, accepted: nothing, bound: 0 })] },
  rules: { server },
  joint: {
    Tick: {
      role: "server",
      with: "server",
      partners: "all",
      when: ({ sent, lease, bound }) => sent + lease + bound > 0,
      rule: cite("5.2", (node, others) => ({ node: tick(node), partners: others.map(tick) })),
    },
  },
  obsolete: {
    server: {
      Prepare: ({ promised }, { ballot }) => ballot <= promised,
      Promise: ({ phase, promised }, { ballot }) =>
        ballot < promised || (ballot === promised && phase !== "preparing"),
      Accept: ({ promised, accepted }, proposal) =>
        proposal.ballot < promised || !isLater(proposal, accepted),
      Accepted: ({ phase, promised, accepted }, proposal) =>
        proposal.ballot < promised ||
        (proposal.ballot === promised && (phase === "follower" || isLater(accepted, proposal))),
    },
  },
  history: {
    initial,
    record: {
      server: (history, _, { tag, self, before, after }) => {
        if (tag === "Write")
          return clients.called(history, self, { do: "write", value: after.promised });
        if (tag === "Accepted" && before.call !== after.call)
          return answered(history, self, before.call === "read" ? after.chosen : null);
        if (tag !== "Read" && tag !== "ReadInLog" && tag !== "ReadAlone") return history;
        const invoked = clients.called(history, self, { do: "read" });
        return tag === "ReadInLog" ? invoked : answered(invoked, self, after.chosen);
      },
    },
  },
  properties: {
    /** Reads and writes of the register are linearizable. */
    "reads-are-fresh": clients.property,
    /** Some read returns a written value, rather than the initial one. */
    reads: sometimes(read, ({ history }) => history),
  },
  scenarios: {
    /** A leader serves reads locally while it holds a lease. */
    "two-leaders": { ...three, limits: { ...limits, Read: 1 }, expect: holds(7_665) },
    /** A read takes a slot of the log, as a write does. */
    "confirmed-reads": { ...three, limits: { ...limits, ReadInLog: 1 }, expect: holds(16_037) },
    /** Any server that believes it is the leader serves reads locally, without a lease. */
    "from-any-leader": {
      ...three,
      limits: { ...limits, ReadAlone: 1 },
      expect: { verdict: "violated", property: "reads-are-fresh", length: 13 },
    },
    "two-ticks": {
      ...three,
      parameters: { servers: 3, ticks: 2 },
      limits: { ...limits, Read: 1 },
      expect: holds(19_018),
    },
    "three-leaders": {
      ...three,
      limits: { ...limits, LeaderTimeout: 3, Read: 1 },
      expect: holds(73_999),
    },
  },
  bugs: {
    /** A deposed leader serves a stale read, since it does not check its lease. */
    "reads-without-a-lease": {
      breaks: "reads-are-fresh",
      in: "two-leaders",
      length: 13,
      rules: { server: { Read: server.ReadAlone } },
    },
    /** An acceptor promises a new leader's ballot while the old leader's lease is still valid. */
    "promises-in-spite-of-a-lease": {
      breaks: "reads-are-fresh",
      in: "two-leaders",
      length: 12,
      rules: { server: { Prepare: ignoresLeases } },
    },
    /**
     * The leader starts its lease when the replies arrive, so the acceptors' timers expire first.
     */
    "counts-from-the-answer": {
      breaks: "reads-are-fresh",
      in: "two-leaders",
      length: 13,
      rules: { server: { Accepted: countsFromAnswer } },
    },
    /** One server's clock stops while the others keep running. */
    "has-clocks-that-drift": {
      breaks: "reads-are-fresh",
      in: "two-leaders",
      length: 13,
      joint: {
        Tick: { rule: (node, others) => ({ node: become(node), partners: others.map(tick) }) },
      },
    },
  },
});
