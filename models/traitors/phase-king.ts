/**
 * The phase king algorithm reaches Byzantine agreement with messages of one bit, if n > 4t. In each
 * phase, all nodes exchange their preferences, and then the phase's king announces the majority that
 * it has seen. A node follows the king unless it has seen more than n / 2 + t equal preferences.
 *
 * Source    Berman & Garay, "Asymptotically Optimal Distributed Consensus" (1989).
 * Network   synchronous rounds: a message arrives in the next round, and its sender is
 *           authenticated. A traitor may send anything to any node, or nothing.
 * Left out  All phases but one, which starts from arbitrary preferences. Among t + 1 phases with
 *           distinct kings, one has a loyal king, who brings unanimity, which then persists. That
 *           gives agreement; this last step is not checked.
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
import { Bit, BITS, bitWith, holdsAbove, offBy, others, type Voter } from "./shared/thresholds.ts";

type Node = typeof Phase.Type;

const { model, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 100),
    traitors: int(0, "nodes"),
    /** The number of equal preferences with which the king announces their bit, and not 0. */
    majority: int(1, "nodes"),
    /** The number of equal preferences with which a node ignores the king. */
    sure: int(1, 151),
  }),
  synchronous: true,
  roles: {
    king: { state: Phase, receives: { Prefer: { value: Bit } } },
    subject: { state: Phase, receives: { Prefer: { value: Bit }, Decree: { value: Bit } } },
  },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const prefer = (node: Node, context: Voter) => {
  const preferences = add(node.preferences, { by: context.self, value: node.input });
  return become({ ...node, preferences }, to(others(context), "Prefer", { value: node.input }));
};

const king = rules.king({
  Prefer: cite("exchange 1", (node, { from, round, value }) =>
    round === 1 && !hasVoted(node.preferences, from)
      ? become({ ...node, preferences: add(node.preferences, { by: from, value }) })
      : null,
  ),
  Round: cite("exchanges 1 and 2", (node, { round }, context) => {
    if (round === 0) return prefer(node, context);
    if (round > 1) return null;
    const value = bitWith(context.parameters.majority, node.preferences) ?? 0;
    const decree = to(others(context), "Decree", { value });
    return become({ ...node, output: value, preferences: empty }, decree);
  }),
});

const subject = rules.subject({
  Prefer: king.Prefer,
  Decree: cite("exchange 2", (node, { from, round, value }, { nodes }) =>
    round === 2 && node.output === null && nodes.king.includes(from)
      ? become({ ...node, output: value })
      : null,
  ),
  Round: cite("exchanges 1 and 2", (node, { round }, context) => {
    if (round === 0) return prefer(node, context);
    if (round > 1) return round === 2 ? become({ ...node, output: node.output ?? 0 }) : null;
    const output = bitWith(context.parameters.sure, node.preferences);
    return become({ ...node, output, preferences: empty });
  }),
});

// ── Scenarios and bugs ──────────────────────────────────────────────────────────────────────────

const start = () => BITS.map((input) => become<Node>({ input, output: null, preferences: empty }));

export default model({
  name: "phase-king",
  source: "Berman & Garay 1989",
  population: ({ nodes }) => ({ king: 1, subject: nodes - 1 }),
  traitors: "traitors",
  predicts: ({ nodes, traitors }) => holdsAbove(4, nodes, traitors),
  grid: { nodes: "4..5", traitors: "0..1" },
  thresholds: { majority: "> n / 2", sure: "> n / 2 + t" },
  resilience: "n > 4t",
  votes: { king: { Prefer: "preferences" }, subject: { Prefer: "preferences" } },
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
    "five-nodes": {
      parameters: { nodes: 5, traitors: 1 },
      expect: { verdict: "holds-within-bounds", states: 4_036 },
    },
    /** Among four nodes, three equal preferences are too few to ignore a treacherous king. */
    "four-nodes": {
      parameters: { nodes: 4, traitors: 1 },
      expect: { verdict: "violated", property: "unanimity-persists", length: 10 },
    },
  },
  bugs: {
    /** Ignores the king with one preference fewer, so the king may have seen another majority. */
    "sure-too-early": {
      breaks: "loyal-king-unites",
      in: "five-nodes",
      length: 8,
      rules: { subject: { Round: offBy(-1, "sure", subject.Round) } },
    },
    /** Needs one preference more to ignore the king, which the loyal nodes alone may not have. */
    "sure-too-late": {
      breaks: "unanimity-persists",
      in: "five-nodes",
      length: 17,
      rules: { subject: { Round: offBy(1, "sure", subject.Round) } },
    },
  },
});
