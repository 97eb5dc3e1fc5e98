import { describe, expect, it } from "vitest";
import { Deadline } from "../../../checks/base/deadline.ts";
import { prove, replay, resilience, type Trace } from "../../../checks/index.ts";
import { checkReportOf } from "../../../checks/proofs/prove/check-report.ts";
import { isSize } from "../../../checks/proofs/prove/encoding/terms.ts";
import { Family } from "../../../checks/proofs/prove/family.ts";
import { openFlowAbstraction } from "../../../checks/proofs/prove/flows/flow-abstraction.ts";
import { SizeChecker } from "../../../checks/proofs/prove/size-checker.ts";
import { and } from "../../../checks/proofs/solver/formula.ts";
import type { FaultSize, ProveOptions } from "../../../checks/results/prove-report.ts";
import paxos from "../../../models/consensus/paxos.ts";
import {
  add,
  atLeast,
  atLeastVoters,
  become,
  mixedCertificate,
  type Model,
  sometimes,
} from "../../../models/language/protocol.ts";
import fab from "../../../models/traitors/fab.ts";
import hotstuff from "../../../models/traitors/hotstuff.ts";
import pbft from "../../../models/traitors/pbft.ts";
import tendermint from "../../../models/traitors/tendermint.ts";
import type { Any } from "../../laws/table-models.ts";
import { runs } from "../../support/tiers.ts";
import { toolsFor } from "./tools.ts";
import { Signed, to, toyModelOf, Value } from "./toy.ts";

const sized = (n: number, t = 0): FaultSize => ({ n, t, f: t });
const ONE_ROUND = { parameters: { rounds: 1 }, properties: ["agreement"] };

/** Asks flows alone for a run to the first property's goal, so that no search can stand in. */
const findRun = async (model: Model, options: ProveOptions, size: FaultSize) => {
  const family = new Family(model, options);
  const tools = await toolsFor(family.condition(model.resilience));
  const flows = await openFlowAbstraction(family, tools);
  const goal = flows.goals.get(family.properties[0]!)!;
  if (goal instanceof Error) throw goal;
  return { ...tools, family, goal, run: await flows.findRun(goal, isSize(size), "", 0) };
};

const forksOf = ({ bugs }: Model) =>
  Object.keys(bugs).filter((bug) => bugs[bug]!.breaks === "agreement");

describe("runs of flows", () => {
  it.each([
    ...forksOf(paxos).map((bug) => [bug, paxos, sized(3)] as const),
    ["forgets-its-lock", tendermint, sized(3)],
    ["reports-only-decisions", fab, sized(3)],
    ["phase-not-signed", hotstuff, sized(4, 1)],
    ["believes-one-signature", pbft, sized(4, 1)],
  ] as const)("refute %s with a trace that replay accepts", async (bug, model, size) => {
    const { family, goal, run } = await findRun(model, { bug }, size);
    const report = checkReportOf(family, { ...(await run!.confirm())!, goal, size });
    expect(replay(model, report as Trace)).toMatchObject({
      outcome: "violates",
      property: "agreement",
    });
  });

  it.each([5, 12])(
    "let two of %i nodes forge two votes of a certificate, but not one",
    async (n) => {
      const model = toyModelOf({
        receives: { Vote: { vote: Signed }, Proof: { proof: mixedCertificate(Signed, "quorum") } },
        rules: {
          Sign: (node, _, { self, peers }) =>
            node.sent
              ? null
              : become(
                  { ...node, sent: true },
                  to(peers, "Vote", { vote: { by: self, value: "a" } }),
                ),
          Vote: () => null,
          Proof: (node, { proof }) =>
            atLeast(2, proof, "b") ? become({ ...node, done: true }) : null,
        },
        quorum: "n - 1",
        countsInCertificates: true,
      });
      const { run } = await findRun(model, {}, sized(n, 2));
      // All loyal nodes but one sign, and then the certificate arrives.
      expect((await run!.confirm())!.length).toBeGreaterThanOrEqual(n - 2);
      expect((await findRun(model, {}, sized(n, 1))).run).toBeNull();
    },
  );

  it("count a traitor as one voter, even where they are not replayed", async () => {
    const model = toyModelOf({
      receives: { Vote: { value: Value } },
      rules: {
        Vote: (node, { from, value }) => {
          const votes = add<Any>(node.votes, { by: from, value });
          return become({ ...node, votes, done: node.done || atLeastVoters(2, votes) });
        },
      },
    });
    expect((await findRun(model, {}, sized(30, 1))).run).toBeNull();
    const { run } = await findRun(model, {}, sized(30, 2));
    expect((await run!.confirm())!.length).toBe(2);
  });

  it("have no needless step", async () => {
    const { run } = await findRun(paxos, { bug: "skips-phase-1" }, sized(9));
    // Each of two proposals needs its request, and five acceptors.
    expect((await run!.confirm())!.length).toBe(12);
  });

  it("do not let a message cause itself, even where they are not replayed", async () => {
    const model = toyModelOf({
      receives: { Go: {} },
      rules: {
        Go: (node, _, { everyone }) =>
          node.done ? null : become({ ...node, done: true }, to(everyone, "Go")),
      },
    });
    expect((await findRun(model, {}, sized(30))).run).toBeNull();
    expect((await findRun(model, {}, sized(30, 1))).run).not.toBeNull();
  });

  it("have variants that the rules accept, and none where agreement holds", async () => {
    const options = { ...ONE_ROUND, thresholds: { quorum: "n - t" } };
    const { solver, run } = await findRun(tendermint, options, sized(27, 9));
    const variantAt = (size: FaultSize) =>
      solver.solve(and(run!.variants.formula, isSize(size)), "");
    const variant = run!.variants.runOf((await variantAt(sized(30, 10)))!);
    expect(variant.size).toEqual(sized(30, 10));
    expect((await variant.confirm())!.length).toBeGreaterThan(0);
    expect(await variantAt(sized(31, 10))).toBeNull();
  });
});

describe("a protocol with leaders", () => {
  it.each([
    ["n - t", { condition: "n > 3t", fails: "n = 3t for every t >= 1" }],
    ["2t + 1", { status: "unbounded", fails: "infinitely many n at t = 1" }],
  ])("fails at infinitely many sizes with a quorum of %s", async (quorum, expected) => {
    const { properties } = await resilience(tendermint, {
      ...ONE_ROUND,
      thresholds: { quorum },
      assume: "t >= 1",
    });
    expect(properties[0]).toMatchObject(expected);
  });

  it.each([
    [1, "met"],
    [9, "not-met"],
  ])(
    "has a witness that flows cannot express searched for: %i votes are %s",
    async (count, status) => {
      const seen: Any = { replica: ({ prevotes }: Any) => prevotes.size };
      const properties = { votes: sometimes(seen, ({ replica }: Any) => replica.includes(count)) };
      const options = {
        scenario: "single-votes",
        parameters: { rounds: 1 },
        assume: "n > 2, t = 0",
        properties: ["votes"],
      };
      const report = await prove(
        { ...tendermint, properties: { ...tendermint.properties, ...properties } },
        options,
      );
      expect(report.properties[0]).toMatchObject({ status, sizes: [sized(3)] });
    },
  );

  it("meets a witness in random runs only if it can be met", async () => {
    const options = {
      scenario: "single-votes",
      parameters: { rounds: 1 },
      properties: ["all-decide", "impossible"],
    };
    const impossible = sometimes({ replica: () => true } as Any, () => false);
    const properties = { ...tendermint.properties, impossible };
    const family = new Family({ ...tendermint, properties }, options);
    const checker = new SizeChecker(family, options, new Deadline());
    expect(await checker.meetsAtRandom("all-decide", sized(4))).toBe(true);
    expect(await checker.meetsAtRandom("impossible", sized(3))).toBe(false);
  });

  it("has a bug beyond the extraction's limits refuted at its scenario's size, if that is assumed", async () => {
    const bug = "ignores-the-window";
    expect((await prove(pbft, { bug })).properties).toMatchObject([
      { status: "violated", sizes: [sized(4, 1)] },
    ]);
    await expect(prove(pbft, { bug, assume: "n > 4t" })).rejects.toThrow("more than 2000 values");
  });

  const bugs = runs({
    usual: [["hotstuff", "votes-without-lock", hotstuff] as const] as (readonly [
      string,
      string,
      Model,
    ])[],
    nightly: [tendermint, hotstuff, pbft].flatMap((model) =>
      forksOf(model).map((bug) => [model.name, bug, model] as const),
    ),
  });
  it.each(bugs)("is refuted by prove: %s, %s", async (_, bug, model) => {
    const { verdict, violation } = await prove(model, { bug });
    expect(verdict).toBe("violated");
    expect(replay(model, violation as Trace).outcome).toBe("violates");
  });
});
