/**
 * Lease reads in Raft, with clocks that drift: a leader serves reads without messages for as long as
 * no other leader can be elected. A follower that hears from the leader promises not to vote for an
 * election timeout. The leader counts its lease from when it sent the heartbeat, so reads are
 * linearizable exactly if `lease + drift <= timeout`, however long messages take.
 * `npx strategos bounds raft-leases` computes that grid.
 *
 * Source    Ongaro, "Consensus: Bridging Theory and Practice" (2014), section 6.4.1; section 4.2.3
 *           for the followers' promise, and 6.2 for stepping down.
 * Network   delivers heartbeats and their acknowledgements at most once, in any order, after any
 *           time. An election, with its first round of heartbeats, is one atomic step of all
 *           voters, and so is a write.
 * Left out  Uncommitted entries and leadership transfer, which are in the model `raft-reads`. A
 *           write stores the leader's term in a register. `drift` is the time that all clocks
 *           together gain or lose in a run, not a rate. Clocks count ticks, and nothing happens
 *           between two.
 */
import {
  add,
  become,
  cite,
  countdown,
  empty,
  int,
  lastTerm,
  list,
  NodeId,
  Schema as S,
  sometimes,
  timeout,
  vocabulary,
} from "../language/protocol.ts";
import { areQuorum, elect, isElectable, together } from "./shared/atomic.ts";
import { holds } from "./shared/expected.ts";
import { answered, clients, History, initial } from "./shared/reads.ts";

const Term = int(0, 9);
const Round = int(0, 9);
const Server = S.Struct({
  phase: S.Literal("follower", "leader"),
  term: Term,
  /** The log, with each entry represented by its term. All entries are committed. */
  log: list(int(1, 9), 9),
  /** The time for which a follower still refuses to vote. */
  promise: countdown("timeout"),
  /** The time for which a leader may still serve reads. */
  lease: countdown("lease"),
  /** The number of the leader's latest round of heartbeats. */
  round: Round,
  /** The lease that this round grants once a majority has acknowledged it. */
  pending: countdown("lease"),
  acks: S.ReadonlySet(NodeId),
});
type Server = typeof Server.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    servers: int(3, 5),
    timeout: int(1, 9),
    lease: int(1, 9),
    drift: int(0, 9),
  }),
  history: History,
  roles: {
    server: {
      state: Server,
      durable: ["term", "log"],
      receives: { AppendEntries: { term: Term, round: Round }, Ack: { term: Term, round: Round } },
      timers: { Heartbeat: {}, StepDown: {} },
      requests: { Read: {} },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const idle = {
  phase: "follower",
  promise: 0,
  lease: 0,
  round: 0,
  pending: 0,
  acks: empty,
} as const;

/** A server that has just heard from the leader of `term`. */
const follow = (node: Server, term: number, promise: number): Server => ({
  ...node,
  ...idle,
  term,
  promise,
});

const server = rules.server({
  /** The lease starts to run now, before any follower's promise does. */
  Heartbeat: cite("6.4.1", (node, _, { self, peers, parameters: { lease } }) => {
    if (node.phase !== "leader") return null;
    const round = node.round + 1;
    return become(
      { ...node, round, pending: lease, acks: add(empty, self) },
      to(peers, "AppendEntries", { term: node.term, round }),
    );
  }),
  AppendEntries: cite("4.2.3", (node, { from, term, round }, { parameters }) =>
    term < node.term
      ? null
      : become(follow(node, term, parameters.timeout), to(from, "Ack", { term, round })),
  ),
  Ack: cite("6.4.1", (node, { from, term, round }, { everyone, quorum }) => {
    if (term !== node.term || round !== node.round || node.acks.size === 0) return null;
    const acks = add(node.acks, from);
    return quorum(acks, everyone)
      ? become({ ...node, lease: node.pending, pending: 0, acks: empty })
      : become({ ...node, acks });
  }),
  StepDown: cite(
    "6.2",
    timeout(
      ({ lease }) => lease,
      (node) => (node.phase === "leader" ? become({ ...node, ...idle }) : null),
    ),
  ),
  /** A read looks at the clock: after a pause, `StepDown` may be overdue. */
  Read: cite("6.4.1", (node) => (node.lease > 0 ? become(node) : null)),
  /** A restarted server may have made a promise, and has forgotten when. */
  Restart: cite("4.2.3", (node, _, { parameters }) =>
    become({ ...node, promise: parameters.timeout }),
  ),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const read = observe({ history: ({ hasRead }) => hasRead });

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const three = {
  parameters: { servers: 3, timeout: 3, lease: 2, drift: 0 },
  limits: { Elect: 2, Write: 1, Heartbeat: 1 },
  faults: { drift: "drift" },
  discrete: true,
  symmetric: true,
} as const;

type Rules = typeof server;
const countsFromTheAck: Rules["Ack"] = (node, ack, context) =>
  server.Ack({ ...node, pending: context.parameters.lease }, ack, context);
const countsAnyRound: Rules["Ack"] = (node, ack, context) =>
  server.Ack(node, { ...ack, round: node.round }, context);

export default model({
  name: "raft-leases",
  source: "Ongaro 2014",
  population: ({ servers }) => ({ server: servers }),
  predicts: ({ timeout, lease, drift }) => (lease + drift <= timeout ? "holds" : "violated"),
  grid: { lease: "1..4", drift: "0..3" },
  initial: { server: () => [become({ ...idle, term: 0, log: [] })] },
  rules: { server },
  obsolete: { server: (node, { term }) => term < node.term },
  joint: {
    Elect: {
      role: "server",
      with: "server",
      when: ({ phase, promise }) => phase === "follower" && promise === 0,
      rule: cite("3.4 and 4.2.3", (node, voters, step, context) => {
        const { lease, timeout } = context.parameters;
        const areFree = voters.every(({ promise }) => promise === 0);
        if (!areQuorum(step, context) || !areFree || !isElectable(node, voters)) return null;
        return elect(
          { ...node, lease },
          voters.map((voter) => follow(voter, voter.term, timeout)),
        );
      }),
    },
    Write: {
      role: "server",
      with: "server",
      when: ({ phase }) => phase === "leader",
      rule: cite("3.5", (leader, others, step, context) => {
        const { term } = leader;
        if (!areQuorum(step, context) || others.some((other) => other.term > term)) return null;
        const log = [...leader.log, term];
        return together(
          { ...leader, log },
          others.map((other) => ({ ...follow(other, term, context.parameters.timeout), log })),
        );
      }),
    },
  },
  history: {
    initial,
    record: {
      server: (history, _, { tag, self, after: { phase, term, log } }) => {
        if (tag === "Read")
          return answered(clients.called(history, self, { do: "read" }), self, lastTerm(log));
        if (tag !== "Write" || phase !== "leader") return history;
        return answered(clients.called(history, self, { do: "write", value: term }), self, null);
      },
    },
  },
  properties: {
    /** Reads and writes of the register are linearizable: no read is stale. */
    "reads-are-fresh": clients.property,
    /** Some read returns a written value, rather than the initial one. */
    reads: sometimes(read, ({ history }) => history),
  },
  scenarios: {
    /** The lease is shorter than the election timeout by as much as the clocks drift. */
    "drifting-clocks": {
      ...three,
      parameters: { ...three.parameters, drift: 1 },
      expect: holds(11_570),
    },
    /** If clocks do not drift, the lease may last for the whole election timeout. */
    "exact-clocks": {
      ...three,
      parameters: { ...three.parameters, lease: 3 },
      expect: holds(5_704),
    },
    /** An acknowledgement may arrive after the next round has begun. */
    "two-rounds": { ...three, limits: { ...three.limits, Heartbeat: 2 }, expect: holds(33_228) },
    /** A server stalls, as for garbage collection, while its clock keeps running. */
    pauses: { ...three, faults: { ...three.faults, pause: 1 }, expect: holds(21_093) },
    restarts: {
      ...three,
      faults: { ...three.faults, crash: 1, restart: 1 },
      expect: holds(28_062),
    },
  },
  bugs: {
    /** The lease leaves no margin for drift, so a follower's promise ends before it. */
    "has-no-margin": {
      breaks: "reads-are-fresh",
      in: "drifting-clocks",
      length: 6,
      parameters: { lease: 3 },
    },
    /** The lease is counted from the acknowledgement, which may have been in flight for long. */
    "counts-from-the-ack": {
      breaks: "reads-are-fresh",
      in: "exact-clocks",
      length: 8,
      rules: { server: { Ack: countsFromTheAck } },
    },
    /** The acknowledgement of an earlier round counts for the latest one. */
    "counts-any-round": {
      breaks: "reads-are-fresh",
      in: "two-rounds",
      length: 10,
      rules: { server: { Ack: countsAnyRound } },
    },
    /** A leader serves reads until it steps down. After a pause, a read overtakes that timer. */
    "trusts-its-timer": {
      breaks: "reads-are-fresh",
      in: "pauses",
      length: 8,
      rules: { server: { Read: (node) => (node.phase === "leader" ? become(node) : null) } },
    },
    /** A follower restarts, and votes at once although the leader still holds its lease. */
    "forgets-its-promise": {
      breaks: "reads-are-fresh",
      in: "restarts",
      length: 6,
      rules: { server: { Restart: (node) => become(node) } },
    },
  },
});
