/** Istanbul BFT (Moniz 2020), one instance. */
import {
  add,
  always,
  atLeast,
  become,
  certificate,
  contentsOf,
  empty,
  hasVoted,
  highest,
  int,
  leaderOf,
  mixedCertificate,
  NodeId,
  Schema as S,
  signed,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";
const Round = int(0, "rounds - 1");
const Value = S.Literal("a", "b");
const Prepare = signed({ round: Round, value: Value });
const Prepared = S.NullOr(certificate(Prepare, "quorum"));
const Change = signed({ round: Round, prepared: Prepared });
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 100),
    traitors: int(0, "nodes"),
    rounds: int(1, 10),
    quorum: int(1, 100),
  }),
  roles: {
    validator: {
      ordered: "validators lead in turn",
      state: S.Struct({
        round: Round,
        proposed: S.Boolean,
        accepted: S.Boolean,
        prepared: Prepared,
        decided: S.NullOr(Value),
        prepares: S.ReadonlySet(Prepare),
        changes: S.ReadonlySet(Change),
        commits: S.ReadonlySet(S.Struct({ by: NodeId, round: Round, value: Value })),
      }),
      requests: { Lead: { value: Value } },
      timers: { Timeout: {} },
      receives: {
        PrePrepare: {
          round: Round,
          value: Value,
          justification: S.NullOr(mixedCertificate(Change, "quorum")),
        },
        Prepare: { vote: Prepare },
        Commit: { round: Round, value: Value },
        RoundChange: { change: Change },
      },
    },
  },
});
const fresh = { proposed: false, accepted: false, prepares: empty, changes: empty } as const;
const validator = rules.validator({
  Lead: (node, { value }, { self, nodes, parameters }) => {
    const { round } = node;
    if (node.proposed || self !== leaderOf(round, nodes.validator)) return null;
    if (round === 0)
      return become(
        { ...node, proposed: true },
        to(nodes.validator, "PrePrepare", { round, value, justification: null }),
      );
    if (!atLeast(parameters.quorum, node.changes, { round })) return null;
    const best = highest(
      node.changes,
      ({ prepared }) => prepared,
      ({ round }) => round,
    );
    return become(
      { ...node, proposed: true },
      to(nodes.validator, "PrePrepare", {
        round,
        value: best?.value ?? value,
        justification: contentsOf(node.changes),
      }),
    );
  },
  PrePrepare: (node, { from, round, value, justification }, { self, nodes }) => {
    if (round !== node.round || node.accepted || from !== leaderOf(round, nodes.validator))
      return null;
    if (round > 0) {
      if (justification === null || atLeast(1, justification, (c) => c.round !== round))
        return null;
      const best = highest(
        justification,
        ({ prepared }) => prepared,
        ({ round }) => round,
      );
      if (best && best.value !== value) return null;
    }
    return become(
      { ...node, accepted: true },
      to(nodes.validator, "Prepare", { vote: { round, value, by: self } }),
    );
  },
  Prepare: (node, { vote }, { nodes, parameters }) => {
    const { round, value, by } = vote;
    if (round !== node.round || node.prepared?.round === round || hasVoted(node.prepares, by))
      return null;
    const prepares = add(node.prepares, vote);
    if (!atLeast(parameters.quorum, prepares, value)) return become({ ...node, prepares });
    return become(
      { ...node, prepared: { round, value }, prepares: empty },
      to(nodes.validator, "Commit", { round, value }),
    );
  },
  Commit: (node, { from, round, value }, { parameters }) => {
    if (node.decided !== null || hasVoted(node.commits, from, { round })) return null;
    const commits = add(node.commits, { by: from, round, value });
    return become(
      atLeast(parameters.quorum, commits, { round, value })
        ? { ...node, decided: value, commits: empty }
        : { ...node, commits },
    );
  },
  RoundChange: (node, { change }) => {
    if (change.round !== node.round || hasVoted(node.changes, change.by)) return null;
    if (change.prepared !== null && change.prepared.round >= change.round) return null;
    return become({ ...node, changes: add(node.changes, change) });
  },
  Timeout: (node, _, { self, nodes, parameters }) => {
    const round = node.round + 1;
    if (round >= parameters.rounds) return null;
    return become(
      { ...node, ...fresh, round },
      to(nodes.validator, "RoundChange", { change: { round, prepared: node.prepared, by: self } }),
    );
  },
});
const decided = observe({ validator: ({ decided }) => decided });
export default model({
  name: "ibft",
  source: "Moniz 2020",
  population: ({ nodes }) => ({ validator: nodes }),
  traitors: "traitors",
  thresholds: { quorum: "floor((n + t) / 2) + 1" },
  resilience: "n > 3t",
  proof: { rounds: { rounds: 2 } },
  initial: {
    validator: () => [
      become({ ...fresh, round: 0, prepared: null, decided: null, commits: empty }),
    ],
  },
  rules: { validator },
  properties: {
    agreement: always(
      decided,
      ({ validator }) => new Set(validator.filter((v) => v !== null)).size <= 1,
    ),
    decides: sometimes(decided, ({ validator }) => validator.includes("a")),
  },
  scenarios: { four: { parameters: { nodes: 4, traitors: 1, rounds: 1 } } },
});
