/**
 * Binary-value broadcast filters out the bits that only traitors propose: all loyal nodes end with
 * the same set of bits, which is not empty. Every node sends its input, relays a bit that t + 1
 * nodes have sent, and accepts one that 2t + 1 have sent. This needs n > 3t.
 *
 * Source    Mostéfaoui, Moumen & Raynal, "Signature-Free Asynchronous Byzantine Consensus with
 *           t < n/3 and O(n²) Messages" (2014), BV-broadcast.
 * Network   delivers every message of a loyal node once, in any order, over authenticated channels.
 * Left out  The consensus that is built on it.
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
import { Bit, BITS, BitVotes, holdsAbove, offBy } from "./shared/thresholds.ts";

const Node = S.Struct({
  input: Bit,
  /** The bits that this node has sent: its input, and perhaps the other. */
  sent: S.ReadonlySet(Bit),
  /** The paper's `bin_values`. */
  accepted: S.ReadonlySet(Bit),
  /** A node may vote for both bits, so each sender counts once for each. */
  votes: BitVotes,
});

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 100),
    traitors: int(0, "nodes"),
    /** The number of votes for a bit after which a node votes for it too. */
    join: int(1, "nodes + 1"),
    /** The number of votes for a bit after which a node accepts it. */
    accept: int(1, 201),
  }),
  roles: { node: { state: Node, receives: { Vote: { value: Bit } } } },
});

// ── Rules ───────────────────────────────────────────────────────────────────────────────────────

const node = rules.node({
  Vote: cite("BV-broadcast, on B_VAL", (node, { from, value }, { self, peers, parameters }) => {
    if (node.accepted.has(value) || hasVoted(node.votes, from, value)) return null;
    const received = add(node.votes, { by: from, value });
    const joins = !node.sent.has(value) && atLeast(parameters.join, received, value);
    const votes = joins ? add(received, { by: self, value }) : received;
    const sent = joins ? add(node.sent, value) : node.sent;
    const accepts = sent.has(value) && atLeast(parameters.accept, votes, value);
    const accepted = accepts ? add(node.accepted, value) : node.accepted;
    return become(
      { ...node, sent, accepted, votes: accepted.size === BITS.length ? empty : votes },
      ...(joins ? [to(peers, "Vote", { value })] : []),
    );
  }),
});

// ── Properties ──────────────────────────────────────────────────────────────────────────────────

const listOf = (bits: ReadonlySet<Bit>): readonly Bit[] => BITS.filter((bit) => bits.has(bit));
const accepted = observe({ node: ({ accepted }) => listOf(accepted) });
const inputs = observe({ node: ({ input, accepted }) => ({ input, accepted: listOf(accepted) }) });
const sent = observe({
  node: ({ sent, accepted }) => ({ sent: listOf(sent), accepted: listOf(accepted) }),
});
/** `join` is t + 1. */
const support = observe({
  node: ({ input, accepted }, { parameters }) => ({
    input,
    accepted: listOf(accepted),
    needed: parameters.join,
  }),
});

export default model({
  name: "binary-value-broadcast",
  source: "Mostéfaoui, Moumen & Raynal 2014",
  population: ({ nodes }) => ({ node: nodes }),
  traitors: "traitors",
  predicts: ({ nodes, traitors }) => holdsAbove(3, nodes, traitors),
  grid: { nodes: "3..4", traitors: "0..1" },
  thresholds: { join: "t + 1", accept: "2t + 1" },
  resilience: "n > 3t",
  votes: { node: { Vote: "votes" } },
  initial: {
    node: ({ self, peers }) =>
      BITS.map((value) => {
        const votes = add(empty, { by: self, value });
        const start = { input: value, sent: add(empty, value), accepted: empty, votes };
        return become(start, to(peers, "Vote", { value }));
      }),
  },
  rules: { node },
  properties: {
    /** A bit that a loyal node accepts is the input of a loyal node. */
    justification: always(inputs, ({ node }) =>
      BITS.every(
        (bit) =>
          node.some(({ input }) => input === bit) || !node.some((p) => p.accepted.includes(bit)),
      ),
    ),
    /** At quiescence, all loyal nodes have accepted the same bits. */
    uniformity: atQuiescence(accepted, ({ node }) =>
      BITS.every((bit) => new Set(node.map((bits) => bits.includes(bit))).size <= 1),
    ),
    /** At quiescence, every loyal node has accepted some bit. */
    termination: atQuiescence(accepted, ({ node }) => node.every((bits) => bits.length > 0)),
    /** At quiescence, a bit that all loyal nodes have sent is accepted by all of them. */
    obligation: atQuiescence(sent, ({ node }) =>
      BITS.every(
        (bit) =>
          node.every((p) => p.accepted.includes(bit)) || !node.every((p) => p.sent.includes(bit)),
      ),
    ),
    /** The paper's obligation: at quiescence, all accept a bit that t + 1 loyal nodes had as input. */
    "input-obligation": atQuiescence(support, ({ node }) =>
      BITS.every((bit) => {
        const supporters = node.filter(({ input }) => input === bit).length;
        return node.every((p) => p.accepted.includes(bit) || supporters < p.needed);
      }),
    ),
    "all-accept": sometimes(accepted, ({ node }) => node.every((bits) => bits.length > 0)),
    "both-bits": sometimes(accepted, ({ node }) =>
      node.some((bits) => bits.length === BITS.length),
    ),
  },
  scenarios: {
    "four-nodes": {
      parameters: { nodes: 4, traitors: 1 },
      symmetric: true,
      countsVotes: true,
      expect: { verdict: "holds-within-bounds", states: 76 },
    },
    /** Among three nodes, a silent traitor leaves the other two short of 2t + 1 votes. */
    "three-nodes": {
      parameters: { nodes: 3, traitors: 1 },
      symmetric: true,
      expect: { verdict: "violated", property: "termination", length: 2 },
    },
  },
  bugs: {
    /** Relays a bit after t votes, which may all come from traitors. */
    "joins-a-traitor": {
      breaks: "justification",
      in: "four-nodes",
      length: 2,
      rules: { node: { Vote: offBy(-1, "join", node.Vote) } },
    },
    /** Accepts a bit after 2t votes, of which too few are loyal to make the others relay it. */
    "accepts-too-early": {
      breaks: "uniformity",
      in: "four-nodes",
      length: 4,
      rules: { node: { Vote: offBy(-1, "accept", node.Vote) } },
    },
  },
});
