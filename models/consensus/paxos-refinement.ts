/**
 * Paxos implements consensus. No node knows when a value is chosen, so the refinement mapping reads
 * the history variable: a value is chosen once a quorum has accepted it in one ballot.
 *
 * Source    Lamport, "Byzantizing Paxos by Refinement" (2011); the rules are those of `paxos`.
 * Network   may lose, duplicate and reorder messages; nodes crash, and restart from stable storage.
 * Left out  Liveness: a run in which proposers duel forever refines the specification too.
 */
import { type Model, refines } from "../language/protocol.ts";
import consensus from "./consensus.ts";
import paxos, { chosen } from "./paxos.ts";
import { holds } from "./shared/expected.ts";

const two = { proposers: 2, nodes: 3 };
const three = { parameters: two, network: "set", symmetric: true } as const;

// The defaults of `prove` name properties of Paxos that this model replaces.
const { proof: _, ...protocol } = paxos;

const refinement: Model = {
  ...protocol,
  name: "paxos-refinement",
  properties: {
    /** Every step is a step of `consensus`, or chooses no new value. */
    "reaches-consensus": refines(
      consensus,
      chosen,
      ({ history }) => ({ system: [{ chosen: new Set(history) }] }),
      (own: { clients: number; proposers: number }) => ({ values: own.clients || own.proposers }),
    ),
  },
  scenarios: {
    "two-ballots": { ...three, expect: holds(315) },
    restarts: { ...three, faults: { crash: 1, restart: 1 }, expect: holds(2_391) },
    /** The value of either client is chosen, and two learners pass it on. */
    "clients-ask": {
      ...three,
      parameters: { ...two, proposers: 1, clients: 2, learners: 2, distinguished: 1 },
      expect: holds(92),
    },
  },
  bugs: {
    /** A proposer ignores the accepted proposals that phase 1 reports. */
    "proposes-its-own-value": {
      ...paxos.bugs["proposes-its-own-value"]!,
      breaks: "reaches-consensus",
      length: 14,
    },
  },
};

export default refinement;
