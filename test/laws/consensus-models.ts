/**
 * Random protocols with rounds. Nodes vote for a leader's value or their own, and decide on a
 * quorum or its certificate. Each design choice is drawn at random, so that some protocols agree.
 */
import {
  add,
  always,
  atLeast,
  become,
  certificate,
  contentsOf,
  dropVotes,
  empty,
  hasVoted,
  highest,
  int,
  leaderOf,
  mixedCertificate,
  type Model,
  NodeId,
  passesFor,
  Schema as S,
  signed,
  vocabulary,
} from "../../models/language/protocol.ts";
import type { Prng } from "../fuzz/prng.ts";
import { type LateBug, slipTestOf } from "./late-bugs.ts";
import type { Any } from "./table-models.ts";

const randomChoices = (prng: Prng) => {
  const evidence = prng.pick(["unsigned", "signed", "certificate", "mixed"] as const);
  const isCertified = evidence === "certificate" || evidence === "mixed";
  return {
    evidence,
    hasLeaders: prng.chance(0.5),
    restarts: prng.chance(0.15),
    /** Whether a signature fails to cover the value. */
    isFlawed: evidence !== "unsigned" && prng.chance(0.15),
    quorum: prng.pick(["> (n + t) / 2", "> (n + t) / 2", "n", "n - t", "t + 1", "2"]),
    ownVote: prng.pick(["stored", "stored", "sent", "ignored"] as const),
    /** For which votes of a node a set has room. */
    accepts: prng.pick(
      evidence === "mixed" ? (["first"] as const) : (["all", "first", "first of a round"] as const),
    ),
    /** What the votes of a quorum have in common. */
    counts: isCertified
      ? ({ certificate: "both", mixed: "round" } as const)[evidence]
      : prng.pick(["both", "value", "round", "round but not value"] as const),
    oldVotes: prng.pick(["kept", "emptied", "dropped"] as const),
    /** When a node may vote for another value than in the round before. */
    switches: prng.pick(["always", "never", "never", "to its decision", "to a vote"] as const),
  };
};

export type ConsensusSpec = ReturnType<typeof randomChoices>;

/** Independent choices rarely give a protocol that agrees, so many avoid the common mistakes. */
export const randomConsensus = (prng: Prng): ConsensusSpec => {
  const spec = randomChoices(prng);
  if (spec.restarts || spec.evidence === "mixed" || prng.chance(0.4)) return spec;
  return { ...spec, quorum: "> (n + t) / 2", counts: "both", switches: "never" };
};

export const VOTING_SLIPS = ["switches", "forgets its vote", "decides on one vote"] as const;
type VotingBug = LateBug<(typeof VOTING_SLIPS)[number]> | null;

const Round = int(0, "rounds - 1");
const Value = S.Literal("a", "b");
const ballot = { round: Round, value: Value };
const Signed = signed(ballot);

const bestOf = (votes: Any): Any =>
  highest<Any, string>(
    votes,
    ({ value }) => value,
    (value) => Number(value === "b"),
  );

const rulesOf = (spec: ConsensusSpec, bug: VotingBug, to: Any) => {
  const { evidence, ownVote, accepts, counts, oldVotes, switches, hasLeaders } = spec;
  const slips = slipTestOf(bug);

  const mayVote = (
    { round, voted, last, decided, votes }: Any,
    value: string,
    parameters: Any,
  ): boolean =>
    !voted &&
    ((last ?? value) === value ||
      switches === "always" ||
      slips("switches", round, parameters) ||
      (switches === "to its decision" && decided === value) ||
      (switches === "to a vote" && atLeast(1, votes, value)));

  const isQuorum = (votes: Any, { round, value }: Any, quorum: number): boolean => {
    if (counts === "both") return atLeast(quorum, votes, { round, value });
    if (counts === "value") return atLeast(quorum, votes, value);
    if (counts === "round but not value" && atLeast(quorum, votes, value)) return false;
    return atLeast<Any>(quorum, votes, (vote: Any) => vote.round === round);
  };

  const count = (node: Any, vote: Any, { peers, parameters }: Any): Any => {
    const { by, round, value } = vote;
    const earlier = accepts === "first" ? undefined : { round };
    if (node.decided !== null || (accepts !== "all" && hasVoted(node.votes, by, earlier)))
      return null;
    if (slips("decides on one vote", round, parameters)) return become({ ...node, decided: value });
    const votes: Any = add(node.votes, vote);
    if (!isQuorum(votes, vote, parameters.quorum)) return become({ ...node, votes });

    const ofRound = dropVotes<Any>(votes, (other: Any) => other.round !== round);
    const next = { ...node, votes: empty, decided: counts === "round" ? bestOf(ofRound) : value };
    if (evidence === "unsigned" || evidence === "signed") return become(next);
    const proof = evidence === "mixed" ? contentsOf(ofRound) : { round, value };
    return become(next, to(peers, "Proof", { proof }));
  };

  const castVote = (node: Any, value: string, context: Any, ...sends: Any[]) => {
    if (!mayVote(node, value, context.parameters)) return null;
    const { self, peers, everyone } = context;
    const contents = { round: node.round, value };
    const vote = { ...contents, by: self };
    const voted = { ...node, voted: true, last: value };
    const next = (ownVote === "stored" ? count(voted, vote, context) : null) ?? become(voted);
    const message = { vote: evidence === "unsigned" ? contents : vote };
    const cast = to(ownVote === "sent" ? everyone : peers, "Vote", message);
    return become(next.state, cast, ...sends, ...next.sends);
  };

  return {
    Begin: (node: Any, { value }: Any, context: Any) => {
      const { round } = node;
      if (!hasLeaders) return castVote(node, value, context);
      if (context.self !== leaderOf(round, context.nodes.node)) return null;
      return castVote(node, value, context, to(context.peers, "Propose", { round, value }));
    },
    Propose: (node: Any, { from, round, value }: Any, context: Any) =>
      hasLeaders && round === node.round && from === leaderOf(round, context.nodes.node)
        ? castVote(node, value, context)
        : null,
    Vote: (node: Any, { from, vote }: Any, context: Any) =>
      vote.round === node.round ? count(node, { by: from, ...vote }, context) : null,
    Proof: (node: Any, { proof }: Any) => {
      if (proof === null || node.decided !== null) return null;
      const decided = evidence === "mixed" ? bestOf(proof) : proof.value;
      return become({ ...node, votes: empty, decided });
    },
    Timeout: (node: Any, _: Any, { parameters }: Any) => {
      const round = node.round + 1;
      if (round >= parameters.rounds) return null;
      const last = slips("forgets its vote", round, parameters) ? null : node.last;
      const dropped = dropVotes<Any>(node.votes, { value: "a" });
      const votes = { kept: node.votes, emptied: empty, dropped }[oldVotes];
      return become({ ...node, round, voted: false, last, votes });
    },
  };
};

export const consensusModelOf = (spec: ConsensusSpec, bug: VotingBug = null): Model => {
  const isSigned = spec.evidence !== "unsigned";
  const proof = {
    unsigned: S.Null,
    signed: S.Null,
    certificate: certificate(Signed, "quorum"),
    mixed: mixedCertificate(Signed, "quorum"),
  }[spec.evidence];
  const { model, observe, to } = (vocabulary as Any)({
    parameters: S.Struct({
      nodes: int(2, 9),
      traitors: int(0, 3),
      rounds: int(1, 9),
      quorum: int(1, 9),
    }),
    roles: {
      node: {
        state: S.Struct({
          round: Round,
          voted: S.Boolean,
          last: S.NullOr(Value),
          decided: S.NullOr(Value),
          votes: S.ReadonlySet(isSigned ? Signed : S.Struct({ ...ballot, by: NodeId })),
        }),
        ordered: "nodes lead in turn",
        durable: ["round", "decided"],
        requests: { Begin: { value: Value } },
        timers: { Timeout: {} },
        receives: {
          Propose: ballot,
          Vote: { vote: isSigned ? Signed : S.Struct(ballot) },
          Proof: { proof },
        },
      },
    },
  });
  const signatures = [passesFor(Signed, Signed, "value")];
  return model({
    name: "random-consensus",
    source: "a test",
    population: ({ nodes }: Any) => ({ node: nodes }),
    traitors: "traitors",
    thresholds: { quorum: spec.quorum },
    initial: {
      node: () => [become({ round: 0, voted: false, last: null, decided: null, votes: empty })],
    },
    rules: { node: rulesOf(spec, bug, to) },
    properties: {
      agreement: always(
        observe({ node: ({ decided }: Any) => decided }),
        ({ node }: Any) => !(node.includes("a") && node.includes("b")),
      ),
    },
    scenarios: {
      only: {
        parameters: { nodes: 3, traitors: 0, rounds: 2 },
        network: "set",
        ...(spec.restarts && { faults: { crash: 1, restart: 1 } }),
      },
    },
    bugs: spec.isFlawed ? { flawed: { breaks: "agreement", in: "only", signatures } } : {},
  });
};
