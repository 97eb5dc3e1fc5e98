/** Tests which proofs extend to validators with weighted stake. */
import { describe, expect, it } from "vitest";
import { prove } from "../../../checks/index.ts";
import {
  add,
  always,
  atLeast,
  become,
  empty,
  int,
  leaderOf,
  type Model,
  NodeId,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";
import pbft from "../../../models/traitors/pbft.ts";
import finality from "./finality.ts";

const Node = S.Struct({ hasSent: S.Boolean, isConvinced: S.Boolean, votes: S.ReadonlySet(NodeId) });
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(2, 99), quorum: int(0, 99) }),
  roles: {
    node: {
      state: Node,
      ordered: "one node leads",
      receives: { Vote: {} },
      requests: { Send: {} },
    },
  },
});
const convinced = observe({ node: ({ isConvinced }) => isConvinced });

/** Only the leader votes. That is never a majority of the nodes, but may be one of the stake. */
const loneLeader = (
  isEnough: (
    quorum: number,
    votes: ReadonlySet<NodeId>,
    step: { self: NodeId; from: NodeId; earlier: ReadonlySet<NodeId> },
  ) => boolean,
): Model =>
  model({
    name: "lone-leader",
    source: "a test of stake",
    population: ({ nodes }) => ({ node: nodes }),
    votes: { node: { Vote: "votes" } },
    thresholds: { quorum: "> n / 2" },
    initial: { node: () => [become({ hasSent: false, isConvinced: false, votes: empty })] },
    rules: {
      node: rules.node({
        Send: (node, _, { self, peers, nodes }) =>
          node.hasSent || self !== leaderOf(0, nodes.node)
            ? null
            : become({ ...node, hasSent: true }, to(peers, "Vote")),
        Vote: (node, { from }, { self, parameters }) => {
          const votes = add(node.votes, from);
          return become({
            ...node,
            votes,
            isConvinced: isEnough(parameters.quorum, votes, { self, from, earlier: node.votes }),
          });
        },
      }),
    },
    properties: {
      unconvinced: always(convinced, ({ node }) => !node.includes(true)),
      several: always(convinced, ({ node }) => node.length >= 2),
    },
    scenarios: { three: { parameters: { nodes: 3 } } },
  });

const unknownSince = (reason: string) => ({
  status: "unknown",
  reason: expect.stringContaining(reason),
});

describe("a proof for any distribution of stake", () => {
  it("covers agreement, but not progress", async () => {
    expect(await prove(finality, { stake: true })).toMatchObject({
      stake: true,
      verdict: "unknown",
      properties: [{ name: "agreement", status: "proved" }, unknownSince("only invariants")],
    });
  });

  it("is refuted by a run with equal stakes", async () => {
    const options = { properties: ["agreement"], assume: "n > 2t, t >= 1", stake: true };
    const { properties } = await prove(finality, {
      ...options,
      thresholds: { quorum: "floor(0.75n)" },
    });
    expect(properties).toMatchObject([{ status: "violated", sizes: [{ n: 3, t: 1 }] }]);
  });

  it("takes neither a leader nor a node that the property counts for one unit", async () => {
    const subject = loneLeader((quorum, votes) => atLeast(quorum, votes));
    expect((await prove(subject)).verdict).toBe("proved");
    expect((await prove(subject, { stake: true })).properties).toMatchObject([
      unknownSince("cannot exclude"),
      unknownSince("counts nodes"),
    ]);
  });

  it.each([
    ["a node's own vote", loneLeader((quorum, _, { self }) => atLeast(quorum, add(empty, self)))],
    ["the sender's vote", loneLeader((quorum, _, { from }) => atLeast(quorum, add(empty, from)))],
    [
      "the first vote",
      loneLeader((quorum, votes, { earlier }) => atLeast(quorum, votes) && !atLeast(1, earlier)),
    ],
  ])("allows that %s is a quorum", async (_, subject) => {
    const options = { stake: true, properties: ["unconvinced"], assume: "n = 3" };
    expect((await prove(subject, options)).properties).toMatchObject([
      unknownSince("cannot exclude"),
    ]);
  });

  it.each([
    ["quorum + 1", loneLeader((quorum, votes) => atLeast(quorum + 1, votes))],
    ["2", loneLeader((_, votes) => atLeast(2, votes))],
  ])("refuses a rule that waits for %s votes", async (_, subject) => {
    await expect(prove(subject, { stake: true })).rejects.toThrow("may mean nodes or stake");
  });

  it("covers PBFT, whose new primary may be a quorum on its own", async () => {
    const options = {
      properties: ["agreement"],
      parameters: { views: 2 },
      assume: "n > 3t, t >= 3",
    };
    expect((await prove(pbft, { ...options, stake: true })).verdict).toBe("proved");
  });
});
