/** Tests what a proof says of a user's formulas: their rounding, their condition, and large violations. */
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { proveWith } from "../../../checks/proofs/prove/prove.ts";
import { proveQuorums } from "../../../checks/proofs/quorums/quorums.ts";
import { check, prove, resilience } from "../../../checks/index.ts";
import paxos from "../../../models/consensus/paxos.ts";
import srikanthToueg from "../../../models/traitors/srikanth-toueg.ts";
import { root, strategosHere } from "../../cli/strategos.ts";
import finality, { finalityFrom } from "./finality.ts";
import { textOfProof } from "./report-text.ts";

const FILE = join(root, "test/proofs/prove/finality.ts");
const AGREEMENT = { properties: ["agreement"] };
const PROGRESS = { properties: ["progress"] };
const withQuorum = (quorum: string) => ({ ...finality, thresholds: { quorum } });

describe("a formula that integer division changes", () => {
  it("is an error, and shows the fork of the other reading", async () => {
    const words = ["--property", "agreement", "--threshold", "quorum=2*((n-1)/3)+1"];
    const { status, out } = await strategosHere(["prove", FILE, ...words]);

    expect(status).toBe(2);
    const text = out.replaceAll(/\s+/g, " ");
    expect(text).toContain("for all n > 3t, with exact division");
    expect(text).toContain(
      "Go or Rust: violated (agreement at n = 2, t = 0; agreement at n = 5, t = 1)",
    );
    expect(text).toContain('--threshold "quorum=2*floor((n-1)/3)+1"');
  });

  it("is violated as written in a model's file, and proved as Go computes it", async () => {
    const { verdict, rounding } = await prove(withQuorum("n*2/3+1"), PROGRESS);

    expect(verdict).toBe("violated");
    expect(rounding).toMatchObject({
      differences: [{ threshold: "quorum", n: 2, t: 0, values: { exact: 3, integer: 2 } }],
      exact: { verdict: "violated" },
      integer: { verdict: "proved", thresholds: { quorum: "floor(n*2/3)+1" } },
    });
  });

  it("has a bound in each reading", async () => {
    const { rounding } = await resilience(withQuorum("n*2/3+1"), { ...PROGRESS, assume: "t >= 1" });
    expect([rounding?.exact.bound, rounding?.integer.bound]).toEqual(["n > 3t + 2", "n > 3t"]);
  });

  it.each([
    ["(2*n)/3", "n > 3t", "lemma-holds", "violated"],
    ["n/2+1", "n > 3t, t = 0, n >= 3", "lemma-holds", "lemma-holds"],
    ["2t + 1", "t = (n-1)/3", "lemma-holds", "violated"],
  ])("has a lemma in each reading: %s where %s", async (quorum, assume, exact, integer) => {
    const { verdict, rounding } = await proveQuorums(finality, { thresholds: { quorum }, assume });
    expect([verdict, rounding?.integer.verdict]).toEqual([exact, integer]);
  });

  it.each([
    ["> 2n/3", "t < n/3"],
    ["0.67n", "n > 3t"],
    ["2*((n-1)/3)+1", "n = 3t + 1"],
    ["2*floor((n-1)/3)+1", "n > 3t"],
  ])("is not %s where %s", async (quorum, assume) => {
    expect(await proveQuorums(withQuorum(quorum), { assume })).not.toHaveProperty("rounding");
  });

  it("gets a warning from check, at a size where the values differ", async () => {
    const warningsAt = async (parameters: Record<string, number>) =>
      (await check(withQuorum("2*((n-1)/3)+1"), { parameters, maxStates: 10 })).warnings;

    expect(await warningsAt({ nodes: 5 })).toEqual([
      expect.stringMatching(
        /is 4 here.* it is 3, which was not checked.*"2\*floor\(\(n-1\)\/3\)\+1"/,
      ),
    ]);
    expect(await warningsAt({ nodes: 4 })).toEqual([]);
    expect(await warningsAt({ nodes: 5, quorum: 4 })).toEqual([]);
  });
});

it("floor(2n/3) forks at four nodes, in a proof and in a check", async () => {
  const model = withQuorum("floor(2n/3)");
  const { properties } = await prove(model, { ...AGREEMENT, assume: "n > 3t, t >= 1" });

  expect(properties).toMatchObject([{ status: "violated", sizes: [{ n: 4, t: 1 }] }]);
  expect(await check(model, AGREEMENT)).toMatchObject({
    verdict: "violated",
    parameters: { quorum: 2 },
  });
});

it.each([
  ["2t+1", "3t < n <= 3t+3, t >= 1", { n: 5, t: 1 }],
  ["ceil(2n/3)", "n = 21", { n: 21, t: 7 }],
  ["> 2n/3", "n = 21", { n: 21, t: 9 }],
  ["floor(0.75n)", "n > 2t, t >= 1", { n: 3, t: 1 }],
  ["ceil(0.75n)", "n > 2t, t >= 1", null],
])(
  "the published quorum %s, where %s, first lacks a loyal node at %j",
  async (quorum, assume, size) => {
    const { claims } = await proveQuorums(withQuorum(quorum), { assume });
    expect(claims[0]).toMatchObject({ kind: "loyal", failure: size });
  },
);

describe("a condition that the model's domain narrows", () => {
  const fromFour = finalityFrom({ n: 4, t: 0 });

  it.each([
    ["n > 3t, f <= t + 1", "f <= t", srikanthToueg],
    ["n > 3t, n >= 2", "n >= 4", fromFour],
    ["n > 3t, t >= 0", "t >= 1", finalityFrom({ n: 2, t: 1 })],
  ])("is refused if it sets a wider bound itself: %s", async (assume, clause, model) => {
    const properties = Object.keys(model.properties).slice(0, 1);
    await expect(prove(model, { assume, properties })).rejects.toThrow(`goes beyond ${clause}`);
  });

  it("is refused by bounds --for-all too", async () => {
    await expect(
      resilience(finality, { ...PROGRESS, assume: "f = t + 1 - floor(n / 9)" }),
    ).rejects.toThrow("goes beyond f <= t");
  });

  it.each([
    ["n > 3t", "n > 3t, n >= 4", fromFour],
    ["n > 3t, f >= 1", "n > 3t, f >= 1, f <= t", finality],
    ["n > t, f = 0", "n > t, f = 0, n >= t + 2", finality],
  ])("is otherwise stated in full: %s", async (assume, condition, model) => {
    expect(await prove(model, { ...AGREEMENT, assume })).toMatchObject({
      verdict: "proved",
      condition,
    });
  });

  it("is stated by a lemma, or refused, where a claim fails outside the domain", async () => {
    const model = { ...fromFour, thresholds: { quorum: "max(4, floor(2n/3) + 1)" } };
    const assume = "n > 3t + 1";

    expect((await proveQuorums(model, { assume })).condition).toBe("n > 3t + 1, n >= 4");
    await expect(proveQuorums(model, { assume: `${assume}, n > 1` })).rejects.toThrow(
      "beyond n >= 4",
    );
    await expect(
      proveQuorums(paxos, { assume: "prepare = n + 1 - accept, accept >= 0" }),
    ).rejects.toThrow("goes beyond");
  });

  it("is no pass if no size is left", async () => {
    await expect(prove(finality, { assume: "f > t" })).rejects.toThrow("no size satisfies");
    await expect(resilience({ ...finality, resilience: "n < t" })).rejects.toThrow(
      "no size satisfies",
    );
  });
});

describe("a large violation", () => {
  it("is reported with its size, as not replayed", async () => {
    const report = await prove(withQuorum("ceil(6667n/10000)"), PROGRESS);

    expect(report.properties).toMatchObject([
      {
        sizes: [{ n: 10_003, t: 3334 }],
        notReplayed: expect.stringContaining("more than 200 nodes"),
      },
    ]);
    expect(textOfProof(report)).toMatch(/progress is violated at n = 10003[^]*not replayed/);
  });

  it("is replayed at 103 nodes", async () => {
    const { properties } = await prove(withQuorum("0.67n"), PROGRESS);
    expect(properties).toMatchObject([{ status: "violated", sizes: [{ n: 103, t: 34 }] }]);
    expect(properties[0]).not.toHaveProperty("notReplayed");
  });

  it("has no trace if each step would inspect too many messages", async () => {
    const report = await prove(withQuorum("27"), { ...AGREEMENT, assume: "n = 100, t = 0" });
    expect(report.violation).toMatchObject({ verdict: "violated", counterexample: null });
  });

  it("keeps its size if a limit stops its replay", async () => {
    const controller = new AbortController();
    const report = await proveWith(withQuorum("0.67n"), {
      ...PROGRESS,
      signal: controller.signal,
      onQuery: ({ title, answer }) => {
        if (title.startsWith("a run") && answer === "sat") controller.abort();
      },
    });

    expect(report.properties).toMatchObject([
      {
        status: "violated",
        sizes: [{ n: 103 }],
        notReplayed: expect.stringContaining("interrupted"),
      },
    ]);
  });
});
