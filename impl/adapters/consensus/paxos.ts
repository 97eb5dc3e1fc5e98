/** Conformance adapter for Paxos. In the model, client number i proposes the value i. */
import paxos, {
  type Cluster,
  PaxosNode,
  type Proposal,
  type Value,
} from "../../consensus/paxos.ts";
import { adapt } from "../adapt.ts";
import type { ModelNode } from "../model-node.ts";

type Node = ModelNode<Record<"ballots" | "prepare" | "accept" | "distinguished", number>>;

const numberOf = (value: Value | null) => (value === null ? null : Number(value));
const numbered = ({ ballot, value }: Proposal) => ({ ballot, value: Number(value) });
const proposalOf = ({ ballot, value }: ReturnType<typeof numbered>) => ({
  ballot,
  value: String(value),
});
const valueOf = ({ self, numbersIn }: Node, role: string) =>
  String(numbersIn(role).indexOf(self) + 1);

const clusterOf = ({
  parameters: { prepare, accept, distinguished },
  numbersIn,
}: Node): Cluster => ({
  proposers: numbersIn("proposer"),
  acceptors: numbersIn("acceptor"),
  learners: numbersIn("learner").slice(0, distinguished),
  audience: [...numbersIn("learner").slice(distinguished), ...numbersIn("client")],
  quorums: { prepare, accept },
});

/** The model also has clusters that `paxos` refuses: without learners, or with disjoint quorums. */
const protocolOf = (node: Node): ReturnType<typeof paxos> => {
  const cluster = clusterOf(node);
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
  receives: {
    Request: ({ value }) => ({ kind: "request", value: String(value) }),
    Promise: ({ ballot, accepted }) => ({
      kind: "promise",
      ballot,
      accepted: accepted && proposalOf(accepted),
    }),
    Accept: (proposal) => ({ kind: "accept", ...proposalOf(proposal) }),
    Accepted: (proposal) => ({ kind: "accepted", ...proposalOf(proposal) }),
    Learned: ({ value }) => ({ kind: "learned", value: String(value) }),
  },
  sends: {
    request: ({ value }) => ({ value: Number(value) }),
    promise: ({ ballot, accepted }) => ({ ballot, accepted: accepted && numbered(accepted) }),
    accept: numbered,
    accepted: numbered,
    learned: ({ value }) => ({ value: Number(value) }),
    refused: () => null,
  },
  roles: {
    client: {
      inputs: {
        Ask: (_, node) => [
          { kind: "request", request: { kind: "propose", value: valueOf(node, "client") } },
        ],
      },
      state: ({ client }) => ({ answer: numberOf(client.chosen) }),
    },
    proposer: {
      started: (node) =>
        node.numbersIn("client").length > 0
          ? []
          : [
              {
                kind: "message",
                from: node.self,
                message: { kind: "request", value: valueOf(node, "proposer") },
              },
            ],
      inputs: {
        // The model bounds the number of ballots; the implementation does not.
        Propose: (_, { parameters }, { core }) =>
          core.proposer.nextBallot > parameters.ballots ? [] : [{ kind: "timer", name: "ballot" }],
      },
      state: ({ proposer: { phase, ballot, value, promises } }, { idOf }) => ({
        phase,
        ballot,
        value: Number(value),
        promises: new Set(
          [...promises].map(([by, accepted]) => ({
            by: idOf(by),
            accepted: accepted && numbered(accepted),
          })),
        ),
      }),
    },
    acceptor: {
      state: ({
        acceptor: {
          state: { promised, accepted },
        },
      }) => ({ promised, accepted: accepted && numbered(accepted) }),
    },
    learner: {
      state: ({ learner: { votes, learned } }, { idsOf }) => ({
        votes: new Set(
          [...votes].flatMap(([ballot, { value, sites }]) =>
            idsOf(sites).map((by) => ({ by, ...numbered({ ballot, value }) })),
          ),
        ),
        learned: numberOf(learned),
      }),
    },
  },
});
