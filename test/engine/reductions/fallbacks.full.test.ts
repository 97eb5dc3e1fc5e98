/** Abandoning a reduction never turns a violation into a pass without an assumption. */
import { describe, expect, it } from "vitest";
import {
  add,
  always,
  alwaysPossible,
  atQuiescence,
  become,
  empty,
  eventually,
  int,
  type Model,
  NodeId,
  type Property,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { checked, varied } from "../../laws/outcome.ts";

const VOTES_AS_GUARDS = "nodes only count votes, and count those in flight";

const Value = S.Literal("a", "b");
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ quorum: int(2, 4), traitors: int(0, 1) }),
  roles: {
    voter: { state: S.Struct({}) },
    learner: {
      state: S.Struct({
        decided: S.NullOr(Value),
        votes: S.ReadonlySet(S.Struct({ by: NodeId, value: Value })),
      }),
      receives: { Vote: { value: Value } },
    },
  },
});
const decided = observe({ learner: ({ decided }) => decided });
const agreed = always(decided, ({ learner }) => !(learner.includes("a") && learner.includes("b")));
const allDecide = ({ learner }: { readonly learner: readonly unknown[] }) =>
  !learner.includes(null);

/** Two learners count three voters; `below` is what they do with a vote below the quorum. */
const counting = (
  below: "declines" | "discards" | "stores",
  properties: Record<string, Property> = { agreed },
): Model =>
  model({
    name: "counting",
    source: "a toy",
    population: () => ({ voter: 3, learner: 2 }),
    traitors: { voter: "traitors" },
    votes: { learner: { Vote: "votes" } },
    initial: {
      voter: ({ nodes }) =>
        Value.literals.map((value) => become({}, to(nodes.learner, "Vote", { value }))),
      learner: () => [become({ decided: null, votes: empty })],
    },
    rules: {
      voter: {},
      learner: rules.learner({
        Vote: (node, { from, value }, { parameters }) => {
          if (node.decided !== null) return null;
          const votes = add(node.votes, { by: from, value });
          if ([...votes].filter((vote) => vote.value === value).length >= parameters.quorum)
            return become({ decided: value, votes: empty });
          return below === "declines"
            ? null
            : become(below === "stores" ? { ...node, votes } : node);
        },
      }),
    },
    properties,
    scenarios: { one: { parameters: { quorum: 2, traitors: 1 }, countsVotes: true } },
    bugs: {},
  });

describe.each(["declines", "discards"] as const)(
  "a rule that %s votes below its quorum",
  (below) => {
    it("keeps its violation, with an assumption and a warning", async () => {
      const report = await checked(counting(below));
      expect(report).toMatchObject({
        verdict: "violated",
        counterexample: { length: 2 },
        assumptions: [VOTES_AS_GUARDS],
        warnings: [expect.stringContaining("learner.Vote stores no vote below its quorum")],
      });
      expect(report.fallbacks).toBeUndefined();
    });

    it("passes under the assumption, with the statuses of a rule that stores them", async () => {
      const properties = {
        agreed,
        decides: sometimes(decided, allDecide),
        ends: atQuiescence(decided, allDecide),
        progress: eventually(decided, allDecide),
      };
      const options = { parameters: { traitors: 0 } };
      const guarded = await checked(counting(below, properties), options);
      const storing = await checked(counting("stores", properties), options);
      expect(guarded.properties).toEqual(storing.properties);
      expect([guarded.verdict, guarded.assumptions]).toEqual([
        "holds-within-bounds",
        [VOTES_AS_GUARDS],
      ]);
      expect([storing.assumptions, storing.warnings]).toEqual([undefined, []]);
    });

    it("names the assumption for a witness of an unfinished search", async () => {
      const decides = sometimes(decided, ({ learner }) => learner.some((value) => value !== null));
      const options = { parameters: { traitors: 0 }, maxStates: 12 };
      expect(await checked(counting(below, { agreed, decides }), options)).toMatchObject({
        verdict: "budget-exceeded",
        properties: [{ status: "unknown" }, { status: "met" }],
        holdingAssumptions: [VOTES_AS_GUARDS],
      });
    });

    const inbox = observe({ learner: (_, { inboxEmpty }) => inboxEmpty });
    it.each([
      [
        "a property reads the inbox",
        { agreed, idle: sometimes(inbox, ({ learner }) => learner[0]!) },
        {},
      ],
      ["a property needs single votes", { can: alwaysPossible(decided, allDecide) }, {}],
      ["a node may crash at any vote", { agreed }, { faults: { crashMidStep: { learner: 1 } } }],
    ])("is invalid if %s", async (_, properties, scenario) => {
      const options = { parameters: { traitors: 0 } };
      const { problem } = await checked(varied(counting(below, properties), scenario), options);
      expect(problem).toMatchObject({
        rule: "learner.Vote",
        message: expect.stringContaining("write become({ ...node, votes: add(node.votes, vote) })"),
      });
    });
  },
);

it("says that a missed witness assumes single votes if a rule accepts none", async () => {
  // Reading `inboxEmpty` switches `countsVotes` off.
  const inbox = observe({ learner: (_, { inboxEmpty }) => inboxEmpty });
  const stores = counting("stores", {
    busy: sometimes(inbox, ({ learner }) => !learner[0]),
    decides: sometimes(decided, allDecide),
  });
  const deaf = { ...stores, rules: { ...stores.rules, learner: { Vote: () => null } } };
  expect(await checked(deaf, { parameters: { traitors: 0 } })).toMatchObject({
    verdict: "vacuous",
    assumptions: ["votes arrive one by one (none is accepted by learner.Vote)"],
  });
});

describe("a fallback that clears a violation names it", () => {
  it("for counted votes", async () => {
    // Declining the first voter makes a quorum of three impossible, but counting skips that guard.
    const stores = counting("stores", { undecided: always(decided, (seen) => !allDecide(seen)) });
    const { Vote } = stores.rules["learner"]!;
    const picky: typeof Vote = (node, event, context) =>
      (event as { readonly from: string }).from === "voter1" ? null : Vote!(node, event, context);
    const report = await checked(
      { ...stores, rules: { ...stores.rules, learner: { Vote: picky } } },
      { parameters: { quorum: 3, traitors: 0 } },
    );
    expect(report).toMatchObject({
      verdict: "holds-within-bounds",
      fallbacks: [{ reduction: "countsVotes" }],
      assumptions: ["votes arrive one by one (countsVotes violates undecided)"],
    });
  });

  it("for loss", async () => {
    const toy = vocabulary({
      parameters: S.Struct({}),
      roles: {
        node: {
          state: S.Struct({ heard: S.Boolean }),
          receives: { Ping: {} },
          timers: { Resend: {} },
        },
      },
    });
    const heard = toy.observe({ node: ({ heard }) => heard });
    const resending = toy.model({
      name: "resending",
      source: "a toy",
      population: () => ({ node: 2 }),
      initial: { node: () => [become({ heard: false })] },
      rules: {
        node: toy.rules.node({
          Resend: (node, _, { peers }) => (node.heard ? null : become(node, toy.to(peers, "Ping"))),
          Ping: (_, { from }) => become({ heard: true }, toy.to(from, "Ping")),
        }),
      },
      properties: { hears: atQuiescence(heard, ({ node }) => !node.includes(false)) },
      scenarios: { one: { parameters: {}, network: "set", lossy: true } },
    });
    expect(await checked(resending)).toMatchObject({
      verdict: "holds-within-bounds",
      assumptions: ["a lost message is no longer in flight (lossy violates hears)"],
    });
  });

  it("but a violation that single deliveries confirm has no assumption", async () => {
    const { verdict, assumptions } = await checked(counting("stores"));
    expect([verdict, assumptions]).toEqual(["violated", undefined]);
  });
});
