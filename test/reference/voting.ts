/**
 * Paxos in the style of its TLA+ specification: acceptors, and one set of all sent messages.
 *
 * Source    Lamport, Paxos.tla, which accompanies his lecture "The Paxos algorithm, or how to win a
 *           Turing award" (2019), in tlaplus/Examples.
 * Network   a set from which any node can read any message at any time. One node holds the set, and
 *           each acceptor step accesses it atomically.
 * Left out  Proposers: a phase 1a or 2a message can appear whenever the sent messages allow it.
 */
import {
  add,
  always,
  become,
  cite,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../models/language/protocol.ts";

/** Ballots are one higher than in Paxos.tla: they start at 1, and 0 stands for its -1 (none). */
const Ballot = int(1, "ballots");
const Value = int(1, "values");
const Last = { ballot: int(0, "ballots"), value: int(0, "values") };
const Message = S.Union(
  S.Struct({ type: S.Literal("1a"), ballot: Ballot }),
  S.Struct({ type: S.Literal("1b"), ballot: Ballot, by: NodeId, last: S.Struct(Last) }),
  S.Struct({ type: S.Literal("2a"), ballot: Ballot, value: Value }),
  S.Struct({ type: S.Literal("2b"), ballot: Ballot, by: NodeId, value: Value }),
);
type Message = typeof Message.Type;

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ ballots: int(1, 4), values: int(1, 3) }),
  roles: {
    acceptor: { state: S.Struct({ promised: int(0, "ballots"), ...Last }) },
    air: {
      state: S.Struct({ messages: S.ReadonlySet(Message) }),
      requests: { Phase1a: { ballot: Ballot }, Phase2a: { ballot: Ballot, value: Value } },
    },
  },
});

/**
 * Whether a majority has promised the ballot, with no vote or with this value as its latest vote.
 */
const isSafe = (
  messages: readonly Message[],
  { ballot, value }: { readonly ballot: number; readonly value: number },
  acceptors: readonly NodeId[],
): boolean => {
  const promises = messages.flatMap((it) => (it.type === "1b" && it.ballot === ballot ? [it] : []));
  const quorums = acceptors.map((left) => promises.filter(({ by }) => by !== left));
  return quorums.some((quorum) => {
    const latest = Math.max(...quorum.map(({ last }) => last.ballot));
    const isFree =
      latest === 0 || quorum.some(({ last }) => last.ballot === latest && last.value === value);
    return quorum.length === 2 && isFree;
  });
};

const air = rules.air({
  Phase1a: cite("Phase1a", ({ messages }, { ballot }) =>
    become({ messages: add(messages, { type: "1a", ballot }) }),
  ),
  Phase2a: cite("Phase2a", ({ messages }, proposal, { nodes }) => {
    const isTaken = [...messages].some(
      ({ type, ballot }) => type === "2a" && ballot === proposal.ballot,
    );
    return isTaken || !isSafe([...messages], proposal, nodes.acceptor)
      ? null
      : become({ messages: add(messages, { type: "2a", ...proposal }) });
  }),
});

const votesCast = observe({
  air: ({ messages }) => [...messages].flatMap((it) => (it.type === "2b" ? [it] : [])),
});
type Votes = readonly Extract<Message, { type: "2b" }>[];
const chosenIn = ([votes = []]: readonly Votes[]): readonly number[] =>
  votes
    .filter((vote) => votes.filter((it) => it.ballot === vote.ballot).length > 1)
    .map(({ value }) => value);

export default model({
  name: "voting",
  source: "Lamport 2019",
  population: () => ({ acceptor: 3, air: 1 }),
  initial: {
    acceptor: () => [become({ promised: 0, ballot: 0, value: 0 })],
    air: () => [become({ messages: empty })],
  },
  rules: { acceptor: rules.acceptor({}), air },
  joint: {
    Phase1b: {
      role: "acceptor",
      with: "air",
      partners: 1,
      fields: { ballot: Ballot },
      rule: cite("Phase1b", (node, [one], { ballot }, { self }) => {
        const hasPrepare = [...one!.messages].some(
          (it) => it.type === "1a" && it.ballot === ballot,
        );
        if (!hasPrepare || ballot <= node.promised) return null;
        const last = { ballot: node.ballot, value: node.value };
        return {
          node: become({ ...node, promised: ballot }),
          partners: [
            become({ messages: add(one!.messages, { type: "1b", ballot, by: self, last }) }),
          ],
        };
      }),
    },
    Phase2b: {
      role: "acceptor",
      with: "air",
      partners: 1,
      fields: { ballot: Ballot, value: Value },
      rule: cite("Phase2b", (node, [one], { ballot, value }, { self }) => {
        const isProposed = [...one!.messages].some(
          (it) => it.type === "2a" && it.ballot === ballot && it.value === value,
        );
        if (!isProposed || ballot < node.promised) return null;
        return {
          node: become({ promised: ballot, ballot, value }),
          partners: [
            become({ messages: add(one!.messages, { type: "2b", ballot, by: self, value }) }),
          ],
        };
      }),
    },
  },
  properties: {
    agreement: always(votesCast, ({ air: votes }) => new Set(chosenIn(votes)).size <= 1),
    chooses: sometimes(votesCast, ({ air: votes }) => chosenIn(votes).length > 0),
  },
  scenarios: {
    /** MCPaxosTiny.tla: TLC finds 3,921 states at a depth of 17. */
    tiny: {
      parameters: { ballots: 2, values: 2 },
      expect: { verdict: "holds-within-bounds", states: 3_921, depth: 17 },
    },
  },
});
