/**
 * Fast Paxos in the style of its TLA+ specification: acceptors, and one set of all sent messages.
 *
 * Source    Lim Ngian Xin & Gandhi, SimplifiedFastPaxos/FastPaxos.tla, in tlaplus/Examples.
 * Network   a set from which any node can read any message at any time. One node holds the set, and
 *           each acceptor step accesses it atomically.
 * Left out  Ballot 0, in which the specification enables no action.
 */
import {
  add,
  alwaysStep,
  become,
  cite,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../models/language/protocol.ts";

const QUORUM = 3;
const Ballot = int(1, "ballots");
const isFast = (ballot: number): boolean => ballot % 2 === 1;

/** Values are modelled as nodes, so that symmetry reduction also permutes values. */
const Value = NodeId;
const Message = S.Union(
  /** A phase 2a message. A null value is the "any" message of a fast round. */
  S.Struct({ type: S.Literal("2a"), ballot: Ballot, value: S.NullOr(Value) }),
  S.Struct({ type: S.Literal("2b"), ballot: Ballot, by: NodeId, value: Value }),
);
type Message = typeof Message.Type;
const Network = S.Struct({
  messages: S.ReadonlySet(Message),
  decision: S.NullOr(Value),
  /** The value that the coordinator has proposed. */
  proposed: S.NullOr(Value),
});
type Network = typeof Network.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ ballots: int(1, 4) }),
  roles: {
    acceptor: {
      state: S.Struct({ ballot: int(0, "ballots"), value: S.NullOr(Value) }),
    },
    value: { state: S.Struct({}) },
    air: {
      state: Network,
      requests: {
        FastAny: { ballot: Ballot },
        Decide: { ballot: Ballot, value: Value },
        ClassicAccept: { ballot: Ballot, after: Ballot, value: Value },
      },
    },
  },
});

const votesIn = ({ messages }: Network, ballot: number) =>
  [...messages].flatMap((it) => (it.type === "2b" && it.ballot === ballot ? [it] : []));
const countOf = (votes: readonly { readonly value: NodeId }[], value: NodeId): number =>
  votes.filter((vote) => vote.value === value).length;

/** Whether some quorum of these votes has a collision, and `value` has the most votes in it. */
const resolves = (votes: readonly { readonly value: NodeId }[], value: NodeId): boolean => {
  const quorums =
    votes.length > QUORUM ? votes.map((left) => votes.filter((it) => it !== left)) : [votes];
  return quorums.some((quorum) => {
    const counts = quorum.map((vote) => countOf(quorum, vote.value));
    return (
      quorum.length === QUORUM &&
      Math.max(...counts) < QUORUM &&
      countOf(quorum, value) === Math.max(...counts)
    );
  });
};

const air = rules.air({
  FastAny: cite("FastAny", (node, { ballot }) =>
    isFast(ballot)
      ? become({ ...node, messages: add(node.messages, { type: "2a", ballot, value: null }) })
      : null,
  ),
  Decide: cite("FastDecide, ClassicDecide", (node, { ballot, value }) =>
    countOf(votesIn(node, ballot), value) >= QUORUM ? become({ ...node, decision: value }) : null,
  ),
  ClassicAccept: cite("ClassicAccept", (node, { ballot, after, value }, { nodes }) => {
    const isTaken = [...node.messages].some((it) => it.type === "2a" && it.ballot === ballot);
    const isFree = node.proposed === null || node.proposed === value;
    if (isFast(ballot) || !isFast(after) || after > ballot || isTaken || !isFree) return null;
    return nodes.value.includes(value) && resolves(votesIn(node, after), value)
      ? become({
          ...node,
          proposed: value,
          messages: add(node.messages, { type: "2a", ballot, value }),
        })
      : null;
  }),
});

const decision = observe({ air: ({ decision }) => decision });

export default model({
  name: "fast-voting",
  source: "Lim & Gandhi",
  population: () => ({ acceptor: 4, value: 3, air: 1 }),
  initial: {
    acceptor: () => [become({ ballot: 0, value: null })],
    value: () => [become({})],
    air: () => [become({ messages: empty, decision: null, proposed: null })],
  },
  rules: { acceptor: rules.acceptor({}), value: rules.value({}), air },
  joint: {
    Vote: {
      role: "acceptor",
      with: "air",
      partners: 1,
      fields: { ballot: Ballot, value: Value },
      rule: cite("FastPropose, ClassicAccepted", (node, [one], { ballot, value }, context) => {
        const { self, nodes } = context;
        if (!nodes.value.includes(value) || ballot < node.ballot) return null;
        const isFree = node.value === null || node.value === value;
        const hasVoted = votesIn(one!, ballot).some(({ by }) => by === self);
        const isAllowed = [...one!.messages].some(
          (it) =>
            it.type === "2a" &&
            it.ballot === ballot &&
            (it.value === null ? isFree && !hasVoted : it.value === value),
        );
        return isAllowed
          ? {
              node: become({ ballot, value }),
              partners: [
                become({
                  ...one!,
                  messages: add(one!.messages, { type: "2b", ballot, by: self, value }),
                }),
              ],
            }
          : null;
      }),
    },
  },
  properties: {
    consistency: alwaysStep(decision, (before, after) =>
      before.air.every((value, at) => value === null || value === after.air[at]),
    ),
    decides: sometimes(decision, ({ air: [value] }) => value !== null),
  },
  scenarios: {
    /** FastPaxos.cfg: TLC finds 25,617 states at a depth of 22. */
    published: {
      parameters: { ballots: 4 },
      symmetric: true,
      expect: { verdict: "holds-within-bounds", states: 25_617, depth: 22 },
    },
  },
});
