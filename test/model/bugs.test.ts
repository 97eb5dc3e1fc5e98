/** Tests injected bugs: the model parts they replace, and which property decides the verdict. */
import { describe, expect, it } from "vitest";
import {
  add,
  always,
  become,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../models/language/protocol.ts";
import { check, UsageError } from "../../checks/index.ts";
import { expectationOf, unmetExpectations } from "../../checks/analyses/suite/expectation.ts";
import { entryOf } from "../../checks/io/loaders/model-entry.ts";
import { modelText } from "../../checks/reports/catalogue/list-text.ts";
import { statusOf, stepsOf } from "../support/toys.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ voters: int(1, 5), most: int(0, 9) }),
  roles: {
    teller: {
      state: S.Struct({ votes: S.ReadonlySet(NodeId), passed: S.Boolean }),
      durable: ["votes"],
      receives: { Aye: {} },
    },
    voter: { state: S.Struct({ count: int(0, 9) }), requests: { Add: {} } },
  },
});

const counts = observe({ voter: ({ count }) => count });
const passing = observe({ teller: ({ votes, passed }) => ({ votes: votes.size, passed }) });

/** A toy model: voters vote aye at startup, then count up to the parameter `most`. */
const vote = model({
  name: "vote",
  source: "a show of hands",
  defaults: { most: ({ voters }) => voters - 1 },
  population: ({ voters }) => ({ teller: 1, voter: voters }),
  initial: {
    teller: () => [become({ votes: empty, passed: false })],
    voter: ({ nodes }) => [become({ count: 0 }, to(nodes.teller, "Aye"))],
  },
  rules: {
    teller: rules.teller({
      Aye: ({ votes, passed }, { from }, { nodes, quorum }) => {
        const all = add(votes, from);
        return become({ votes: all, passed: passed || quorum(all, nodes.voter) });
      },
    }),
    voter: rules.voter({
      Add: ({ count }, _, { parameters }) =>
        count < parameters.most ? become({ count: count + 1 }) : null,
    }),
  },
  properties: {
    "below-two": always(counts, ({ voter }) => voter.every((count) => count < 2)),
    "by-majority": always(passing, ({ teller }) =>
      teller.every(({ votes, passed }) => !passed || votes > 1),
    ),
    "below-four": always(counts, ({ voter }) => voter.every((count) => count < 4)),
    passes: sometimes(passing, ({ teller }) => teller.every(({ passed }) => passed)),
    "two-are-counted": sometimes(counts, ({ voter }) => voter.includes(2)),
  },
  scenarios: {
    two: { parameters: { voters: 2 }, outOfReach: ["two-are-counted"] },
    three: { parameters: { voters: 3, most: 1 }, outOfReach: ["two-are-counted"] },
  },
  bugs: {
    "counts-too-far": {
      breaks: "below-four",
      in: "two",
      length: 4,
      rules: {
        voter: { Add: ({ count }) => (count < 5 ? become({ count: count + 1 }) : null) },
      },
    },
    "one-is-enough": {
      breaks: "by-majority",
      in: "three",
      length: 1,
      quorum: (some) => some.size > 0,
    },
    forgetful: { breaks: "by-majority", in: "two", length: 1, durable: { teller: [] } },
  },
});

describe("an injected bug", () => {
  it("runs in the scenario that it names, unless another is chosen", async () => {
    expect(await check(vote, { bug: "one-is-enough" })).toMatchObject({
      scenario: "three",
      parameters: { voters: 3, most: 1 },
    });
    expect((await check(vote, { bug: "one-is-enough", scenario: "two" })).scenario).toBe("two");
  });

  it("is checked against its own property; earlier violations of others are reported", async () => {
    const report = await check(vote, { bug: "counts-too-far" });
    expect(report).toMatchObject({ verdict: "violated", property: "below-four" });
    expect(report.counterexample?.length).toBe(4);
    expect(statusOf(report)).toMatchObject({
      "below-two": "violated at 3",
      "below-four": "violated at 5",
    });
  });

  it("is as expected with any length, unless it pins one", async () => {
    const { length: _, ...unpinned } = vote.bugs["one-is-enough"]!;
    const varied = { ...vote, bugs: { unpinned, wrong: { ...unpinned, length: 2 } } };
    const unmetBy = async (bug: string) =>
      unmetExpectations(expectationOf(varied, { bug }, "three"), await check(varied, { bug }));

    expect(await unmetBy("unpinned")).toEqual([]);
    expect(await unmetBy("wrong")).toEqual(["length: expected 2, actual 1"]);
    expect(modelText(entryOf(varied, ""))).toMatch(/unpinned +violates by-majority of three$/m);
  });

  it("is checked against the selected properties, if any", async () => {
    const report = await check(vote, { bug: "counts-too-far", properties: ["below-two"] });
    expect(report).toMatchObject({ verdict: "violated", property: "below-two" });
    expect(stepsOf(report)).toEqual(["voter1 request Add", "voter1 request Add"]);
  });

  it("may replace the quorum predicate", async () => {
    const report = await check(vote, { bug: "one-is-enough" });
    expect(report).toMatchObject({ verdict: "violated", property: "by-majority" });
    expect(stepsOf(report)).toEqual(["teller deliver Aye from voter1"]);
  });

  it("in durable state stays hidden in scenarios without restarts", async () => {
    const [forgetful, sound] = [await check(vote, { bug: "forgetful" }), await check(vote)];
    const { states, generated, depth } = sound;
    expect(sound.verdict).toBe("holds-within-bounds");
    expect(forgetful).toMatchObject({ verdict: "holds-within-bounds", states, generated, depth });
  });

  it("without a violation is not reported as vacuous for unreached goals", async () => {
    const report = await check(vote, { bug: "forgetful", scenario: "three" });
    expect(report).toMatchObject({ verdict: "holds-within-bounds" });
  });
});

describe("the choice of a scenario", () => {
  it("defaults to the first of the model", async () => {
    expect(await check(vote)).toMatchObject({
      scenario: "two",
      parameters: { voters: 2, most: 1 },
    });
  });

  it("allows overriding parameters, which disables outOfReach", async () => {
    const met = await check(vote, { parameters: { most: 2 }, properties: ["two-are-counted"] });
    expect(statusOf(met)).toEqual({ "two-are-counted": "met at 3" });
    const missed = await check(vote, { parameters: { voters: 2 } });
    expect(missed.verdict).toBe("vacuous");
  });

  it.each([
    [{ scenario: "tow" }, 'unknown scenario "tow" of vote; did you mean "two"?'],
    [{ bug: "forgetfull" }, 'unknown bug "forgetfull" of vote; did you mean "forgetful"?'],
    [{ properties: ["pases"] }, 'unknown property "pases" of vote; did you mean "passes"?'],
    [{ parameters: { voter: 2 } }, 'unknown parameter "voter" of vote; did you mean "voters"?'],
  ])("rejects an unknown name: %o", async (options, message) => {
    const result = check(vote, options);
    await expect(result).rejects.toThrow(UsageError);
    await expect(check(vote, options)).rejects.toThrow(message);
  });
});

describe("the rules of a report", () => {
  it("list all rules of the model, and whether each has fired", async () => {
    const { rules: used } = await check(vote, { parameters: { voters: 1 } });
    expect(used).toEqual([
      { rule: "teller.Aye", fired: true, times: 1, depth: 1, declined: 0 },
      { rule: "voter.Add", fired: false, times: 0, depth: null, declined: 1 },
    ]);
  });
});
