/**
 * Ben-Or's randomized consensus needs no leader and no timeouts, and tolerates t crashes if n > 2t.
 * In a round, each node reports its estimate, and proposes a bit that a majority has reported. It
 * decides a bit with t + 1 proposals, adopts one with a single proposal, and otherwise tosses a
 * coin.
 *
 * Source    Ben-Or, "Another Advantage of Free Choice: Completely Asynchronous Agreement Protocols"
 *           (1983), protocol A.
 * Network   delivers every message once, in any order. A node may crash in the middle of a
 *           broadcast, and does not restart.
 * Left out  All rounds but one, which starts from arbitrary estimates, and the coin. After a
 *           decision the next round is unanimous, so all decide the same; that step, and termination
 *           with probability 1, are not checked. A node's own vote is always among the n - t,
 *           and never suffices alone, so n >= t + 2.
 */
import { int, Schema as S, vocabulary } from "../language/protocol.ts";
import * as round from "./shared/ben-or.ts";
import { holdsAbove, offBy } from "./shared/thresholds.ts";

const { model } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 100),
    crashes: int(0, "nodes"),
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
  name: "ben-or-crash",
  source: "Ben-Or 1983",
  population: ({ nodes }) => ({ node: nodes }),
  predicts: ({ nodes, crashes }) => holdsAbove(2, nodes, crashes),
  thresholds: { wait: "n - t", propose: "> n / 2", adopt: "1", decide: "t + 1" },
  resilience: "n > 2t",
  votes: { node: { Report: "reports", Propose: "proposals" } },
  initial: round.initial,
  rules: { node: round.node },
  properties: {
    /** If a node decides a bit, none ends the round with another estimate, or tosses a coin. */
    agreement: round.agreement,
    /** If all nodes have the same input, each proposes it, and decides it in this round. */
    unanimity: round.unanimity,
    /** At quiescence, every node that is up has ended the round. */
    "round-ends": round.roundEnds,
    "all-decide": round.allDecide,
  },
  scenarios: {
    "three-nodes": {
      parameters: { nodes: 3, crashes: 1 },
      faults: { crashMidStep: "crashes" },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 2_472 },
    },
    /** Four nodes that allow for two crashes wait for two reports, which are never a majority. */
    "four-nodes-two-crashes": {
      parameters: { nodes: 4, crashes: 2 },
      faults: { crashMidStep: "crashes" },
      symmetric: true,
      expect: { verdict: "violated", property: "unanimity", length: 3 },
    },
  },
  bugs: {
    /** Decides after t proposals, all of which another node can miss. */
    "decides-too-early": {
      breaks: "agreement",
      in: "three-nodes",
      length: 8,
      rules: { node: { Propose: offBy(-1, "decide", round.node.Propose) } },
    },
    /** Tosses a coin in spite of one proposal, which may be all that it sees of a decision. */
    "ignores-one-proposal": {
      breaks: "agreement",
      in: "three-nodes",
      length: 8,
      rules: { node: { Propose: offBy(1, "adopt", round.node.Propose) } },
    },
  },
});
