/** An observation sees in `timely` whether the network has stabilised. */
import { describe, expect, it } from "vitest";
import { check, replay, simulate } from "../../checks/index.ts";
import { recordedOf } from "../../checks/semantics/traces/recorded.ts";
import {
  always,
  alwaysStep,
  atQuiescence,
  become,
  countdown,
  eventuallyAlways,
  int,
  leadsTo,
  type Model,
  type Property,
  Schema as S,
  type Scenario,
  sometimes,
  vocabulary,
} from "../../models/language/protocol.ts";
import { validateNodes } from "../validate/logs.ts";

const HOLDS = "holds-within-bounds";
const EVENTUAL = { delay: 1, timely: "eventually" } as const;

const { model, observe, to } = vocabulary({
  roles: {
    node: {
      state: S.Struct({ count: int(0, 1), left: countdown(4) }),
      timers: { Start: {} },
      receives: { Note: {} },
    },
  },
});
const seen = observe({ node: ({ count }, { timely }) => ({ count, timely }) });
const isTimely = ({ node }: { node: readonly { timely: boolean }[] }): boolean =>
  node.every(({ timely }) => timely);

/** Two nodes, each of which starts a countdown once, at any time, and tells the other. */
const starters = (claim: Property, scenario: Partial<Scenario>): Model => ({
  ...model({
    name: "starters",
    population: () => ({ node: 2 }),
    initial: { node: () => [become({ count: 0, left: 0 })] },
    rules: {
      node: {
        Start: ({ count }, _, { peers }) =>
          count === 0 ? become({ count: 1, left: 4 }, to(peers, "Note")) : null,
        Note: (node) => become(node),
      },
    },
    properties: { claim },
    scenarios: { only: {} },
  }),
  scenarios: { only: { parameters: {}, ...scenario } },
});
const statusOf = async (claim: Property, scenario: Partial<Scenario>) =>
  (await check(starters(claim, scenario))).properties[0]!.status;

describe("timely", () => {
  it.each([
    [EVENTUAL, ["violated", "violated", "holds"]],
    [{ ...EVENTUAL, symmetric: true }, ["violated", "violated", "holds"]],
    [{ delay: 1 }, ["holds", "violated", "holds"]],
    [{}, ["violated", "holds", "violated"]],
  ] as const)("under %j is always, never, and in the end true: %j", async (scenario, statuses) => {
    const claims = [
      always(seen, isTimely),
      always(seen, (state) => !isTimely(state)),
      eventuallyAlways(seen, isTimely),
    ];
    for (const [at, claim] of claims.entries())
      expect(await statusOf(claim, scenario)).toBe(statuses[at]);
  });

  it.each([{}, { symmetric: true }, { faults: { crash: 1 } }] as const)(
    "is the same at all nodes, and stays true: %j",
    async (more) => {
      const stays = alwaysStep(seen, (before, after) =>
        after.node.every(({ timely }) => timely === (isTimely(before) || isTimely(after))),
      );
      const report = await check(starters(stays, { ...EVENTUAL, ...more }));
      expect(report.verdict).toBe(HOLDS);

      const counts = observe({ node: ({ count }) => count });
      const blind = sometimes(counts, ({ node }) => node.includes(2));
      expect(report.states).toBe((await check(starters(blind, { ...EVENTUAL, ...more }))).states);
    },
  );

  it("shows an instant that time would otherwise jump over", async () => {
    const marks = observe({ node: ({ left }, { timely }) => (timely ? left : -1) });
    const passesHalfway = leadsTo(
      marks,
      ({ node }) => node[0] === 4,
      ({ node }) => node[0] === 2,
    );
    expect(await statusOf(passesHalfway, { ...EVENTUAL, discrete: true })).toBe("holds");
  });

  it("stays true in a state that symmetry has renamed", async () => {
    const symmetric = { ...EVENTUAL, discrete: true, symmetric: true } as const;
    const report = await check(starters(atQuiescence(seen, isTimely), symmetric));
    expect([report.verdict, report.fallbacks]).toEqual([HOLDS, undefined]);
  });

  const late = always(seen, ({ node }) => !node.some(({ count, timely }) => timely && count === 1));

  it("puts the step stabilise among the causes of a violation that reads it", async () => {
    const timed = starters(late, EVENTUAL);
    const report = await check(timed);
    const { steps, why } = report.counterexample!;
    expect(why!.past.map((step) => steps[step - 1]!.action).toSorted()).toEqual([
      "stabilise",
      "timer",
    ]);
    expect(replay(timed, recordedOf(report, ["claim"])!).outcome).toBe("violates");
  });

  it.each([true, false])("is seen by random runs, guided: %s", async (guided) => {
    const { counterexample } = await simulate(starters(late, EVENTUAL), { guided, runs: 20 });
    expect(counterexample?.steps.map(({ action }) => action)).toContain("stabilise");
  });

  it("is hidden from rules", async () => {
    const Start = (node: object, _: object, context: object) =>
      Reflect.get(context, "timely") === true ? become(node) : null;
    const rules = { node: { Start, Note: Start } };
    const { misread } = await check({ ...starters(late, EVENTUAL), rules });
    expect(misread?.join()).toContain("context has no timely; only observations of a node get it");
  });

  it.each([
    [EVENTUAL, { status: "not-judged", readsTimely: true }],
    [{ delay: 1 }, { status: "violated" }],
    [{}, { status: "holds" }],
  ] as const)("is checked on a log only if the scenario fixes it: %j", async (scenario, result) => {
    const alone = { ...starters(late, scenario), population: () => ({ node: 1 }) };
    const { properties } = await validateNodes(alone, { node: [{ on: "Start" }] });
    expect(properties).toMatchObject([result]);
  });
});
