/**
 * Simplex builds a chain of blocks without locks: in each round, a replica votes either to finalize
 * the round's block or to skip the round, but never both. A quorum of votes notarizes a block. A new
 * block must extend a notarized one, and a quorum must have voted to skip each round in between. So
 * no later block can bypass a finalized one.
 *
 * Source    Chan & Pass, "Simplex Consensus" (2023), section 2.1 of ePrint 2023/463. The messages are
 *           those of Commonware's specification: Notarize is the paper's vote for a block, and Nullify
 *           its vote for the dummy block. Finalize names a value, so a quorum of them decides alone.
 *           In the paper it names only the round, and a decision also needs the notarized chain.
 * Network   delivers every message of a loyal replica once, in any order, over authenticated
 *           channels. Timers may fire at any time.
 * Left out  The contents of blocks: a block's value is that of the first block of its chain.
 *           Forwarded notarizations: each replica collects the votes itself, and checks those of a
 *           block or its parent, not of the whole chain. The Finalize of a replica that sees a round
 *           skipped before its own timer fires; such votes never reach a quorum (lemma 3.3). Checking
 *           only a leader's first proposal: a replica votes for the first valid one. Random leaders:
 *           replicas lead in turn.
 */
import {
  add,
  always,
  atLeast,
  become,
  cite,
  empty,
  hasVoted,
  int,
  leaderOf,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { agree, allDecide } from "./shared/views.ts";

const Round = int(0, "rounds - 1");
const Value = S.Literal("a", "b");
/** `parent` is the round of the block before this one, or null for the first block. */
const Block = S.Struct({ round: Round, value: Value, parent: S.NullOr(Round) });
const Votes = S.ReadonlySet(S.Struct({ by: NodeId, round: Round, value: Value }));

const Replica = S.Struct({
  round: Round,
  step: S.Literal("new", "proposed", "voted"),
  timedOut: S.Boolean,
  decided: S.NullOr(Value),
  notarizes: Votes,
  nullifies: S.ReadonlySet(S.Struct({ by: NodeId, round: Round })),
  finalizes: Votes,
});
type Replica = typeof Replica.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 32),
    traitors: int(0, "nodes"),
    rounds: int(1, 16),
    quorum: int(0, "nodes"),
  }),
  roles: {
    replica: {
      state: Replica,
      ordered: "replicas lead in turn",
      requests: { Lead: { value: Value, parent: S.NullOr(Round) } },
      timers: { Timeout: {} },
      receives: {
        Propose: Block.fields,
        Notarize: { round: Round, value: Value },
        Nullify: { round: Round },
        Finalize: { round: Round, value: Value },
      },
    },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

type Rules = ReturnType<typeof rules.replica>;
type BlockTest = (node: Replica, block: typeof Block.Type, quorum: number) => boolean;

const hasNotarizedParent: BlockTest = ({ notarizes }, { round, value, parent }, quorum) =>
  parent === null || (parent < round && atLeast(quorum, notarizes, { round: parent, value }));

const extendsChain: BlockTest = (node, block, quorum) => {
  if (!hasNotarizedParent(node, block, quorum)) return false;
  for (let round = (block.parent ?? -1) + 1; round < block.round; round++)
    if (!atLeast(quorum, node.nullifies, { round })) return false;
  return true;
};

/** Enters the next round. After the last round, a replica casts no more votes. */
const advance = (node: Replica, rounds: number): Replica =>
  node.round + 1 < rounds
    ? { ...node, round: node.round + 1, step: "new", timedOut: false }
    : { ...node, step: "voted", timedOut: true };

const proposals = (isValid: BlockTest): Pick<Rules, "Lead" | "Propose"> => ({
  Lead: cite("2.1, step 1", (node, { value, parent }, { self, nodes, parameters }) => {
    if (node.step !== "new" || self !== leaderOf(node.round, nodes.replica)) return null;
    const block = { round: node.round, value, parent };
    if (!isValid(node, block, parameters.quorum)) return null;
    return become({ ...node, step: "proposed" }, to(nodes.replica, "Propose", block));
  }),
  Propose: cite("2.1, step 3", (node, { from, round, value, parent }, { nodes, parameters }) => {
    if (round !== node.round || node.step === "voted") return null;
    if (from !== leaderOf(round, nodes.replica)) return null;
    if (!isValid(node, { round, value, parent }, parameters.quorum)) return null;
    return become({ ...node, step: "voted" }, to(nodes.replica, "Notarize", { round, value }));
  }),
});

const notarize = (mayFinalize: (node: Replica) => boolean): Rules["Notarize"] =>
  cite("2.1, step 4", (node, { from, round, value }, { nodes, parameters: { quorum, rounds } }) => {
    if (round > node.round || hasVoted(node.notarizes, from, { round })) return null;
    const notarizes = add(node.notarizes, { by: from, round, value });
    if (round < node.round || !atLeast(quorum, notarizes, { round, value }))
      return become({ ...node, notarizes });
    const next = advance({ ...node, notarizes }, rounds);
    return mayFinalize(node)
      ? become(next, to(nodes.replica, "Finalize", { round, value }))
      : become(next);
  });

const replica = rules.replica({
  ...proposals(extendsChain),
  Notarize: notarize(({ timedOut }) => !timedOut),
  Timeout: cite("2.1, step 2", (node, _, { nodes, parameters }) => {
    const { round, timedOut } = node;
    if (timedOut || round + 1 >= parameters.rounds) return null;
    return become({ ...node, timedOut: true }, to(nodes.replica, "Nullify", { round }));
  }),
  Nullify: cite("2.1, step 4", (node, { from, round }, { parameters: { quorum, rounds } }) => {
    if (round > node.round || hasVoted(node.nullifies, from, { round })) return null;
    const next = { ...node, nullifies: add(node.nullifies, { by: from, round }) };
    const skips = round === node.round && atLeast(quorum, next.nullifies, { round });
    return become(skips ? advance(next, rounds) : next);
  }),
  Finalize: cite("2.1, step 5", (node, { from, round, value }, { parameters }) => {
    if (node.decided !== null || hasVoted(node.finalizes, from, { round })) return null;
    const finalizes = add(node.finalizes, { by: from, round, value });
    return atLeast(parameters.quorum, finalizes, { round, value })
      ? become({ ...node, decided: value, finalizes: empty })
      : become({ ...node, finalizes });
  }),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const decided = observe({ replica: ({ decided }) => decided });

export default model({
  name: "simplex",
  source: "Chan & Pass 2023",
  population: ({ nodes }) => ({ replica: nodes }),
  traitors: "traitors",
  thresholds: { quorum: "ceil(2n / 3)" },
  resilience: "n > 3t",
  proof: { rounds: { rounds: 3 } },
  votes: { replica: { Finalize: "finalizes" } },
  obsolete: {
    replica: {
      Propose: (node, { round }) => round < node.round,
      Finalize: (node) => node.decided !== null,
    },
  },
  initial: {
    replica: () => [
      become({
        round: 0,
        step: "new",
        timedOut: false,
        decided: null,
        notarizes: empty,
        nullifies: empty,
        finalizes: empty,
      }),
    ],
  },
  rules: { replica },
  properties: {
    /** The chains that loyal replicas finalize start with the same block. */
    agreement: always(decided, agree),
    "all-decide": sometimes(decided, allDecide),
  },
  scenarios: {
    /** Two loyal replicas lead a round each. `strategos prove simplex` covers traitors, at all sizes. */
    "two-rounds": {
      parameters: { nodes: 2, traitors: 0, rounds: 2 },
      countsVotes: true,
      expect: { verdict: "holds-within-bounds", states: 9_731 },
    },
    /** Among three replicas, two quorums may share only the traitor. */
    "three-replicas": {
      parameters: { nodes: 3, traitors: 1, rounds: 1 },
      countsVotes: true,
      expect: { verdict: "violated", property: "agreement", length: 8 },
    },
  },
  bugs: {
    /** A replica votes both to skip a round and to finalize its block. */
    "finalizes-after-timeout": {
      breaks: "agreement",
      in: "two-rounds",
      length: 22,
      rules: { replica: { Notarize: notarize(() => true) } },
    },
    /** A block may bypass rounds that nobody has voted to skip. */
    "skips-any-round": {
      breaks: "agreement",
      in: "two-rounds",
      length: 16,
      rules: { replica: proposals(hasNotarizedParent) },
    },
  },
});
