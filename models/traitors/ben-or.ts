/**
 * Ben-Or's randomized consensus tolerates traitors without any timing assumption, if n > 5t. In a
 * round, each node reports its estimate, and proposes a bit that more than (n + t) / 2 have
 * reported. It decides a bit with as many proposals, adopts one with t + 1, and otherwise tosses a
 * coin.
 *
 * Source    Ben-Or, "Another Advantage of Free Choice: Completely Asynchronous Agreement Protocols"
 *           (1983), protocol B.
 * Network   delivers every message of a loyal node once, in any order, over authenticated channels.
 * Left out  All rounds but one, which starts from arbitrary estimates, and the coin. After a
 *           decision the next round is unanimous, so all decide the same; that step, and termination
 *           with probability 1, are not checked. A node's own vote is always among the n - t.
 */
import { int, Schema as S, vocabulary } from "../language/protocol.ts";
import * as round from "./shared/ben-or.ts";
import { holdsAbove, offBy } from "./shared/thresholds.ts";

const { model } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 100),
    traitors: int(0, "nodes"),
    /** The number of reports, and then of proposals, that a node waits for. */
    wait: int(0, "nodes"),
    /** The number of equal reports with which a node proposes their bit. */
    propose: int(1, "nodes + 1"),
    /** The number of equal proposals with which their bit becomes a node's estimate. */
    adopt: int(1, "nodes + 1"),
    /** The number of equal proposals with which a node decides. */
    decide: int(1, "nodes + 1"),
  }),
  roles: round.roles,
});

export default model({
  name: "ben-or",
  source: "Ben-Or 1983",
  population: ({ nodes }) => ({ node: nodes }),
  traitors: "traitors",
  predicts: ({ nodes, traitors }) => holdsAbove(5, nodes, traitors),
  grid: { nodes: "3..4", traitors: "0..1" },
  thresholds: { wait: "n - t", propose: "> (n + t) / 2", adopt: "t + 1", decide: "> (n + t) / 2" },
  resilience: "n > 5t",
  votes: { node: { Report: "reports", Propose: "proposals" } },
  initial: round.initial,
  rules: { node: round.node },
  properties: {
    /** If a loyal node decides a bit, none ends the round with another estimate, or tosses a coin. */
    agreement: round.agreement,
    /** If all loyal nodes have the same input, each proposes it, and decides it in this round. */
    unanimity: round.unanimity,
    /** At quiescence, every loyal node has ended the round. */
    "round-ends": round.roundEnds,
    "all-decide": round.allDecide,
  },
  scenarios: {
    /** One traitor takes six nodes, which are too many for a search. */
    "three-loyal-nodes": {
      parameters: { nodes: 3, traitors: 0 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 272 },
    },
    /** Among four nodes, a traitor's report leaves two equal ones, and a proposal takes three. */
    "four-nodes": {
      parameters: { nodes: 4, traitors: 1 },
      symmetric: true,
      expect: { verdict: "violated", property: "unanimity", length: 4 },
    },
    /** Among five nodes, a traitor's report leaves three equal ones, and a proposal takes four. */
    "five-nodes": {
      parameters: { nodes: 5, traitors: 1 },
      symmetric: true,
      nightly: true,
      expect: { verdict: "violated", property: "unanimity", length: 6 },
    },
  },
  bugs: {
    /** Waits for n - t + 1 reports, which never arrive if t nodes are silent. */
    "waits-for-too-many": {
      breaks: "round-ends",
      in: "three-loyal-nodes",
      length: 9,
      rules: { node: { Report: offBy(1, "wait", round.node.Report) } },
    },
  },
});
