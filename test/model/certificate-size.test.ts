/** No verdict rests on a guess of whether a certificate's size counts signers or distinct votes. */
import { describe, expect, it } from "vitest";
import { expectationOf, unmetExpectations } from "../../checks/analyses/suite/expectation.ts";
import { check, follow, replay, simulate } from "../../checks/index.ts";
import {
  atLeast,
  become,
  dropVotes,
  equal,
  type Model,
  remove,
} from "../../models/language/protocol.ts";
import type { Any } from "../laws/table-models.ts";
import { Signed, toyModelOf } from "../proofs/flows/toy.ts";
import { forwarding, isB, isUnanimous, Mixed, type Proof, type Test } from "./forwarding.ts";

const AMBIGUOUS = /^its result depends on whether a certificate has a member for each signer/;
const WARNING = "may count signers or distinct votes";

/** Is true of three votes for b, and makes the checker keep the counts. */
const lacksA: Test = (proof) => !atLeast(2, proof, { value: "a" });

/** The model is violated if `test` is true of three votes for b. */
const counting = (test: (proof: Proof) => boolean): Model =>
  forwarding((proof) => lacksA(proof, null) && [proof].every(test));

const problemOf = async (model: Model) => (await check(model)).problem?.message;

describe("a model whose verdict depends on the meaning must state it", () => {
  it.each<[string, (proof: Proof) => boolean]>([
    ["a helper of another file", isUnanimous],
    ["destructuring", ({ size }) => size < 2],
    [
      "a computed name",
      (proof) => Reflect.get(proof, "ezis".split("").toReversed().join("")) === 1,
    ],
    ["spreading", (proof) => [...proof][1] === undefined],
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
    ["a clone", (proof) => structuredClone({ proof }).proof.size === 1],
    ["equal", (proof) => equal(proof, new Set([{ value: "b" }]))],
    ["remove", (proof) => remove(proof, { value: "b" }).size === 0],
    ["dropVotes", (proof) => dropVotes(proof, { value: "a" }).size === 1],
    ["a test that only signers pass", (proof) => proof.size === 3],
  ])("if it reads the size by %s", async (_, test) => {
    expect(await problemOf(counting(test))).toMatch(AMBIGUOUS);
  });

  it("where the certificate is built, observed or given to a predicate", async () => {
    const shows: Any = ({ held }: Any) => held;
    for (const model of [
      forwarding(lacksA, {}, isUnanimous),
      forwarding(lacksA, { observe: ({ held }) => held !== null && isUnanimous(held) }),
      forwarding(lacksA, {
        observe: shows,
        holds: ({ node }) => !node.some((held: Any) => held !== null && isUnanimous(held)),
      }),
    ])
      expect(await problemOf(model)).toMatch(AMBIGUOUS);
  });

  it("if only traitors build certificates", async () => {
    const model = toyModelOf({
      receives: { Vote: { vote: Signed }, Proof: { proof: Mixed } },
      rules: {
        Vote: () => null,
        Proof: (node, { proof }) =>
          atLeast(2, proof, isB) && [proof].every(isUnanimous)
            ? become({ ...node, done: true })
            : null,
      },
      quorum: "2",
      scenario: { parameters: { nodes: 4, traitors: 2 } },
    });
    expect(await problemOf(model)).toMatch(AMBIGUOUS);
    expect((await simulate(model, { runs: 50 })).problem?.message).toMatch(AMBIGUOUS);
  });

  it("if one meaning makes a rule throw", async () => {
    const second = (proof: Proof) => isB([...proof][1]!);
    const last = (proof: Proof) => isB([...proof].slice(0, 1)[proof.size - 1]!);
    for (const model of [counting((proof) => !second(proof)), counting(last)]) {
      expect(await problemOf(model)).toMatch(AMBIGUOUS);
      expect((await simulate(model, { runs: 50 })).problem?.message).toMatch(AMBIGUOUS);
    }
  });

  it("in a simulation, and never passes by lemmas", async () => {
    const model = counting(isUnanimous);
    for (const guided of [false, true])
      expect((await simulate(model, { runs: 50, guided })).problem?.message).toMatch(AMBIGUOUS);
    expect((await check(model, { method: "lemmas" })).verdict).not.toBe("holds-within-bounds");
  });

  it("and then gets the verdict of that meaning", async () => {
    const verdictWith = async (countsInCertificates: boolean) =>
      (await check({ ...counting(isUnanimous), countsInCertificates })).verdict;
    expect(await verdictWith(true)).toBe("holds-within-bounds");
    expect(await verdictWith(false)).toBe("violated");
  });
});

describe("a model keeps its verdict", () => {
  it.each<[string, (proof: Proof) => boolean]>([
    ["tests every vote", (proof) => [...proof].every(isB)],
    ["tests that there is a vote", (proof) => proof.size > 0],
    ["counts distinct values", (proof) => new Set([...proof].map(({ value }) => value)).size === 1],
  ])("in one search, if it only %s", async (_, test) => {
    const report = await check(counting(test));
    expect(report.verdict).toBe("violated");
    expect(report.ambiguousSize).toBeUndefined();
    expect(report.warnings.join()).not.toContain(WARNING);
  });

  /** The size decides whether the certificate is stored, on which the property does not depend. */
  const storing = (isViolated: boolean): Model => {
    const base = forwarding(lacksA);
    const Proof = (node: Any, { proof }: Any) =>
      become({
        ...node,
        done: isViolated && atLeast(3, proof, isB),
        held: isUnanimous(proof) ? null : proof,
      });
    return { ...base, rules: { node: { ...base.rules["node"], Proof } } };
  };

  it("if it holds with both meanings", async () => {
    const model = storing(false);
    const report = await check(model);
    const { states } = await check({ ...model, countsInCertificates: true });
    expect(report).toMatchObject({ verdict: "holds-within-bounds", ambiguousSize: true, states });
    expect(report.warnings.join()).toContain(WARNING);
    expect((await simulate(model, { runs: 20 })).verdict).toBe("nothing-found");

    const pinned = { ...expectationOf(model, { scenario: "only" }, "only"), counts: { states: 1 } };
    expect(unmetExpectations(pinned, report)).toEqual([]);
  });

  it("if it is violated with both meanings, and its runs replay", async () => {
    const model = storing(true);
    const report = await check(model);
    expect(report).toMatchObject({ verdict: "violated", ambiguousSize: true });
    expect(() =>
      replay(model, { ...report, counterexample: report.counterexample! }),
    ).not.toThrow();

    const { counterexample } = await simulate(model, { runs: 50 });
    expect(follow(model, counterexample!.path!).property).toBe("safe");
  });
});

it("reports an error that both meanings have, with its run", async () => {
  const base = forwarding(lacksA, { observe: ({ done }) => done && isB(null as never) });
  const Proof = (node: Any, { proof }: Any) =>
    become({ ...node, done: atLeast(3, proof, isB), held: isUnanimous(proof) ? null : proof });
  const model = { ...base, rules: { node: { ...base.rules["node"], Proof } } };
  for (const { problem } of [await check(model), await simulate(model, { runs: 50 })]) {
    expect(problem?.message).toMatch(/^it throws/);
    expect(problem?.trace).toBeDefined();
  }
});

it("does not pass if the check of the second meaning reaches a limit", async () => {
  // Only distinct votes let the second node store the certificate, which adds states.
  const model = forwarding((proof) => lacksA(proof, null) && isUnanimous(proof), {
    observe: ({ held }) => held !== null && !atLeast(1, held, isB),
  });
  const options = { maxStates: (await check({ ...model, countsInCertificates: true })).states };
  expect((await check({ ...model, countsInCertificates: true }, options)).stopped).toBeNull();
  expect((await check(model, options)).verdict).toBe("budget-exceeded");
});
