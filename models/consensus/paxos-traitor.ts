/**
 * Paxos tolerates no traitor: one lie of one acceptor gets a second value chosen. A proposer
 * believes whichever acceptor reports the highest ballot, so more acceptors do not help.
 *
 * Source    Lamport, "Paxos Made Simple" (2001), which assumes that nodes do not lie; the rules are
 *           those of `paxos`.
 * Network   may lose, duplicate and reorder messages. A traitor sends any message in its own name.
 * Left out  Clients, learners and crashes, and the cheaper lies: the traitor cannot pose as a
 *           proposer, its promise counts once, and its vote for a value does not count at all. As in
 *           the paper, a proposer does not check that a reported ballot is below its own.
 * Claims    Articles say that Paxos does not tolerate lying nodes. That is true.
 */
import {
  cite,
  type Context,
  int,
  type Model,
  type NodeId,
  Schema as S,
} from "../language/protocol.ts";
import paxos from "./paxos.ts";
import { holds } from "./shared/expected.ts";

const Parameters = S.Struct({
  /** The number of acceptors. */
  nodes: int(3, 5),
  traitors: int(0, 1),
  proposers: int(2, 3),
  ballots: int(2, 3),
  prepare: int(1, "nodes"),
  accept: int(1, "nodes"),
  /** The learners that acceptors notify: none. */
  distinguished: int(0, 0),
});

// A traitor tries every value of a message's fields, so these are narrower than those of `paxos`.
const ballot = int(1, "ballots");
const receives = {
  Promise: { ballot, accepted: S.NullOr(S.Struct({ ballot, value: int(1, "proposers") })) },
};

type Guard = (sender: NodeId, node: object, context: Context) => boolean;

const guarded = (role: string, tag: string, admits: Guard) => {
  const rule = paxos.rules[role]![tag]!;
  return cite(rule.section!, (node: object, event: object, context: Context) =>
    admits((event as { from: NodeId }).from, node, context) ? rule(node, event, context) : null,
  );
};

const isProposer: Guard = (sender, _, { nodes }) => nodes["proposer"]!.includes(sender);
const isFirstPromise: Guard = (sender, node) =>
  [...(node as { promises: Iterable<{ by: NodeId }> }).promises].every(({ by }) => by !== sender);

const { client, proposer, acceptor, learner } = paxos.vocabulary.roles;
const majority = (given: object) => Math.floor((given as { nodes: number }).nodes / 2) + 1;

const withTraitor: Model = {
  name: "paxos-traitor",
  source: paxos.source,
  vocabulary: {
    ...paxos.vocabulary,
    parameters: Parameters,
    roles: {
      client: { state: client!.state },
      proposer: { ...proposer!, receives },
      acceptor: acceptor!,
      learner: { state: learner!.state },
    },
  },
  population: (given) => paxos.population({ ...(given as object), clients: 0, learners: 0 }),
  defaults: {
    proposers: () => 2,
    ballots: () => 2,
    prepare: majority,
    accept: majority,
    distinguished: () => 0,
  },
  traitors: { acceptor: "traitors" },
  initial: paxos.initial,
  rules: {
    client: {},
    proposer: {
      Propose: paxos.rules["proposer"]!["Propose"]!,
      Promise: guarded("proposer", "Promise", isFirstPromise),
    },
    acceptor: {
      Prepare: guarded("acceptor", "Prepare", isProposer),
      Accept: guarded("acceptor", "Accept", isProposer),
    },
    learner: {},
  },
  history: paxos.history!,
  properties: {
    /** At most one value is ever chosen. */
    agreement: paxos.properties["agreement"]!,
    "chooses-the-first": paxos.properties["chooses-the-first"]!,
  },
  scenarios: {
    /** The traitor says that it has accepted a proposal which nobody has made. */
    "one-of-three": {
      parameters: { nodes: 3, traitors: 1 },
      network: "set",
      symmetric: true,
      expect: { verdict: "violated", property: "agreement", length: 12 },
    },
    /** Four nodes suffice for one traitor in PBFT, but not here. */
    "one-of-four": {
      parameters: { nodes: 4, traitors: 1 },
      network: "set",
      nightly: true,
      expect: { verdict: "violated", property: "agreement", length: 18 },
    },
    "all-loyal": {
      parameters: { nodes: 3, traitors: 0 },
      network: "set",
      symmetric: true,
      expect: holds(609),
    },
  },
  bugs: {},
};

export default withTraitor;
