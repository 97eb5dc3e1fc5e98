/**
 * Bosco decides in one step if the nodes already agree, and otherwise calls a slower consensus.
 * Each node sends its input and waits for n - t votes. It decides a value with more than
 * (n + 3t) / 2 of them, and takes one with more than (n - t) / 2 into the slower consensus. This is
 * safe for n > 3t, which that consensus needs anyway. One step is guaranteed only for n > 7t, or
 * for n > 5t if no node is actually faulty.
 *
 * Source    Song & van Renesse, "Bosco: One-Step Byzantine Asynchronous Consensus" (2008).
 * Network   delivers every message of a loyal node once, in any order, over authenticated channels.
 * Left out  The underlying consensus: a node stops with the estimate that it would propose there.
 *           Values are bits, and a node's own vote is always among the n - t.
 */
import {
  add,
  always,
  atLeast,
  atQuiescence,
  become,
  cite,
  empty,
  hasVoted,
  int,
  Schema as S,
  sometimes,
  vocabulary,
} from "../language/protocol.ts";
import {
  Bit,
  BITS,
  BitVotes,
  bitWith,
  holdsAbove,
  isUnanimous,
  offBy,
} from "./shared/thresholds.ts";

const Node = S.Struct({
  input: Bit,
  /** What the node proposes to the underlying consensus; null while it waits for votes. */
  estimate: S.NullOr(Bit),
  hasDecided: S.Boolean,
  votes: BitVotes,
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 100),
    traitors: int(0, "nodes"),
    /** The number of votes that a node waits for. */
    wait: int(0, "nodes"),
    /** The number of equal votes with which a node decides. */
    decide: int(1, 201),
    /** The number of equal votes with which a value becomes a node's estimate. */
    adopt: int(1, "nodes"),
  }),
  roles: { node: { state: Node, receives: { Vote: { value: Bit } } } },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const node = rules.node({
  Vote: cite("algorithm 1", (node, { from, value }, { parameters: { wait, decide, adopt } }) => {
    if (node.estimate !== null || hasVoted(node.votes, from)) return null;
    const votes = add(node.votes, { by: from, value });
    if (!atLeast(wait, votes)) return become({ ...node, votes });
    const decision = bitWith(decide, votes);
    const estimate = decision ?? bitWith(adopt, votes) ?? node.input;
    return become({ ...node, estimate, hasDecided: decision !== null, votes: empty });
  }),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const outcomes = observe({ node: ({ estimate, hasDecided }) => ({ estimate, hasDecided }) });
const changes = observe({
  node: ({ input, estimate }) => ({ input, hasChanged: estimate !== null && estimate !== input }),
});
const delays = observe({
  node: ({ input, estimate, hasDecided }) => ({ input, isSlow: estimate !== null && !hasDecided }),
});

export default model({
  name: "bosco",
  source: "Song & van Renesse 2008",
  population: ({ nodes }) => ({ node: nodes }),
  traitors: "traitors",
  predicts: ({ nodes, traitors }) => holdsAbove(7, nodes, traitors),
  grid: { nodes: "3..4", traitors: "0..1" },
  thresholds: { wait: "n - t", decide: "> (n + 3t) / 2", adopt: "> (n - t) / 2" },
  resilience: "n > 7t",
  votes: { node: { Vote: "votes" } },
  initial: {
    node: ({ self, peers }) =>
      BITS.map((value) => {
        const votes = add(empty, { by: self, value });
        const start = { input: value, estimate: null, hasDecided: false, votes };
        return become(start, to(peers, "Vote", { value }));
      }),
  },
  rules: { node },
  properties: {
    /** If a loyal node decides a value, no loyal node has another estimate. */
    agreement: always(outcomes, ({ node }) =>
      node.every(
        (p) => !p.hasDecided || node.every((q) => [null, p.estimate].includes(q.estimate)),
      ),
    ),
    /** If all loyal nodes have the same input, none has another estimate. */
    unanimity: always(changes, ({ node }) => !isUnanimous(node) || !node.some((p) => p.hasChanged)),
    /** If all loyal nodes have the same input, none needs the underlying consensus to decide. */
    "one-step": always(delays, ({ node }) => !isUnanimous(node) || !node.some((p) => p.isSlow)),
    /** At quiescence, every loyal node has an estimate. */
    termination: atQuiescence(outcomes, ({ node }) => node.every((p) => p.estimate !== null)),
    "all-decide": sometimes(outcomes, ({ node }) => node.every((p) => p.hasDecided)),
  },
  scenarios: {
    /** One traitor takes eight nodes, which are too many for a search. */
    "three-loyal-nodes": {
      parameters: { nodes: 3, traitors: 0 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 104 },
    },
    /** Five nodes that allow for one traitor cannot decide in one step, even if all are loyal. */
    "five-loyal-nodes": {
      parameters: { nodes: 5, traitors: 0, wait: 4, decide: 5, adopt: 3 },
      symmetric: true,
      expect: { verdict: "violated", property: "one-step", length: 3 },
    },
    /** Among seven nodes, a traitor's vote leaves five equal ones, and a decision takes six. */
    "seven-nodes": {
      parameters: { nodes: 7, traitors: 1 },
      symmetric: true,
      nightly: true,
      expect: { verdict: "violated", property: "one-step", length: 5 },
    },
  },
  bugs: {
    /** Waits for n - t - 1 votes, and so can miss a value that another node decides. */
    "waits-for-too-few": {
      breaks: "agreement",
      in: "three-loyal-nodes",
      length: 2,
      rules: { node: { Vote: offBy(-1, "wait", node.Vote) } },
    },
  },
});
