/** Tests the verdicts of bugs that weaken the verification of signatures. */
import { describe, expect, it } from "vitest";
import { check, simulate } from "../../../checks/index.ts";
import { recordedOf } from "../../../checks/semantics/traces/recorded.ts";
import { replayTrace } from "../../../checks/semantics/traces/replay.ts";
import {
  always,
  become,
  type Context,
  int,
  mixedCertificate,
  type Model,
  passesFor,
  Schema as S,
  signed,
  vocabulary,
} from "../../../models/language/protocol.ts";
import duplicates from "../../reference/duplicate-signers.ts";
import replays from "../../reference/replayed-signatures.ts";

describe("a bug with flawed signatures", () => {
  it.each([
    ["counts-twice", duplicates, 4, "one signature passes for a whole certificate in Certificate"],
    ["nonce-not-signed", replays, 3, "a signature in Pay passes for one with any nonce"],
    ["kind-not-signed", replays, 2, "a signature in Pay passes for one in Close"],
  ])("is violated by a lie that only it allows: %s", async (bug, model, length, flaw) => {
    const report = await check(model, { bug });
    expect(report).toMatchObject({
      counterexample: { length, lies: 1 },
      adversary: { flaws: [flaw] },
    });
    const trace = recordedOf(report, Object.keys(model.properties))!;
    expect(replayTrace(model, trace).outcome).toBe("violates");
    expect(() => replayTrace(model, { ...trace, bug: null })).toThrow(
      /no traitor has the signature/,
    );
  });

  it.each([
    [470, duplicates],
    [1_056, replays],
  ])("is needed for the violation: without it %i states hold", async (states, model) => {
    expect(await check(model)).toMatchObject({ verdict: "holds-within-bounds", states });
  });

  it("is found by simulation", async () => {
    const report = await simulate(replays, { guided: false, bug: "kind-not-signed", seed: 1 });
    expect(report.property).toBe("authorised");
  });

  it("lets a loyal node's rule alter what the signature does not cover", async () => {
    const { signatures: flaws = [], ...bug } = replays.bugs["nonce-not-signed"]!;
    const Pay = (node: object, { order }: { readonly order: object }, { nodes }: Context) =>
      become(node, { to: nodes["bank"]!, tag: "Pay", payload: { order: { ...order, nonce: 1 } } });
    const verdictWith = async (signatures: typeof flaws) => {
      const bugs = { renumbers: { ...bug, rules: { relay: { Pay } }, signatures } };
      const report = await check({ ...replays, bugs } as Model, { bug: "renumbers" });
      return report.problem?.message ?? report.verdict;
    };
    expect(await verdictWith([])).toContain("forges a signature");
    expect(await verdictWith(flaws)).toBe("violated");
  });

  it("names its assumption only in a pass with named signers and a traitor", async () => {
    const properties = { agreed: always({}, () => true) };
    const assumed = async (model: Model, bug?: string, traitors = 1) =>
      (await check(model, { ...(bug && { bug }), parameters: { nodes: 3, traitors } })).assumptions;
    const passing = { ...duplicates, properties };
    expect(await assumed(passing, "counts-twice")).toEqual([
      "rules only count the signers in Certificate, up to the number of nodes",
    ]);
    expect(await assumed(passing, "counts-twice", 0)).toBeUndefined();
    expect(await assumed(passing)).toBeUndefined();
    expect((await check(duplicates, { bug: "counts-twice" })).assumptions).toBeUndefined();
  });

  it("lets one signer fill a mixed certificate that needs more than all nodes", async () => {
    const Vote = signed({ value: int(0, 4) });
    const Proof = mixedCertificate(Vote, 4);
    const { model, observe } = vocabulary({
      parameters: S.Struct({ traitors: int(1, 1) }),
      roles: {
        node: { state: S.Struct({ values: int(0, 5) }), receives: { Show: { proof: Proof } } },
      },
    });
    const values = observe({ node: ({ values }) => values });
    const mixed = model({
      name: "mixed",
      source: "a toy",
      population: () => ({ node: 3 }),
      traitors: "traitors",
      countsInCertificates: false,
      initial: { node: () => [become({ values: 0 })] },
      rules: { node: { Show: (_, { proof }) => become({ values: proof.size }) } },
      properties: {
        "never-four": always(values, ({ node }) => !node.includes(4)),
        "never-five": always(values, ({ node }) => !node.includes(5)),
      },
      scenarios: { one: { parameters: { traitors: 1 } } },
      bugs: {
        repeats: {
          breaks: "never-four",
          in: "one",
          length: 1,
          signatures: [passesFor(Vote, Proof)],
        },
      },
    });
    const { properties } = await check(mixed, {
      bug: "repeats",
      properties: ["never-four", "never-five"],
      goOn: true,
    });
    expect(properties.map(({ status }) => status)).toEqual(["violated", "holds"]);
    expect((await check(mixed)).verdict).toBe("holds-within-bounds");
  });

  it("is refused unless its flaws are a list", async () => {
    const bug = duplicates.bugs["counts-twice"]!;
    const bugs = { weak: { ...bug, signatures: bug.signatures![0] } };
    await expect(check({ ...duplicates, bugs } as unknown as Model)).rejects.toThrow(
      "bug weak: signatures: expected a list such as [passesFor(Vote, Commit)]",
    );
  });
});
