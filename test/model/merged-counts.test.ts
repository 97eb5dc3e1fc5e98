/** A count over a certificate whose equal votes have merged is refused, unless the model keeps counts. */
import { describe, expect, it } from "vitest";
import { check, simulate } from "../../checks/index.ts";
import { refuseMergedCounts } from "../../checks/model/merged-counts.ts";
import { MergedVotes } from "../../models/language/merged-votes.ts";
import {
  add,
  atLeast,
  become,
  contentsOf,
  dropVotes,
  empty,
  hasVoted,
  int,
  remove,
  Schema as S,
} from "../../models/language/protocol.ts";
import type { Any } from "../laws/table-models.ts";
import { Signed, to, type Toy, toyModelOf, Value } from "../proofs/flows/toy.ts";
import { forwarding, isB, Mixed, type Proof, type Test } from "./forwarding.ts";

const REFUSAL = /^it counts the members of a certificate/;

/** `forwarding`, in a model whose certificates have a member for each distinct vote. */
const merging = (test: Test, more: Partial<Toy> = {}, maySend?: Test) =>
  forwarding(test, { ...more, countsInCertificates: false }, maySend);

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
  ["the size of a copy", (proof) => new Set([...proof].filter(isB)).size >= 2],
  ["size after remove", (proof) => remove(proof, { value: "a" }).size >= 2],
])("a count by %s is refused", (_, test) => {
  it("in a search and in a simulation", async () => {
    expect((await check(merging(test))).problem?.message).toMatch(REFUSAL);
    expect((await simulate(merging(test), { runs: 20 })).problem?.message).toMatch(REFUSAL);
  });

  it("where the certificate is built, observed or given to a predicate", async () => {
    const shows: Any = ({ held }: Any) => held;
    for (const model of [
      merging(() => true, {}, test),
      merging(() => true, { observe: ({ held }) => held !== null && test(held, null) }),
      merging(() => true, {
        observe: shows,
        holds: ({ node }) => !node.some((held: Any) => held !== null && test(held, null)),
      }),
    ])
      expect((await check(model)).problem?.message).toMatch(REFUSAL);
  });
});

it.each<[string, (count: number) => Test]>([
  ["with atLeast", (count) => (proof) => atLeast(count, proof, isB)],
  ["after dropVotes", (count) => (proof) => atLeast(count, dropVotes(proof, { value: "a" }), isB)],
  ["by hand", (count) => (proof) => [...proof].filter(isB).length >= count],
])("a model that keeps counts finds three votes in a forwarded quorum %s", async (_, testOf) => {
  const verdictOf = async (count: number) =>
    (await check(forwarding(testOf(count), { countsInCertificates: true }))).verdict;
  expect(await verdictOf(3)).toBe("violated");
  expect(await verdictOf(4)).toBe("holds-within-bounds");
});

it("lets a traitor drop the surplus votes of a certificate", async () => {
  // The first node collects all three votes, and then finishes if it gets back exactly two.
  const model = toyModelOf({
    state: { votes: [S.ReadonlySet(Signed), empty] },
    receives: { Vote: { vote: Signed }, Proof: { proof: Mixed } },
    rules: {
      Sign: (node, _, { self, nodes }) =>
        become(node, to(nodes.node[0], "Vote", { vote: { by: self, value: "b" } })),
      Vote: (node, { vote }, { self, nodes, peers }) => {
        if (self !== nodes.node[0] || !isB(vote)) return null;
        const votes = add<Any>(node.votes, vote);
        return atLeast(3, votes)
          ? become({ ...node, sent: true }, to(peers, "Proof", { proof: contentsOf(votes) }))
          : become({ ...node, votes });
      },
      Proof: (node, { proof }) =>
        node.sent && !atLeast(3, proof) ? become({ ...node, done: true }) : null,
    },
    quorum: "2",
    scenario: { parameters: { nodes: 3, traitors: 1 } },
    countsInCertificates: true,
  });
  expect((await check(model)).verdict).toBe("violated");
});

it("refuses a comparison of size with a quorum of 2", async () => {
  const model = merging((proof, { parameters }) => proof.size >= parameters.quorum, {
    quorum: "2",
  });
  expect((await check(model)).problem?.message).toMatch(REFUSAL);
});

it("refuses a count in a certificate that may have had more votes than it shows", async () => {
  // The votes a, b, b give a certificate of two signers, in which no vote seems to have merged.
  const model = toyModelOf({
    state: { votes: [S.ReadonlySet(Signed), empty] },
    receives: { Vote: { vote: Signed }, Proof: { proof: Mixed } },
    rules: {
      Sign: (node, _, { self, nodes: { node: ids } }) =>
        become(
          node,
          to(ids[0], "Vote", { vote: { by: self, value: self === ids[0] ? "a" : "b" } }),
        ),
      Vote: (node, { vote }, { self }) => {
        const votes = add<Any>(node.votes, vote);
        const sends = atLeast(3, votes) ? [to(self, "Proof", { proof: contentsOf(votes) })] : [];
        return become({ ...node, votes }, ...sends);
      },
      Proof: (node, { proof }) => become({ ...node, done: atLeast(2, proof, isB) }),
    },
    quorum: "2",
  });
  expect((await check(model)).problem?.message).toMatch(REFUSAL);
});

it("refuses to look for a voter in a certificate", async () => {
  const model = merging((proof, { self }) => hasVoted(proof as Any, self));
  expect((await check(model)).problem?.message).toContain("which a certificate lacks");
});

it.each<[string, Test]>([
  ["one vote", (proof) => atLeast(1, proof, isB)],
  ["a value that nobody has signed", (proof) => !atLeast(2, proof, { value: "a" })],
  ["every vote", (proof) => [...proof].filter(isB).length === proof.size],
  ["unanimity", (proof) => proof.size === 1 && [...proof].every(isB)],
  ["distinct values", (proof) => new Set([...proof].map(({ value }) => value)).size < 3],
  ["a member of a copy", (proof) => new Set(proof).has({ value: "b" })],
])("allows a test of %s", async (_, test) => {
  expect((await check(merging(test))).verdict).toBe("violated");
});

it.each<Test>([
  (proof, { parameters }) => proof.size > parameters.nodes / 2,
  (proof, { nodes }) => proof.size > nodes.node.length / 2,
])("refuses a comparison of size with half of three nodes (%#)", async (test) => {
  const model = merging(test, {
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

/** A node keeps something of a traitor's certificate, and tests it in a later step. */
const keeping = (schema: Any, keep: (proof: Proof) => unknown, test: (kept: Any) => boolean) =>
  toyModelOf({
    state: { kept: [S.NullOr(schema), null] },
    receives: { Vote: { vote: Signed }, Proof: { proof: Mixed } },
    rules: {
      Vote: () => null,
      Proof: (node, { proof }) => become({ ...node, kept: keep(proof) }),
      Test: (node) =>
        node.kept !== null && test(node.kept) ? become({ ...node, done: true }) : null,
    },
    quorum: "2",
    scenario: { parameters: { nodes: 4, traitors: 2 } },
    countsInCertificates: false,
  });

it("counts in a certificate that an earlier step has stored", async () => {
  const model = keeping(
    Mixed,
    (proof) => proof,
    (kept: Proof) => atLeast(2, kept, isB),
  );
  expect((await check({ ...model, countsInCertificates: true })).verdict).toBe("violated");
});

it("warns of a size that is stored for a later step", async () => {
  const model = keeping(
    int(0, 9),
    (proof) => proof.size,
    (size) => size >= 3,
  );
  expect((await check(model)).warnings?.join()).toContain("the size of a mixed certificate");
});

it("warns of an ordinary set that may hold a copy", async () => {
  const model = keeping(
    S.ReadonlySet(S.Struct({ value: Value })),
    (proof) => new Set(proof),
    (kept: Proof) => atLeast(2, kept, isB),
  );
  for (const report of [await check(model), await simulate(model, { runs: 20 })])
    expect(report.warnings?.join()).toContain("a set of {value} may hold a copy");
});

it("warns of a copy that loses the counts of a certificate", async () => {
  const model = keeping(
    S.ReadonlySet(S.Struct({ value: Value })),
    (proof) => new Set([...proof].map(({ value }) => ({ value }))),
    (kept: Proof) => atLeast(2, kept, isB),
  );
  const { warnings } = await check({ ...model, countsInCertificates: true });
  expect(warnings?.join()).toContain("a set of {value} may hold a copy");
});

it("allows a count over a set whose members have other fields", async () => {
  const model = keeping(
    S.ReadonlySet(S.Struct({ seen: Value })),
    (proof) => new Set([...proof].map(({ value }) => ({ seen: value }))),
    (kept) => [...kept].length === 2,
  );
  expect((await check(model)).verdict).toBe("violated");
});

it("refuses a count over votes from another copy of the language", async () => {
  const copy = "../../models/language/merged-votes.ts?copy";
  const proof: Proof = (await import(copy)).withSurplus(new Set([{ value: "b" }]), 1);
  expect(proof).not.toBeInstanceOf(MergedVotes);
  expect(() => refuseMergedCounts(() => [...proof].length >= 2)).toThrow(REFUSAL);
});
