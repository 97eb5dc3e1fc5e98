/**
 * With a third round in each phase, the phase king algorithm needs only n > 3t, which is optimal.
 * Nodes exchange their preferences, and each proposes a bit that n - t prefer. The king announces a
 * bit that t + 1 have proposed, and a node follows it unless it has seen n - t equal proposals.
 *
 * Source    Berman, Garay & Perry, "Towards Optimal Distributed Consensus" (1989).
 * Network   synchronous rounds: a message arrives in the next round, and its sender is
 *           authenticated. A traitor may send anything to any node, or nothing.
 * Left out  All phases but one, which starts from arbitrary preferences. Among t + 1 phases with
 *           distinct kings, one has a loyal king, who brings unanimity, which then persists. That
 *           gives agreement; this last step is not checked. Silence stands for the paper's third
 *           value, "undecided". An undecided king announces 0, and a silent one is taken to; other
 *           accounts have the king announce its own preference.
 */
import {
  add,
  become,
  cite,
  empty,
  hasVoted,
  int,
  Schema as S,
  vocabulary,
} from "../language/protocol.ts";
import {
  allFinish,
  loyalKingUnites,
  oneChanges,
  Phase,
  unanimityPersists,
} from "./shared/phase-king.ts";
import {
  Bit,
  BITS,
  BitVotes,
  bitWith,
  holdsAbove,
  offBy,
  others,
  type Voter,
} from "./shared/thresholds.ts";

const Node = S.Struct({ ...Phase.fields, proposals: BitVotes });
type Node = typeof Node.Type;
const votes = { Prefer: { value: Bit }, Propose: { value: Bit } };

const { model, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 100),
    traitors: int(0, "nodes"),
    /** The number of equal preferences with which a node proposes their bit. */
    propose: int(0, "nodes"),
    /** The number of equal proposals with which the king announces their bit, and not 0. */
    adopt: int(1, "nodes + 1"),
    /** The number of equal proposals with which a node ignores the king. */
    sure: int(0, "nodes"),
  }),
  synchronous: true,
  roles: {
    king: { state: Node, receives: votes },
    subject: { state: Node, receives: { ...votes, Decree: { value: Bit } } },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const prefer = (node: Node, context: Voter) => {
  const preferences = add(node.preferences, { by: context.self, value: node.input });
  return become({ ...node, preferences }, to(others(context), "Prefer", { value: node.input }));
};

const propose = (node: Node, context: Voter<"propose">) => {
  const value = bitWith(context.parameters.propose, node.preferences);
  if (value === null) return become<Node>({ ...node, preferences: empty });
  const proposals = add(node.proposals, { by: context.self, value });
  const proposal = to(others(context), "Propose", { value });
  return become<Node>({ ...node, preferences: empty, proposals }, proposal);
};

const king = rules.king({
  Prefer: cite("exchange 1", (node, { from, round, value }) =>
    round === 1 && !hasVoted(node.preferences, from)
      ? become({ ...node, preferences: add(node.preferences, { by: from, value }) })
      : null,
  ),
  Propose: cite("exchange 2", (node, { from, round, value }) =>
    round === 2 && !hasVoted(node.proposals, from)
      ? become({ ...node, proposals: add(node.proposals, { by: from, value }) })
      : null,
  ),
  Round: cite("exchanges 1 to 3", (node, { round }, context) => {
    if (round === 0) return prefer(node, context);
    if (round === 1) return propose(node, context);
    if (round > 2) return null;
    const value = bitWith(context.parameters.adopt, node.proposals) ?? 0;
    const decree = to(others(context), "Decree", { value });
    return become({ ...node, output: value, proposals: empty }, decree);
  }),
});

const subject = rules.subject({
  Prefer: king.Prefer,
  Propose: king.Propose,
  Decree: cite("exchange 3", (node, { from, round, value }, { nodes }) =>
    round === 3 && node.output === null && nodes.king.includes(from)
      ? become({ ...node, output: value })
      : null,
  ),
  Round: cite("exchanges 1 to 3", (node, { round }, context) => {
    if (round === 0) return prefer(node, context);
    if (round === 1) return propose(node, context);
    if (round > 2) return round === 3 ? become({ ...node, output: node.output ?? 0 }) : null;
    const output = bitWith(context.parameters.sure, node.proposals);
    return become({ ...node, output, proposals: empty });
  }),
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const start = () =>
  BITS.map((input) => become<Node>({ input, output: null, preferences: empty, proposals: empty }));
const counted = { Prefer: "preferences", Propose: "proposals" } as const;

export default model({
  name: "phase-king-three-rounds",
  source: "Berman, Garay & Perry 1989",
  population: ({ nodes }) => ({ king: 1, subject: nodes - 1 }),
  traitors: "traitors",
  predicts: ({ nodes, traitors }) => holdsAbove(3, nodes, traitors),
  grid: { nodes: "3..4", traitors: "0..1" },
  thresholds: { propose: "n - t", adopt: "t + 1", sure: "n - t" },
  resilience: "n > 3t",
  votes: { king: counted, subject: counted },
  initial: { king: start, subject: start },
  rules: { king, subject },
  properties: {
    /** If all loyal nodes start the phase with the same preference, they keep it, whoever is king. */
    "unanimity-persists": unanimityPersists,
    /** If the king is loyal, all loyal nodes end the phase with the same preference. */
    "loyal-king-unites": loyalKingUnites,
    "all-finish": allFinish,
    "one-is-persuaded": oneChanges,
  },
  scenarios: {
    "four-nodes": {
      parameters: { nodes: 4, traitors: 1 },
      expect: { verdict: "holds-within-bounds", states: 1_775 },
    },
    /** Among three nodes, a traitor can make a subject sure of a bit that the king does not adopt. */
    "three-nodes": {
      parameters: { nodes: 3, traitors: 1 },
      expect: { verdict: "violated", property: "loyal-king-unites", length: 7 },
    },
  },
  bugs: {
    /** Ignores the king after n - t - 1 proposals, of which the king may have seen too few. */
    "sure-too-early": {
      breaks: "loyal-king-unites",
      in: "four-nodes",
      length: 11,
      rules: { subject: { Round: offBy(-1, "sure", subject.Round) } },
    },
    /** The king adopts a bit after t proposals, which may all come from traitors. */
    "king-adopts-a-lie": {
      breaks: "unanimity-persists",
      in: "four-nodes",
      length: 12,
      rules: { king: { Round: offBy(-1, "adopt", king.Round) } },
    },
  },
});
