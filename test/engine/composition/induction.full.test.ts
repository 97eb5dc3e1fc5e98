import { describe, expect, it } from "vitest";
import { range } from "../../../checks/base/collections.ts";
import { Induction } from "../../../checks/engine/composition/induction.ts";
import { Outcomes, type RecursiveCall } from "../../../checks/engine/composition/outcomes.ts";
import { bounds, check } from "../../../checks/index.ts";
import model from "../../../models/traitors/oral-messages.ts";
import { always, become, type Model } from "../../../models/language/protocol.ts";
import { runs } from "../../support/tiers.ts";
import {
  finished,
  majority,
  ownOnTie,
  partOf,
  plurality,
  stubborn,
  treesOf,
  type Vote,
  votingOf,
} from "./votes.ts";

const isProved = (vote: Vote, call: RecursiveCall): boolean => {
  for (const premise of new Induction(votingOf(vote)).unanimityPremises(call))
    if (!premise) return false;
  return true;
};

/** A majority, except for one tally of one voter, where the other order wins. */
const flawed = (own: number, attacks: number, others: number): Vote => ({
  orders: 2,
  vote: (mine, said) => {
    const isFlaw =
      mine === own &&
      said.length === others &&
      said.filter((value) => value === 0).length === attacks;
    return Math.abs(majority.vote(mine, said) - Number(isFlaw));
  },
});

const FLAWS = range(6).flatMap((less) =>
  range(less + 2).flatMap((attacks) => [0, 1].map((own) => flawed(own, attacks, less + 1))),
);

/** The calls that induction proves, although composition finds other decisions than it claims. */
const refuted = (vote: Vote, nodes: number): readonly RecursiveCall[] => {
  const outcomes = new Outcomes(votingOf(vote));
  const calls = treesOf(vote, { nodes, traitors: 2, relays: 3 }).map(partOf);
  const proved = calls.filter((call) => isProved(vote, call));
  expect(proved.length).toBeGreaterThan(0);
  return proved.filter((call) => {
    const reached = [...finished(outcomes, call).values()];
    const isAllowed = (outcome: readonly number[]): boolean =>
      outcome.every((value) => value === (call.commander === "loyal" ? call.order : outcome[0]));
    const isFree = reached.some(
      ({ outcome, lies }) => lies === 0 && outcome.every((value) => value === call.order),
    );
    return !isFree || !reached.every(({ outcome }) => isAllowed(outcome));
  });
};

describe("induction over the recursion of OM(m)", () => {
  it.each(Object.entries({ majority, ownOnTie, plurality, stubborn }))(
    "claims only the decisions that composition finds, with the vote %s",
    (_, vote) => {
      expect(
        refuted(
          vote,
          vote.orders > 2 ? runs({ usual: 6, nightly: 7 }) : runs({ usual: 8, nightly: 9 }),
        ),
      ).toEqual([]);
    },
  );

  it("does so with a majority that is wrong for a single tally", () => {
    for (const vote of FLAWS) expect(refuted(vote, 8)).toEqual([]);
  });

  it("proves a majority exactly where n > 3m", () => {
    for (const traitors of range(runs({ usual: 8, nightly: 20 })).slice(1))
      for (const nodes of [3 * traitors, 3 * traitors + 1]) {
        const tree = { ...majority, nodes, traitors, relays: traitors };
        const calls = [0, 1].flatMap((order) =>
          [false, true].map((commanderLies) => partOf({ ...tree, order, commanderLies })),
        );
        expect(calls.every((call) => isProved(majority, call))).toBe(nodes > 3 * traitors);
      }
  });
});

describe("a check of more than ten generals", () => {
  const among = (nodes: number, traitors: number, bug?: string, of: Model = model) =>
    check(of, { parameters: { nodes, traitors }, ...(bug !== undefined && { bug }) });

  it.each([[13, 4] as const, [100, 33] as const])(
    "holds for %i with %i traitors, and names its assumption",
    async (nodes, traitors) => {
      const { verdict, assumptions, properties } = await among(nodes, traitors);
      expect([verdict, ...properties.map(({ status }) => status)]).toEqual([
        "holds-within-bounds",
        "holds",
        "holds",
        "met",
        "met",
      ]);
      expect(assumptions).toBeUndefined();
    },
  );

  it.each([
    [12, 4, undefined],
    [99, 33, undefined],
    [13, 4, "keeps-own-order-on-a-tie"],
    [16, 5, "one-round-too-few"],
  ])("is unknown for %i with %i traitors and the bug %s", async (nodes, traitors, bug) => {
    expect(await among(nodes, traitors, bug)).toMatchObject({
      verdict: "budget-exceeded",
      skipped: expect.stringContaining("too long to replay"),
    });
  });

  it.each(["keeps-own-order-on-a-tie", "one-round-too-few"])(
    "has a replayed counterexample for %s, where that is short",
    async (bug) => {
      expect(await among(11, 1, bug)).toMatchObject({
        verdict: "violated",
        method: "composition",
        counterexample: { minimal: true },
      });
    },
  );

  it("finds a property that unanimous decisions violate", async () => {
    const looks = { lieutenant: ({ decision }: { decision: string | null }) => decision };
    const brave = always(looks as never, (seen) => /null|attack/.test(JSON.stringify(seen)));
    const report = await among(11, 1, undefined, {
      ...model,
      properties: { ...model.properties, brave },
    });
    expect([report.verdict, report.counterexample?.lies]).toEqual(["violated", 0]);
  });

  it("counts an order that only a traitor gives", async () => {
    const initial = { ...model.initial, commander: () => [become({ order: "attack" })] };
    const { properties } = await among(11, 1, undefined, { ...model, initial });
    expect(properties.at(-1)).toMatchObject({ name: "all-retreat", status: "met" });
  });
});

describe("a cell of a grid", () => {
  it.each([
    [31, "composition"],
    [32, "search"],
    [undefined, "search"],
  ])("with 32 strategies and composedAbove: %s is answered by %s", async (limit, method) => {
    const { composedAbove: _, ...rest } = model.recursion!;
    const recursion = limit === undefined ? rest : { ...rest, composedAbove: limit };
    const { cells } = await bounds({ ...model, recursion }, { nodes: 4, traitors: 1 });
    expect(cells).toMatchObject([{ verdict: "holds-within-bounds", strategies: 32, method }]);
  });
});
