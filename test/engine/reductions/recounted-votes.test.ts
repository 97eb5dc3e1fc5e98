/**
 * `countsVotes` leaves votes in flight, so a node can count the same quorum twice. What happens only
 * after that second count must not keep a check from being vacuous.
 */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import {
  add,
  atQuiescence,
  become,
  empty,
  int,
  leadsTo,
  NodeId,
  type Property,
  refines,
  Schema as S,
  vocabulary,
  always,
  sometimes,
} from "../../../models/language/protocol.ts";

const latch = vocabulary({
  parameters: S.Struct({}),
  roles: { latch: { state: S.Struct({ isSet: S.Boolean }), requests: { Set: {} } } },
}).model({
  name: "latch",
  source: "a test",
  population: () => ({ latch: 1 }),
  initial: { latch: () => [become({ isSet: false })] },
  rules: { latch: { Set: () => become({ isSet: true }) } },
  properties: {},
  scenarios: { one: { parameters: {} } },
});

const { model, observe, to } = vocabulary({
  parameters: S.Struct({}),
  history: S.Struct({ isOdd: S.Boolean }),
  roles: {
    voter: { state: S.Struct({}) },
    learner: {
      state: S.Struct({ left: int(0, 2), votes: S.ReadonlySet(NodeId), flag: S.Boolean }),
      timers: { Announce: {}, Poll: {} },
      receives: { Vote: {} },
    },
  },
});
const isDone = observe({ learner: ({ left }) => left === 0 });
const flag = observe({ learner: ({ left, flag }) => ({ isDone: left === 0, flag }) });

const REFINES = {
  property: refines(latch, isDone, ({ learner }) => ({ latch: [{ isSet: learner[0]! }] })),
};
const CASES = {
  "property only stutters: no step changes the state of latch": REFINES,
  "property is never checked: no reachable state is quiescent": {
    // Until the learner is done, each poll changes the history variable, and nothing else.
    property: atQuiescence(observe({ history: ({ isOdd }) => isOdd }), () => true),
    polls: true,
  },
  "property is never triggered": {
    property: leadsTo(
      flag,
      ({ learner }) => learner[0]!.isDone,
      ({ learner }) => learner[0]!.flag,
    ),
  },
};
type Case = { property: Property; polls?: boolean };

/** Each voter votes once. The learner is done after `needed` quorums of two votes. */
const modelOf = ({ property, polls = false }: Case, needed: number, voters = 2, scenario = {}) =>
  model({
    name: "recount",
    source: "a test",
    population: () => ({ voter: voters, learner: 1 }),
    votes: { learner: { Vote: "votes" } },
    initial: {
      voter: ({ nodes }) => [become({}, to(nodes.learner, "Vote"))],
      learner: () => [become({ left: needed, votes: empty, flag: false })],
    },
    rules: {
      voter: {},
      learner: {
        Vote: (node, { from }) => {
          if (node.left === 0) return null;
          const votes = add(node.votes, from);
          return become(
            votes.size < 2 ? { ...node, votes } : { ...node, votes: empty, left: node.left - 1 },
          );
        },
        Announce: (node) =>
          node.left === 0 && !node.flag ? become({ ...node, flag: true }) : null,
        Poll: (node) => (polls && node.left > 0 ? become(node) : null),
      },
    },
    history: {
      initial: { isOdd: false },
      record: { learner: { Poll: ({ isOdd }) => ({ isOdd: !isOdd }) } },
    },
    properties: { property },
    scenarios: { one: { parameters: {}, countsVotes: true, ...scenario } },
  });

const OPTIONS = [false, true].flatMap((reduce) =>
  ([false, "never"] as const).map((verifyReductions) => ({ reduce, verifyReductions })),
);

describe.each(OPTIONS)("with %o", (options) => {
  it.each(Object.entries(CASES))("a second count does not hide: %s", async (reason, spec) => {
    expect(await check(modelOf(spec, 2), options)).toMatchObject({
      verdict: "vacuous",
      vacuity: [reason],
      fallbacks: expect.arrayContaining([expect.objectContaining({ reduction: "countsVotes" })]),
    });
  });

  it.each(Object.values(CASES))("one count keeps the reductions: $property.kind", async (spec) => {
    const { verdict, fallbacks } = await check(modelOf(spec, 1, 2, { symmetric: true }), options);
    expect([verdict, fallbacks]).toEqual(["holds-within-bounds", undefined]);
  });
});

it("lemmas do not meet a witness by a second count", async () => {
  const property = sometimes(isDone, ({ learner }) => learner[0]!);
  const { properties } = await check(modelOf({ property }, 2), { method: "lemmas" });
  expect(properties).toMatchObject([{ status: "unknown" }]);
});

it("keeps the reduction if the first run counts twice, but another run does not", async () => {
  const { verdict, fallbacks } = await check(modelOf(REFINES, 2, 4));
  expect([verdict, fallbacks]).toEqual(["holds-within-bounds", undefined]);
});

it("names an assumption if a limit ends the search for a run with single votes", async () => {
  const subject = modelOf(REFINES, 2, 4);
  const { states } = await check(subject);
  const report = await check(subject, { maxStates: states + 1 });
  expect(report).toMatchObject({
    verdict: "holds-within-bounds",
    states,
    assumptions: [expect.stringMatching(/^a run with single votes exercises property \(partly/)],
  });
});

it("passes a refinement in outOfReach that only a second count would move", async () => {
  const { verdict } = await check(modelOf(REFINES, 2, 2, { outOfReach: ["property"] }));
  expect(verdict).toBe("holds-within-bounds");
});

describe.each([{}, { reduce: true }, { method: "lemmas" } as const])(
  "a limit, with %o",
  (options) => {
    const safe = { property: always(isDone, () => true) };
    const limits = { limits: { Announce: 1 } };

    it("does not count as used if only a second count uses it", async () => {
      const report = await check(modelOf(safe, 2, 2, limits), options);
      expect(report.verdict).toBe("method" in options ? "budget-exceeded" : "vacuous");
      expect(report.skipped ?? report.vacuity[0]).toContain("Announce");
    });

    it.each([
      [1, 2],
      [2, 4],
    ])("is used after %i quorums of %i voters", async (needed, voters) => {
      const { verdict, fallbacks, assumptions } = await check(
        modelOf(safe, needed, voters, limits),
        options,
      );
      expect([verdict, fallbacks, assumptions]).toEqual([
        "holds-within-bounds",
        undefined,
        undefined,
      ]);
    });
  },
);

it("does not count a rule as fired if only a second count enables it", async () => {
  const { rules } = await check(modelOf({ property: always(isDone, () => true) }, 2));
  expect(rules).toContainEqual(expect.objectContaining({ rule: "learner.Announce", fired: false }));
});

it("says that a missed witness is met if votes are counted again", async () => {
  const property = sometimes(isDone, ({ learner }) => learner[0]!);
  expect(await check(modelOf({ property }, 2))).toMatchObject({
    verdict: "vacuous",
    assumptions: ["votes arrive one by one (countsVotes meets property)"],
  });
});
