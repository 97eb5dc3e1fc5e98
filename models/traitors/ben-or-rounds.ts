/**
 * Ben-Or's randomized consensus across rounds: if n > 5t, no two loyal nodes decide different bits,
 * however their coins fall. Once a node has decided a bit, every loyal node adopts it in that round,
 * so all later rounds are unanimous. With n = 5t, a disagreement takes three rounds.
 *
 * Source    Ben-Or, "Another Advantage of Free Choice: Completely Asynchronous Agreement Protocols"
 *           (1983), protocol B.
 * Network   delivers every message of a loyal node once, in any order, over authenticated channels.
 * Left out  Probabilities, and so termination: a coin may fall either way, and nodes stop after the
 *           last round. A node's own vote is always among the n - t.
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
  NodeId,
  oneOf,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import { Bit, BITS, bitWith, others, type Voter } from "./shared/thresholds.ts";

const Round = int(0, "rounds - 1");
const report = { round: Round, value: Bit };
/** A bit is the paper's D-message; "?" says that no bit had enough reports. */
const proposal = { round: Round, value: S.Literal(0, 1, "?") };

const Node = S.Struct({
  round: Round,
  awaits: S.Literal("reports", "proposals", "nothing"),
  decided: S.NullOr(Bit),
  reports: S.ReadonlySet(S.Struct({ by: NodeId, ...report })),
  proposals: S.ReadonlySet(S.Struct({ by: NodeId, ...proposal })),
});
type Node = typeof Node.Type;

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 100),
    traitors: int(0, "nodes"),
    rounds: int(1, 16),
    /** The number of reports, and then of proposals, that a node waits for. */
    wait: int(0, "nodes"),
    /** The number of equal reports with which a node proposes their bit. */
    propose: int(1, "nodes + 1"),
    /** The number of equal proposals with which their bit becomes a node's estimate. */
    adopt: int(1, "nodes + 1"),
    /** The number of equal proposals with which a node decides. */
    decide: int(1, "nodes + 1"),
  }),
  roles: { node: { state: Node, receives: { Report: report, Propose: proposal } } },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

/** Step 1: a node begins a round by reporting its estimate. */
const beginRound = (round: number, value: Bit, decided: Bit | null, context: Voter) => {
  const reports = add(empty, { by: context.self, round, value });
  const next: Node = { round, awaits: "reports", decided, reports, proposals: empty };
  return become(next, to(others(context), "Report", { round, value }));
};

type Rules = ReturnType<typeof rules.node>;

/** Ends a round. Only a bug sets `decidesCoin`. */
const propose = (decidesCoin: boolean): Rules["Propose"] =>
  cite("step 3", (node, { from, round, value }, context) => {
    const { wait, adopt, decide, rounds } = context.parameters;
    if (round !== node.round || node.awaits !== "proposals" || hasVoted(node.proposals, from))
      return null;
    const proposals = add(node.proposals, { by: from, round, value });
    if (!atLeast(wait, proposals)) return become({ ...node, proposals });

    const decision = bitWith(decide, proposals);
    const decided = node.decided ?? decision;
    if (round + 1 === rounds)
      return become({ ...node, awaits: "nothing", decided, proposals: empty });

    const estimate = decision ?? bitWith(adopt, proposals);
    if (estimate !== null) return beginRound(round + 1, estimate, decided, context);

    const toss = (coin: Bit) => beginRound(round + 1, coin, decidesCoin ? coin : decided, context);
    return oneOf({ heads: toss(0), tails: toss(1) });
  });

/** A message that arrives before its step waits in the network. */
const node = rules.node({
  Report: cite("step 2", (node, { from, round, value }, { self, peers, parameters }) => {
    if (round !== node.round || node.awaits !== "reports" || hasVoted(node.reports, from))
      return null;
    const reports = add(node.reports, { by: from, round, value });
    if (!atLeast(parameters.wait, reports)) return become({ ...node, reports });

    const vote = { round, value: bitWith(parameters.propose, reports) ?? ("?" as const) };
    const proposals = add(node.proposals, { by: self, ...vote });
    const next: Node = { ...node, awaits: "proposals", reports: empty, proposals };
    return become(next, to(peers, "Propose", vote));
  }),
  Propose: propose(false),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const decided = observe({ node: ({ decided }) => decided });

export default model({
  name: "ben-or-rounds",
  source: "Ben-Or 1983",
  population: ({ nodes }) => ({ node: nodes }),
  traitors: "traitors",
  grid: { nodes: "2..3", traitors: "0..1" },
  thresholds: { wait: "n - t", propose: "> (n + t) / 2", adopt: "t + 1", decide: "> (n + t) / 2" },
  resilience: "n > 5t",
  proof: { rounds: { rounds: 4 } },
  votes: { node: { Report: "reports", Propose: "proposals" } },
  initial: { node: (context) => BITS.map((input) => beginRound(0, input, null, context)) },
  rules: { node },
  properties: {
    /** No two loyal nodes decide different bits, in the same round or in different ones. */
    agreement: always(decided, ({ node }) => !(node.includes(0) && node.includes(1))),
    "all-decide": sometimes(decided, ({ node }) => !node.includes(null)),
  },
  scenarios: {
    /** Two loyal nodes with different inputs toss their coins until these agree. */
    "two-loyal-nodes": {
      parameters: { nodes: 2, traitors: 0, rounds: 3 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 60 },
    },
  },
  bugs: {
    /** Decides what its coin shows, as if all nodes shared one coin. */
    "decides-its-coin": {
      breaks: "agreement",
      in: "two-loyal-nodes",
      length: 4,
      rules: { node: { Propose: propose(true) } },
    },
  },
});
