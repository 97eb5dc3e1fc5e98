/** Simulation of a Byzantine model whose forgeries are too many to list, so that it has only bulk runs. */
import { describe, expect, it } from "vitest";
import type { InternalCheckOptions } from "../../../checks/analyses/check/options.ts";
import { GuidedSearcher } from "../../../checks/analyses/simulate/guided/searcher.ts";
import { check, follow, replay, simulate, type SimulateOptions } from "../../../checks/index.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import {
  add,
  always,
  atLeast,
  atQuiescence,
  become,
  certificate,
  empty,
  eventually,
  hasVoted,
  int,
  type Model,
  NodeId,
  Schema as S,
  signed,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { chonky } from "../../../tools/bench/chonky.ts";

const Value = S.Literal("a", "b");
const Vote = signed({ value: Value });
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ traitors: int(0, 1), quorum: int(1, 4) }),
  roles: {
    replica: {
      ordered: "the first replica leads",
      state: S.Struct({
        hasProposed: S.Boolean,
        hasVoted: S.Boolean,
        votes: S.ReadonlySet(Vote),
        decided: S.NullOr(Value),
      }),
      durable: ["hasProposed", "hasVoted", "decided"],
      requests: { Begin: { value: Value } },
      receives: {
        Propose: { value: Value, nonce: int(0, 1e9) },
        Vote: { vote: Vote },
        Decide: { value: Value, proof: certificate(Vote, "quorum") },
      },
    },
  },
});

const replica = rules.replica({
  Begin: (node, { value }, { self, nodes }) =>
    node.hasProposed || self !== nodes.replica[0]
      ? null
      : become({ ...node, hasProposed: true }, to(nodes.replica, "Propose", { value, nonce: 0 })),
  Propose: (node, { from, value }, { self, nodes }) =>
    node.hasVoted || from !== nodes.replica[0]
      ? null
      : become(
          { ...node, hasVoted: true },
          to(nodes.replica, "Vote", { vote: { value, by: self } }),
        ),
  Vote: (node, { vote }, { peers, parameters }) => {
    if (node.decided !== null || hasVoted(node.votes, vote.by)) return null;
    const { value } = vote;
    const votes = add(node.votes, vote);
    return atLeast(parameters.quorum, votes, { value })
      ? become(
          { ...node, votes: empty, decided: value },
          to(peers, "Decide", { value, proof: { value } }),
        )
      : become({ ...node, votes });
  },
  Decide: (node, { value, proof }) =>
    node.decided === null && proof.value === value ? become({ ...node, decided: value }) : null,
});

const decided = observe({ replica: (node) => node.decided });
const allDecide = (seen: { readonly replica: readonly (string | null)[] }) =>
  !seen.replica.includes(null);
const parameters = { traitors: 1, quorum: 3 };
const disagreeing = { breaks: "agreement", in: "four" } as const;

/** One round of consistent broadcast. Its nonce allows a billion proposals. */
const broadcast = model({
  name: "broadcast",
  source: "none",
  population: () => ({ replica: 4 }),
  traitors: "traitors",
  initial: {
    replica: () => [become({ hasProposed: false, hasVoted: false, votes: empty, decided: null })],
  },
  rules: { replica },
  properties: {
    agreement: always(
      decided,
      (seen) => !(seen.replica.includes("a") && seen.replica.includes("b")),
    ),
    "all-decide": sometimes(decided, allDecide),
  },
  scenarios: {
    four: { parameters },
    restarts: { parameters, faults: { crash: 1, restart: 1 } },
    losses: { parameters, faults: { drop: 1_000, duplicate: Infinity } },
    timed: { parameters, delay: 2 },
  },
  bugs: {
    "quorum-too-small": { ...disagreeing, parameters: { quorum: 2 } },
    "quorum-too-small-in-time": { ...disagreeing, in: "timed", parameters: { quorum: 2 } },
    "believes-any-proof": {
      ...disagreeing,
      rules: {
        replica: {
          Decide: (node, { value }) =>
            node.decided === null ? become({ ...node, decided: value }) : null,
        },
      },
    },
    "forgets-its-vote": {
      ...disagreeing,
      in: "restarts",
      durable: { replica: ["hasProposed", "decided"] },
    },
  },
});

const greeters = vocabulary({
  parameters: S.Struct({ traitors: int(1, 1) }),
  roles: {
    node: {
      state: S.Struct({ heard: S.ReadonlySet(NodeId) }),
      receives: { Hello: { password: int(0, 1e9) } },
    },
  },
});
const PASSWORD = 123_456_789;

/** Three nodes greet each other with a password that only a twin knows, and no lie guesses. */
const greeting = greeters.model({
  name: "greeting",
  source: "none",
  population: () => ({ node: 3 }),
  traitors: "traitors",
  initial: {
    node: ({ peers }) => [
      become({ heard: empty }, greeters.to(peers, "Hello", { password: PASSWORD })),
    ],
  },
  rules: {
    node: greeters.rules.node({
      Hello: ({ heard }, { from, password }) =>
        password === PASSWORD ? become({ heard: add(heard, from) }) : null,
    }),
  },
  properties: {
    "hears-the-traitor": sometimes(
      greeters.observe({ node: ({ heard }) => heard.size }),
      ({ node }) => node.includes(2),
    ),
  },
  scenarios: { three: { parameters: { traitors: 1 } } },
});

/** Simulates a model, and asserts that both `replay` and `follow` reproduce its counterexample. */
const violationIn = async (simulated: Model, options: SimulateOptions) => {
  const report = await simulate(simulated, { runs: 3_000, ...options });
  expect(report).toMatchObject({ verdict: "violated", problem: null });
  const { property } = report;
  const counterexample = report.counterexample!;
  expect(replay(simulated, { ...report, counterexample }).outcome).toBe("violates");
  expect(follow(simulated, counterexample.path!, options)).toMatchObject({
    outcome: "violates",
    property,
  });
  return { property, ...counterexample };
};

const withRules = (changed: object): Model => ({
  ...broadcast,
  rules: { replica: { ...broadcast.rules["replica"], ...changed } },
});

describe("bulk runs", () => {
  it.each(Object.keys(broadcast.bugs))(
    "find the bug %s, with a short trace that replays",
    async (bug) => {
      const { property, length } = await violationIn(broadcast, { bug });
      expect(property).toBe("agreement");
      expect(length).toBeLessThanOrEqual(14);
    },
  );

  it.each([
    ["at quiescence", atQuiescence(decided, allDecide)],
    ["eventually", eventually(decided, allDecide)],
  ])("find that a faulty leader keeps the nodes from deciding %s", async (_, progress) => {
    const { property } = await violationIn({ ...broadcast, properties: { progress } }, {});
    expect(property).toBe("progress");
  });

  it.each(Object.keys(broadcast.scenarios))(
    "raise no alarm in the correct scenario %s",
    async (scenario) => {
      const { coverage, ...report } = await simulate(broadcast, { scenario, runs: 100 });
      expect(report).toMatchObject({ verdict: "nothing-found", random: { done: 100 } });
      expect(coverage.witnesses[0]!.runs).toBeGreaterThan(10);
      expect(coverage.ended).toBeGreaterThan(0);
      expect(coverage.rules.filter(({ times }) => times === 0)).toEqual([]);
      expect(report.unspent?.map(({ budget }) => budget)).toEqual(
        scenario === "losses" ? [1_000] : undefined,
      );
    },
  );

  it("do not count as a lie what a twin has sent", async () => {
    const { coverage } = await simulate(greeting, { runs: 20 });
    expect(coverage.witnesses[0]!.runs).toBeGreaterThan(0);
    expect(coverage.wrongs).toBe(0);
  });

  it.each<readonly [string, typeof replica.Propose, RegExp]>([
    [
      "throws on a lie",
      (node, event, context) => {
        if (event.nonce > 0) throw new Error("no such nonce");
        return replica.Propose(node, event, context);
      },
      /it throws: no such nonce/,
    ],
    [
      "leaves its schema",
      (node, { value, nonce }, { peers }) =>
        become(node, to(peers, "Propose", { value, nonce: -1 - nonce })),
      /outside its schema/,
    ],
    [
      "forges a signature",
      (node, { value }, { peers }) =>
        become(node, to(peers, "Decide", { value, proof: { value } })),
      /forges a signature/,
    ],
  ])("report a rule that %s, with the run to it", async (_, Propose, message) => {
    const { verdict, problem } = await simulate(withRules({ Propose }), { runs: 500 });
    expect(verdict).toBe("invalid-model");
    expect(problem).toMatchObject({
      rule: "replica.Propose",
      message: expect.stringMatching(message),
    });
    expect(problem).toHaveProperty("trace");
  });

  it("refute a property as a method of check", async () => {
    const request = { method: "simulation", maxWork: 100 } as const;
    const options: InternalCheckOptions = { bug: "quorum-too-small", request };
    expect(await check(broadcast, options)).toMatchObject({
      verdict: "violated",
      property: "agreement",
      method: "simulation",
    });
  });

  it("have a smaller default budget, and stop at a timeout", async () => {
    expect(await simulate(broadcast, { timeout: 0.05 })).toMatchObject({
      verdict: "budget-exceeded",
      stopped: "time",
      random: { runs: 10_000 },
    });
  });

  it("do not depend on what the memos hold", async () => {
    const instance = instanceOf(broadcast, { scenario: "restarts" });
    const limits = { timeout: Infinity, maxMemory: Infinity };
    const [cold, warm] = [1, 2].map(
      () => new GuidedSearcher(instance, { seed: 1, runs: 540, steps: 8 }),
    );
    await warm!.search(0, limits);
    expect(await warm!.search(1, limits)).toEqual(await cold!.search(1, limits));
  });

  it("mostly finalise a block of ChonkyBFT in spite of a traitor", async () => {
    const instance = instanceOf(chonky, { scenario: "traitor" });
    const searcher = new GuidedSearcher(instance, { seed: 1, runs: 30, steps: 1_000 });
    const { found, counts } = await searcher.search(0, { timeout: Infinity, maxMemory: Infinity });
    expect(found).toBeNull();
    expect(counts.witnesses.get("finalises")).toBeGreaterThan(15);
  });
});
