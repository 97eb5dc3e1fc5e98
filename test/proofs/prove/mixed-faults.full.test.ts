/** Tests proofs with t traitors and c crashes together. */
import { describe, expect, it } from "vitest";
import { check, prove, resilience } from "../../../checks/index.ts";
import { proveQuorums } from "../../../checks/proofs/quorums/quorums.ts";
import {
  add,
  always,
  atLeast,
  atQuiescence,
  become,
  empty,
  hasVoted,
  int,
  type Model,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { Bit, BITS, BitVotes, isUnanimous } from "../../../models/traitors/shared/thresholds.ts";

const Node = S.Struct({
  input: Bit,
  hasStarted: S.Boolean,
  decided: S.NullOr(Bit),
  votes: BitVotes,
});
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({
    nodes: int(2, 99),
    traitors: int(0, "nodes"),
    crashes: int(0, "nodes"),
    quorum: int(0, 99),
  }),
  roles: { node: { state: Node, receives: { Vote: { value: Bit } }, requests: { Start: {} } } },
});

const node = rules.node({
  Start: (node, _, { everyone }) =>
    node.hasStarted
      ? null
      : become({ ...node, hasStarted: true }, to(everyone, "Vote", { value: node.input })),
  Vote: (node, { from, value }, { parameters }) => {
    if (!node.hasStarted || node.decided !== null || hasVoted(node.votes, from)) return null;
    const votes = add(node.votes, { by: from, value });
    return become(
      atLeast(parameters.quorum, votes, value)
        ? { ...node, decided: value, votes: empty }
        : { ...node, votes },
    );
  },
});

const decided = observe({ node: ({ decided }) => decided });
const waiting = observe({
  node: ({ input, decided }, { up }) => ({ input, waits: up && decided === null }),
});
const parameters = { nodes: 3, traitors: 0, crashes: 1 };
const mixed: Model = model({
  name: "mixed",
  source: "a test of mixed faults",
  population: ({ nodes }) => ({ node: nodes }),
  traitors: "traitors",
  votes: { node: { Vote: "votes" } },
  thresholds: { quorum: "n - t - c" },
  resilience: "n > 3t + 2c",
  quorums: { loyal: [["quorum", "quorum"]] },
  initial: {
    node: () =>
      BITS.map((input) => become({ input, hasStarted: false, decided: null, votes: empty })),
  },
  rules: { node },
  properties: {
    agreement: always(decided, ({ node }) => !(node.includes(0) && node.includes(1))),
    progress: atQuiescence(
      waiting,
      ({ node }) => !isUnanimous(node) || !node.some(({ waits }) => waits),
    ),
  },
  scenarios: {
    crash: { parameters, faults: { crash: "crashes" }, symmetric: true },
    "crash-mid-step": { parameters, faults: { crashMidStep: "crashes" }, symmetric: true },
    calm: { parameters, symmetric: true },
  },
});

describe.each(["crash", "crash-mid-step"])("traitors with the fault %s", (scenario) => {
  it("are tolerated if n > 3t + 2c", async () => {
    const report = await prove(mixed, { scenario });
    expect(report).toMatchObject({
      verdict: "proved",
      condition: "n > 3t + 2c",
      crashes: scenario,
    });
    expect(report.sampled).toBeUndefined();
  });

  it.each([
    ["agreement", "n - t - c"],
    ["progress", "2t + c + 1"],
  ])("break %s at n = 3t + 2c, with a quorum of %s", async (property, quorum) => {
    const assume = "n = 3t + 2c, t >= 1, c >= 3";
    const { properties, violation } = await prove(mixed, {
      scenario,
      assume,
      thresholds: { quorum },
    });

    expect(properties.filter(({ status }) => status !== "proved")).toMatchObject([
      { name: property, status: "violated", sizes: [{ n: 9, t: 1, f: 1, c: 3 }] },
    ]);
    expect(violation).toMatchObject({
      parameters: { crashes: 3 },
      counterexample: expect.anything(),
    });
  });
});

describe("the number of crashes, c", () => {
  it("has its value in the thresholds of a search", async () => {
    expect((await check(mixed, { maxStates: 10 })).parameters).toMatchObject({ quorum: 2 });
  });

  it("must be fixed for a bound to be derived", async () => {
    await expect(resilience(mixed)).rejects.toThrow('--assume "c = 1"');
    const { condition } = await resilience(mixed, { assume: "c = 1", properties: ["agreement"] });
    expect(condition).toBe("n > 3t + 2");
  });

  it("is refused where a proof would ignore it", async () => {
    await expect(prove(mixed, { scenario: "calm" })).rejects.toThrow("has no budget");
    await expect(prove(mixed, { parameters: { crashes: 2 } })).rejects.toThrow("use --assume");
    await expect(proveQuorums(mixed, {})).rejects.toThrow("crashes beside traitors");
  });

  it("is absent from the sizes of a scenario without crashes", async () => {
    const options = { scenario: "calm", assume: "n > 3t", thresholds: { quorum: "1" } };
    const { properties } = await prove(mixed, { ...options, properties: ["agreement"] });
    expect(properties[0]!.sizes).toStrictEqual([{ n: 2, t: 0, f: 0 }]);
  });
});
