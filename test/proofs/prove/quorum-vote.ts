/** A protocol whose parts a test can replace: validators finalise a block that has a quorum. */
import {
  add,
  always,
  atLeast,
  become,
  empty,
  hasVoted,
  Schema as S,
} from "../../../models/language/protocol.ts";
import { int, type Model, NodeId, vocabulary } from "../../../models/language/protocol.ts";

const Block = S.Literal("a", "b");
const Votes = S.ReadonlySet(S.Struct({ by: NodeId, value: Block }));
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 200),
    traitors: int(0, "nodes"),
    quorum: int(0, 400),
    seats: int(1, 9000),
  }),
  roles: {
    validator: {
      state: S.Struct({ final: S.NullOr(Block), votes: Votes }),
      receives: { Vote: { value: Block } },
    },
  },
});

export type VoteRule = ReturnType<typeof rules.validator>["Vote"];
export type VoteContext = Parameters<VoteRule>[2];
type Sends = readonly ReturnType<typeof to>[];
export type Broadcast = (context: VoteContext, value: "a" | "b") => Sends;

export const onVote: VoteRule = (node, { from, value }, { parameters: { quorum } }) => {
  if (node.final !== null || hasVoted(node.votes, from)) return null;
  const votes = add(node.votes, { by: from, value });
  return become(
    atLeast(quorum, votes, value) ? { final: value, votes: empty } : { ...node, votes },
  );
};

const toPeers: Broadcast = ({ peers }, value) => [to(peers, "Vote", { value })];

export const finals = observe({ validator: ({ final }) => final });

export const finalityWith = (Vote = onVote, broadcast = toPeers): Model =>
  model({
    name: "finality",
    source: "a test",
    population: ({ nodes }) => ({ validator: nodes }),
    traitors: "traitors",
    votes: { validator: { Vote: "votes" } },
    thresholds: { quorum: "> 2n / 3" },
    resilience: "n > 3t",
    initial: {
      validator: (context) =>
        Block.literals.map((value) => {
          const votes = add(empty, { by: context.self, value });
          return become({ final: null, votes }, ...broadcast(context, value));
        }),
    },
    rules: { validator: { Vote } },
    properties: {
      agreement: always(
        finals,
        ({ validator }) => !(validator.includes("a") && validator.includes("b")),
      ),
    },
    scenarios: { four: { parameters: { nodes: 4, traitors: 1, seats: 150 }, symmetric: true } },
  });

export { observe, to };

/** Its rule is right at every size, but reads the text of an id. */
export default finalityWith((node, event, context) =>
  event.from.startsWith("validator") ? onVote(node, event, context) : null,
);
