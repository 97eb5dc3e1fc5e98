/** No verdict rests on a guess of whether a certificate's size counts signers or distinct votes. */
import { describe, expect, it } from "vitest";
import { check, follow, replay, simulate } from "../../checks/index.ts";
import {
  add,
  atLeast,
  become,
  contentsOf,
  dropVotes,
  empty,
  equal,
  hasVoted,
  highest,
  type Model,
  remove,
  Schema as S,
} from "../../models/language/protocol.ts";
import type { Any } from "../laws/table-models.ts";
import { Signed, to, toyModelOf, Value } from "../proofs/flows/toy.ts";
import { forwarding, isB, isUnanimous, Mixed, type Proof, type Test } from "./forwarding.ts";

const UNDECLARED =
  /^it reads the size or the members of a certificate; give the model countsInCertificates: true if/;

const problemOf = async (model: Model) => (await check(model)).problem?.message;

const verdictOf = async (model: Model, countsInCertificates: boolean) =>
  (await check({ ...model, countsInCertificates })).verdict;

/**
 * Three nodes sign a value. Each makes a certificate of the first two votes that it gets, and adopts
 * a if that passes the test, and otherwise b. All must adopt the same value.
 */
const adopting = (isForA: (proof: Proof) => boolean): Model =>
  toyModelOf({
    state: { votes: [S.ReadonlySet(Signed), empty], adopted: [S.NullOr(Value), null] },
    receives: { Vote: { vote: Signed }, Proof: { proof: Mixed } },
    rules: {
      Sign: (node, { value }, { self, everyone }) =>
        node.sent
          ? null
          : become({ ...node, sent: true }, to(everyone, "Vote", { vote: { by: self, value } })),
      Vote: (node, { vote }, { self }) => {
        if (node.done || hasVoted(node.votes, vote.by)) return null;
        const votes = add<Any>(node.votes, vote);
        return atLeast(2, votes)
          ? become(
              { ...node, done: true, votes: empty },
              to(self, "Proof", { proof: contentsOf(votes) }),
            )
          : become({ ...node, votes });
      },
      Proof: (node, { proof }) => become({ ...node, adopted: isForA(proof) ? "a" : "b" }),
    },
    observe: ({ adopted }) => adopted,
    holds: ({ node }: Any) => !(node.includes("a") && node.includes("b")),
    quorum: "2",
  });

describe.each<[string, (proof: Proof) => boolean]>([
  ["its size", (proof) => proof.size >= 2 && ![...proof].some(isB)],
  [
    "the size of its projected values",
    (proof) =>
      new Set([...proof].map((vote) => JSON.stringify(vote))).size >= 2 && !atLeast(1, proof, isB),
  ],
])("a fork that needs two equal votes in a certificate, found by %s,", (_, hasTwoForA) => {
  it("is refused without the field", async () => {
    expect(await problemOf(adopting(hasTwoForA))).toMatch(UNDECLARED);
  });

  it("is found if the certificate has a member for each signer", async () => {
    expect(await verdictOf(adopting(hasTwoForA), true)).toBe("violated");
  });
});

describe("a model without countsInCertificates is refused", () => {
  it.each<[string, Test]>([
    ["size", isUnanimous],
    ["destructuring", ({ size }) => size < 2],
    ["spreading", (proof) => [...proof].every(isB)],
    ["projecting", (proof) => new Set([...proof].map(({ value }) => value)).size >= 2],
    ["entries", (proof) => Array.from(proof.entries()).length === 1],
    [
      "forEach",
      (proof) => {
        const seen: unknown[] = [];
        proof.forEach((vote) => seen.push(vote));
        return seen.length === 1;
      },
    ],
    ["a copy", (proof) => new Set(proof).size === 1],
    ["the size of its clone", (proof) => structuredClone(proof).size === 1],
    [
      "the members of a nested clone",
      (proof) => [...structuredClone({ held: new Map([[1, [proof]]]) }).held.get(1)![0]!].some(isB),
    ],
    ["has", (proof) => proof.has({ value: "b" })],
    ["equal", (proof) => equal(proof, new Set([{ value: "b" }]))],
    ["remove", (proof) => remove(proof, { value: "b" }).size === 0],
    ["the size after dropVotes", (proof) => dropVotes(proof, { value: "a" }).size === 1],
    ["the size of its contents", (proof) => contentsOf(proof).size === 1],
    ["a read after which it throws", (proof) => isB([...proof][1]!)],
  ])("if it reads a certificate by %s", async (_, test) => {
    expect(await problemOf(forwarding(test))).toMatch(UNDECLARED);
  });

  it("if it counts with atLeast", async () => {
    const model = forwarding((proof) => atLeast(2, proof, isB));
    expect(await problemOf(model)).toContain("give the model countsInCertificates: true");
  });

  it("where the certificate is built, observed or given to a predicate", async () => {
    const shows: Any = ({ held }: Any) => held;
    for (const model of [
      forwarding(() => true, {}, isUnanimous),
      forwarding(() => true, { observe: ({ held }) => held !== null && isUnanimous(held) }),
      forwarding(() => true, {
        observe: shows,
        holds: ({ node }) => !node.some((held: Any) => held !== null && isUnanimous(held)),
      }),
    ])
      expect(await problemOf(model)).toMatch(UNDECLARED);
  });

  it("if it reads a certificate in the history variable", async () => {
    const base = forwarding(() => true);
    const record = {
      Proof: (past: Any, { proof }: Any) => ({ ...past, proof }),
      Sign: (past: Any) => ({ ...past, isSplit: past.proof?.size > 1 }),
    };
    const model: Any = {
      ...base,
      vocabulary: {
        ...base.vocabulary,
        history: S.Struct({ proof: S.NullOr(Mixed), isSplit: S.Boolean }),
      },
      history: { initial: { proof: null, isSplit: false }, record: { node: record } },
      rules: {
        node: {
          ...base.rules["node"],
          Sign: (node: Any, ...rest: [Any, Any]) =>
            base.rules["node"]!["Sign"]!(node, ...rest) ?? become(node),
        },
      },
      properties: {
        whole: {
          ...base.properties["safe"],
          observation: { history: ({ isSplit }: Any) => isSplit },
          holds: ({ history }: Any) => !history,
        },
      },
    };
    expect(await problemOf(model)).toMatch(UNDECLARED);
    expect(await verdictOf(model, false)).toBe("holds-within-bounds");
  });

  it("if no votes have merged, since a traitor could add a signature", async () => {
    const model = toyModelOf({
      receives: { Vote: { vote: Signed }, Proof: { proof: Mixed } },
      rules: {
        Vote: () => null,
        Proof: (node, { proof }) => (proof.size >= 2 ? become({ ...node, done: true }) : null),
      },
      quorum: "1",
      scenario: { parameters: { nodes: 4, traitors: 2 } },
    });
    expect(await problemOf(model)).toMatch(UNDECLARED);
    expect(await verdictOf(model, true)).toBe("violated");
  });

  it("if an ordinary set can hold a certificate, which then notices no read", async () => {
    const model = forwarding(() => true, {
      state: {
        votes: [S.ReadonlySet(Signed), empty],
        held: [S.NullOr(S.ReadonlySet(S.Struct({ value: Value }))), null],
      },
    });
    await expect(check(model)).rejects.toThrow(
      "a set of {value} may hold a copy of a certificate; give the model countsInCertificates",
    );
  });

  it("in a simulation, and never passes by lemmas", async () => {
    const model = forwarding((proof) => proof.size >= 2);
    for (const guided of [false, true])
      expect((await simulate(model, { runs: 50, guided })).problem?.message).toMatch(UNDECLARED);
    expect((await check(model, { method: "lemmas" })).verdict).not.toBe("holds-within-bounds");
  });

  it("with the line that reads, and the run to it", async () => {
    const { problem } = await check(forwarding(isUnanimous));
    expect(JSON.stringify(problem)).toMatch(/forwarding\.ts/);
    expect(problem?.trace).toBeDefined();
  });

  it.each([true, false])("if it replays a run that was stored with %s", async (counts) => {
    const model = forwarding((proof) => proof.size > 0);
    const declared = { ...model, countsInCertificates: counts };
    const report = await check(declared);
    const trace = { ...report, counterexample: report.counterexample! };
    expect(() => replay(model, trace)).toThrow("give the model countsInCertificates");
    expect(replay(declared, trace).outcome).toBe("violates");

    const { counterexample } = await simulate(declared, { runs: 50 });
    expect(follow(declared, counterexample!.path!).property).toBe("safe");
  });
});

it("gives a size the meaning that the model has declared", async () => {
  expect(await verdictOf(forwarding(isUnanimous), true)).toBe("holds-within-bounds");
  expect(await verdictOf(forwarding(isUnanimous), false)).toBe("violated");
});

describe("a model needs no countsInCertificates", () => {
  it.each<[string, Test]>([
    ["stores a certificate", () => true],
    ["clones a certificate", (proof) => atLeast(1, structuredClone({ proof }).proof, isB)],
    ["looks for one vote", (proof) => atLeast(1, proof, isB)],
    ["drops votes", (proof) => !atLeast(1, dropVotes(proof, isB), isB)],
    ["takes the highest vote", (proof) => highest(proof, isB, Number) === true],
  ])("if it only %s", async (_, test) => {
    const { verdict, warnings } = await check(forwarding(test));
    expect(verdict).toBe("violated");
    expect(warnings.join()).not.toContain("certificate");
  });

  it("if it has no mixed certificate, and reads the contents of its votes", async () => {
    const model = toyModelOf({
      state: { votes: [S.ReadonlySet(Signed), empty] },
      rules: {
        Sign: (node, { value }, { self }) => {
          const votes = add<Any>(node.votes, { by: self, value });
          return become({ ...node, votes, done: contentsOf(votes).size > 1 });
        },
      },
    });
    expect((await check(model)).verdict).toBe("violated");
  });
});
