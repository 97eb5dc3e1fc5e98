/** Conformance adapter for Paxos. In the model, client number i proposes the value i. */
import { adapt, digits, type ModelNode, struct } from "../../adapter.ts";
import paxos, { PaxosNode, type Proposal, type Value } from "../../consensus/paxos.ts";

type Node = ModelNode<Record<"ballots" | "prepare" | "accept" | "distinguished", number>>;

const numberOf = (value: Value | null) => (value === null ? null : Number(value));
const proposal = struct<Proposal | null>({ value: digits });
const valueOf = ({ self, numbersIn }: Node, role: string) =>
  String(numbersIn(role).indexOf(self) + 1);

/** The model also has clusters that `paxos` refuses: without learners, or with disjoint quorums. */
const protocolOf = ({ parameters, numbersIn }: Node): ReturnType<typeof paxos> => {
  const { prepare, accept, distinguished } = parameters;
  const cluster = {
    proposers: numbersIn("proposer"),
    acceptors: numbersIn("acceptor"),
    learners: numbersIn("learner").slice(0, distinguished),
    audience: [...numbersIn("learner").slice(distinguished), ...numbersIn("client")],
    quorums: { prepare, accept },
  };

  return {
    ...paxos(),
    start: (boot) => {
      const core = new PaxosNode(boot, cluster);
      return { core, output: core.start() };
    },
  };
};

export default adapt(protocolOf, {
  numbering: ["proposer", "acceptor", "learner", "client"],
  requests: { Ask: { kind: "propose", value: (_, node) => valueOf(node, "client") } },
  everyMessage: { value: digits, accepted: proposal },
  sends: { refused: () => null },
  roles: {
    client: ({ client }) => ({ answer: numberOf(client.chosen) }),
    proposer: {
      started: (node) => {
        if (node.numbersIn("client").length > 0) return [];
        const message = { kind: "request", value: valueOf(node, "proposer") } as const;
        return [{ kind: "message", from: node.self, message }];
      },
      inputs: {
        // The model bounds the number of ballots; the implementation does not.
        Propose: (_, { parameters }, { core }) =>
          core.proposer.nextBallot > parameters.ballots ? [] : [{ kind: "timer", name: "ballot" }],
      },
      state: ({ proposer: { phase, ballot, value, promises } }, node) => ({
        phase,
        ballot,
        value: Number(value),
        promises: new Set(
          node.votesIn(promises, (accepted) => ({ accepted: proposal.toModel(accepted, node) })),
        ),
      }),
    },
    acceptor: ({ acceptor: { state } }, node) => ({
      promised: state.promised,
      accepted: proposal.toModel(state.accepted, node),
    }),
    learner: ({ learner: { votes, learned } }, { idsOf }) => ({
      votes: new Set(
        [...votes].flatMap(([ballot, { value, sites }]) =>
          idsOf(sites).map((by) => ({ by, ballot, value: Number(value) })),
        ),
      ),
      learned: numberOf(learned),
    }),
  },
});
