/** A count over a certificate whose equal votes have merged is refused, however it is written. */
import { describe, expect, it } from "vitest";
import { check, simulate } from "../../checks/index.ts";
import { refuseMergedCounts } from "../../checks/model/merged-counts.ts";
import {
  add,
  atLeast,
  become,
  contentsOf,
  dropVotes,
  empty,
  hasVoted,
  mixedCertificate,
  Schema as S,
} from "../../models/language/protocol.ts";
import type { Any } from "../laws/table-models.ts";
import { Signed, to, type Toy, toyModelOf } from "../proofs/flows/toy.ts";

type Proof = ReadonlySet<{ readonly value: string }>;
type Test = (proof: Proof, context: Any) => boolean;

const Mixed = mixedCertificate(Signed, "quorum");
const isB = ({ value }: { readonly value: string }): boolean => value === "b";
const REFUSAL = /^it counts the members of a certificate/;

/** Three nodes vote for b. The first collects a quorum, and forwards it to the second. */
const forwarding = (test: Test, more: Partial<Toy> = {}, maySend: Test = () => true) =>
  toyModelOf({
    state: { votes: [S.ReadonlySet(Signed), empty], held: [S.NullOr(Mixed), null] },
    receives: { Vote: { vote: Signed }, Proof: { proof: Mixed } },
    rules: {
      Sign: (node, _, { self, nodes }) =>
        node.sent
          ? null
          : become(
              { ...node, sent: true },
              to(nodes.node[0], "Vote", { vote: { by: self, value: "b" } }),
            ),
      Vote: (node, { vote }, context) => {
        const votes = add<Any>(node.votes, vote);
        const proof: Any = contentsOf(votes);
        return atLeast(context.parameters.quorum, votes) && maySend(proof, context)
          ? become({ ...node, votes }, to(context.nodes.node[1], "Proof", { proof }))
          : become({ ...node, votes });
      },
      Proof: (node, { proof }, context) =>
        test(proof, context) ? become({ ...node, done: true, held: proof }) : null,
    },
    ...more,
  });

describe.each<[string, Test]>([
  ["atLeast", (proof) => atLeast(2, proof, { value: "b" })],
  ["atLeast on a copy", (proof) => atLeast(2, new Set([...proof].filter(isB)), isB)],
  [
    "atLeast on copied votes",
    (proof) => atLeast(2, new Set([...proof].map((vote) => ({ ...vote }))), isB),
  ],
  ["atLeast after dropVotes", (proof) => atLeast(2, dropVotes(proof, { value: "a" }), isB)],
  ["a length", (proof) => [...proof].filter(isB).length === 2],
  ["a sum", (proof) => Array.from(proof.values()).reduce((sum) => sum + 1, 0) > 2],
  ["size", (proof) => proof.size >= 3],
])("a count by %s is refused", (_, test) => {
  it("in a search and in a simulation", async () => {
    expect((await check(forwarding(test))).problem?.message).toMatch(REFUSAL);
    expect((await simulate(forwarding(test), { runs: 20 })).problem?.message).toMatch(REFUSAL);
  });

  it("where the certificate is built, observed or given to a predicate", async () => {
    const shows: Any = ({ held }: Any) => held;
    for (const model of [
      forwarding(() => true, {}, test),
      forwarding(() => true, { observe: ({ held }) => held !== null && test(held, null) }),
      forwarding(() => true, {
        observe: shows,
        holds: ({ node }) => !node.some((held: Any) => held !== null && test(held, null)),
      }),
    ])
      expect((await check(model)).problem?.message).toMatch(REFUSAL);
  });
});

it("refuses a comparison of size with a quorum of 2", async () => {
  const model = forwarding((proof, { parameters }) => proof.size >= parameters.quorum, {
    quorum: "2",
  });
  expect((await check(model)).problem?.message).toMatch(REFUSAL);
});

it("refuses to look for a voter in a certificate", async () => {
  const model = forwarding((proof, { self }) => hasVoted(proof as Any, self));
  expect((await check(model)).problem?.message).toContain("which a certificate lacks");
});

it.each<[string, Test]>([
  ["one vote", (proof) => atLeast(1, proof, isB)],
  ["a value that nobody has signed", (proof) => !atLeast(2, proof, { value: "a" })],
  ["every vote", (proof) => [...proof].filter(isB).length === proof.size],
  ["unanimity", (proof) => proof.size === 1 && [...proof].every(isB)],
  ["distinct values", (proof) => new Set(proof).size < 3],
])("allows a test of %s", async (_, test) => {
  expect((await check(forwarding(test))).verdict).toBe("violated");
});

it.each<Test>([
  (proof, { parameters }) => proof.size > parameters.nodes / 2,
  (proof, { nodes }) => proof.size > nodes.node.length / 2,
])("refuses a comparison of size with half of three nodes (%#)", async (test) => {
  const model = forwarding(test, {
    quorum: "3",
    scenario: { parameters: { nodes: 3, traitors: 0 } },
  });
  expect((await check(model)).problem?.message).toMatch(REFUSAL);
});

it("refuses a test that needs two values repeated at once", () => {
  const proof: Any = contentsOf(new Set(["a", "a", "b", "b"].map((value, by) => ({ by, value }))));
  const isSplit = () =>
    ["a", "b"].every((value) => [...proof].filter((vote) => vote.value === value).length >= 2);
  expect(() => refuseMergedCounts(isSplit)).toThrow(REFUSAL);
});
