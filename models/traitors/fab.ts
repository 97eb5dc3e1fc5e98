/**
 * Fast Byzantine Paxos (FaB) decides in two steps, one fewer than PBFT, but needs 5t + 1 replicas
 * for t traitors. A leader proposes a value, and the replicas tell each other that they accept it.
 * A replica changes its value only for a progress certificate: signed reports of what n - t replicas
 * have accepted. A decided value has a majority in every such certificate, and so blocks all others.
 *
 * Source    Martin & Alvisi, "Fast Byzantine Consensus" (2006), without the parameterized version.
 *           The rules were compared with restatements of the paper by others, in TLA+ and DistAlgo,
 *           but not with its text. What `prove` proves is the agreement of the learners: no two loyal
 *           replicas learn different values.
 * Network   delivers every message of a loyal replica once, in any order, over authenticated
 *           channels. Timers may fire at any time.
 * Left out  Separate proposers, acceptors and learners: each replica is all three, and counts only
 *           the votes of its current round. Retransmission, and learning a value from t + 1 other
 *           learners. The election and the new leader's query: replicas lead in turn, and report
 *           when they time out. A certificate may have more than n - t reports.
 */
import {
  add,
  always,
  atLeast,
  become,
  cite,
  contentsOf,
  empty,
  hasVoted,
  int,
  leaderOf,
  mixedCertificate,
  NodeId,
  Schema as S,
  signed,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { agree, allDecide } from "./shared/views.ts";

const Round = int(0, "rounds - 1");
const Value = S.Literal("a", "b");
const Report = signed({ round: Round, accepted: S.NullOr(Value) });
const Progress = mixedCertificate(Report, "progress");

const Replica = S.Struct({
  round: Round,
  step: S.Literal("new", "proposed", "accepted"),
  accepted: S.NullOr(Value),
  decided: S.NullOr(Value),
  /** Leader only: the reports for this round. */
  reports: S.ReadonlySet(Report),
  votes: S.ReadonlySet(S.Struct({ by: NodeId, round: Round, value: Value })),
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 32),
    traitors: int(0, "nodes"),
    rounds: int(1, 16),
    learn: int(1, 100),
    progress: int(0, 100),
    block: int(1, 100),
  }),
  roles: {
    replica: {
      state: Replica,
      ordered: "replicas lead in turn",
      requests: { Lead: { value: Value } },
      timers: { Timeout: {} },
      receives: {
        Propose: { round: Round, value: Value, proof: S.NullOr(Progress) },
        Accepted: { round: Round, value: Value },
        Report: { report: Report },
      },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type Rules = ReturnType<typeof rules.replica>;

const fresh = { step: "new", reports: empty, votes: empty } as const;

/** Reports vouch for a value unless the other value occurs `block` times among them. */
const vouchFor = (value: typeof Value.Type, reports: typeof Progress.Type, block: number) =>
  !atLeast(block, reports, { accepted: value === "a" ? "b" : "a" });

const timeout = (reportOf: (node: typeof Replica.Type) => typeof node.accepted): Rules["Timeout"] =>
  cite("recovery", (node, _, { self, nodes, parameters }) => {
    const round = node.round + 1;
    if (round >= parameters.rounds) return null;
    const report = { round, accepted: reportOf(node), by: self };
    return become(
      { ...node, ...fresh, round },
      to(leaderOf(round, nodes.replica), "Report", { report }),
    );
  });

const replica = rules.replica({
  Lead: cite("leader", (node, { value }, { self, nodes, parameters: { progress, block } }) => {
    const { round, step, reports } = node;
    if (step !== "new" || self !== leaderOf(round, nodes.replica)) return null;
    if (round > 0 && !(atLeast(progress, reports) && vouchFor(value, reports, block))) return null;
    const proof = round === 0 ? null : contentsOf(reports);
    return become(
      { ...node, step: "proposed", reports: empty },
      to(nodes.replica, "Propose", { round, value, proof }),
    );
  }),
  Propose: cite("acceptor", (node, { from, round, value, proof }, { nodes, parameters }) => {
    if (round !== node.round || node.step === "accepted") return null;
    if (from !== leaderOf(round, nodes.replica)) return null;
    if (node.accepted !== null && node.accepted !== value) {
      if (proof === null || atLeast(1, proof, (report) => report.round !== round)) return null;
      if (!vouchFor(value, proof, parameters.block)) return null;
    }
    return become(
      { ...node, step: "accepted", accepted: value },
      to(nodes.replica, "Accepted", { round, value }),
    );
  }),
  Accepted: cite("learner", (node, { from, round, value }, { parameters }) => {
    if (round !== node.round || node.decided !== null || hasVoted(node.votes, from)) return null;
    const votes = add(node.votes, { by: from, round, value });
    return atLeast(parameters.learn, votes, { round, value })
      ? become({ ...node, decided: value, votes: empty })
      : become({ ...node, votes });
  }),
  Timeout: timeout(({ accepted }) => accepted),
  Report: cite("recovery", (node, { report }, { self, nodes }) => {
    const { round, step, reports } = node;
    if (round === 0 || step !== "new" || self !== leaderOf(round, nodes.replica)) return null;
    if (report.round !== round || hasVoted(reports, report.by)) return null;
    return become({ ...node, reports: add(reports, report) });
  }),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const decided = observe({ replica: ({ decided }) => decided });

export default model({
  name: "fab",
  source: "Martin & Alvisi 2006",
  population: ({ nodes }) => ({ replica: nodes }),
  traitors: "traitors",
  thresholds: {
    learn: "ceil((n + 3t + 1) / 2)",
    progress: "n - t",
    block: "ceil((n - t + 1) / 2)",
  },
  countsInCertificates: true,
  resilience: "n > 5t",
  proof: { rounds: { rounds: 3 } },
  obsolete: {
    replica: {
      Propose: (node, { round }) => round < node.round,
      Accepted: (node, { round }) => round < node.round || node.decided !== null,
    },
  },
  initial: { replica: () => [become({ ...fresh, round: 0, accepted: null, decided: null })] },
  rules: { replica },
  properties: {
    /** No two loyal replicas decide different values. */
    agreement: always(decided, agree),
    "all-decide": sometimes(decided, allDecide),
  },
  scenarios: {
    /** Two loyal replicas change their leader. `strategos prove fab` covers traitors, at all sizes. */
    "two-rounds": {
      parameters: { nodes: 2, traitors: 0, rounds: 2 },
      expect: { verdict: "holds-within-bounds", states: 350 },
    },
    /** The fewest replicas that tolerate a traitor. A search would have to list every certificate. */
    "six-by-lemmas": { parameters: { nodes: 6, traitors: 1, rounds: 3 }, method: "lemmas" },
  },
  bugs: {
    /** A value is decided by so few replicas that it lacks a majority in the next certificate. */
    "learns-too-early": {
      breaks: "agreement",
      in: "two-rounds",
      length: 10,
      parameters: { learn: 1 },
    },
    /** A certificate is too small for a decided value to block the other. */
    "reports-too-few": {
      breaks: "agreement",
      in: "two-rounds",
      length: 13,
      parameters: { progress: 1 },
    },
    /** A replica reports a value only if it knows that the value is decided. */
    "reports-only-decisions": {
      breaks: "agreement",
      in: "two-rounds",
      length: 14,
      rules: { replica: { Timeout: timeout(({ decided }) => decided) } },
    },
  },
});
