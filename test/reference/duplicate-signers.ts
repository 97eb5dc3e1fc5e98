/** monad-bft #2086: the signers of a quorum certificate are counted with repetitions. */
import {
  add,
  always,
  become,
  certificate,
  int,
  type NodeId,
  passesFor,
  Schema as S,
  signed,
  sometimes,
  vocabulary,
} from "../../models/language/protocol.ts";

const Block = S.Literal("a", "b");
const Vote = signed({ block: Block });
const Proof = certificate(Vote);

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(2, 5), traitors: int(0, 1) }),
  roles: {
    validator: {
      state: S.Struct({ votes: S.NullOr(Proof), certified: S.NullOr(Block) }),
      receives: { Propose: { block: Block }, Vote: { vote: Vote }, Certificate: { proof: Proof } },
      requests: { Start: { block: Block } },
      ordered: "the first one leads",
    },
  },
});

const isQuorum = ({ size }: ReadonlySet<NodeId>, { length }: readonly NodeId[]): boolean =>
  3 * size > 2 * length;

const validator = rules.validator({
  Start: (node, { block }, { self, everyone, peers }) =>
    self === everyone[0] && node.votes === null
      ? become({ ...node, votes: { block, by: new Set([self]) } }, to(peers, "Propose", { block }))
      : null,
  Propose: (node, { from, block }, { self, everyone }) =>
    from === everyone[0] && node.votes === null
      ? become(
          { ...node, votes: { block, by: new Set([self]) } },
          to(from, "Vote", { vote: { block, by: self } }),
        )
      : null,
  Vote: ({ votes, certified }, { vote }, { self, everyone, peers }) => {
    if (self !== everyone[0] || vote.block !== votes?.block || certified !== null) return null;
    const proof = { ...votes, by: add(votes.by, vote.by) };
    return isQuorum(proof.by, everyone)
      ? become({ votes: proof, certified: proof.block }, to(peers, "Certificate", { proof }))
      : become({ votes: proof, certified });
  },
  Certificate: (node, { proof }, { everyone }) =>
    node.certified === null && isQuorum(proof.by, everyone)
      ? become({ ...node, certified: proof.block })
      : null,
});

const blocks = observe({ validator: ({ certified }) => certified });

export default model({
  name: "duplicate-signers",
  source: "monad-bft #2086",
  population: ({ nodes }) => ({ validator: nodes }),
  traitors: "traitors",
  initial: { validator: () => [become({ votes: null, certified: null })] },
  rules: { validator },
  properties: {
    agreed: always(
      blocks,
      ({ validator }) => !(validator.includes("a") && validator.includes("b")),
    ),
    certifies: sometimes(blocks, ({ validator }) => !validator.includes(null)),
  },
  scenarios: { four: { parameters: { nodes: 4, traitors: 1 } } },
  bugs: {
    "counts-twice": {
      breaks: "agreed",
      in: "four",
      length: 4,
      signatures: [passesFor(Vote, Proof)],
    },
  },
});
