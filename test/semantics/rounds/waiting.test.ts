/** A run in rounds goes on after a quiet round if a rule can still fire, with every method. */
import { describe, expect, it } from "vitest";
import { Game } from "../../../checks/analyses/play/game.ts";
import { searchOutlook } from "../../../checks/analyses/play/outlook.ts";
import { check, conform, replay, simulate } from "../../../checks/index.ts";
import { scopeOf } from "../../../checks/reports/check/bounds-text.ts";
import { LAST_AWAITED_ROUND } from "../../../checks/results/constants.ts";
import type { Adapter } from "../../../impl/adapter.ts";
import {
  always,
  atQuiescence,
  become,
  int,
  type Model,
  Schema as S,
  signed,
  vocabulary,
} from "../../../models/language/protocol.ts";

const Pass = signed({});
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ traitors: int(0, 1) }),
  synchronous: true,
  roles: {
    spy: { state: S.Struct({}), receives: { Show: { pass: Pass } } },
    clerk: { state: S.Struct({}) },
    guard: { state: S.Struct({ isOpen: S.Boolean }), receives: { Show: { pass: Pass } } },
  },
});
const doors = observe({ guard: ({ isOpen }) => isOpen });
const PROPERTIES = {
  shut: always(doors, ({ guard }) => !guard.includes(true)),
  opens: atQuiescence(doors, ({ guard }) => guard.includes(true)),
};

interface Door {
  /** The round in which a clerk's pass opens the door. */
  readonly listensIn?: number;
  /** The round in which the guard opens the door unasked. */
  readonly opensIn?: number;
  readonly traitors?: number;
  readonly property?: keyof typeof PROPERTIES;
}

/** A clerk sends a spy a signed pass in round 0. No rule fires in round 1. */
const door = ({ listensIn, opensIn, traitors = 1, property = "shut" }: Door): Model =>
  model({
    name: "door",
    source: "a test",
    population: () => ({ spy: 1, clerk: 1, guard: 1 }),
    traitors: { spy: "traitors" },
    initial: {
      spy: () => [become({})],
      clerk: () => [become({})],
      guard: () => [become({ isOpen: false })],
    },
    rules: {
      spy: rules.spy({ Show: () => null, Round: () => null }),
      clerk: rules.clerk({
        Round: (clerk, { round }, { self, nodes }) =>
          round === 0 ? become(clerk, to(nodes.spy, "Show", { pass: { by: self } })) : null,
      }),
      guard: rules.guard({
        Show: (_, { round, pass }, { nodes }) =>
          round === listensIn && nodes.clerk.includes(pass.by) ? become({ isOpen: true }) : null,
        Round: (_, { round }) => (round === opensIn ? become({ isOpen: true }) : null),
      }),
    },
    properties: { [property]: PROPERTIES[property] },
    scenarios: { one: { parameters: { traitors } } },
  });

const lastRoundOf = ({ counterexample }: Awaited<ReturnType<typeof check>>) =>
  counterexample?.steps.at(-1)?.round;

describe.each(["search", "abstraction"] as const)("with the method %s", (method) => {
  it.each([2, 5, LAST_AWAITED_ROUND])(
    "a traitor waits for round %i, with a signature that it could not yet use in the quiet round",
    async (listensIn) => {
      const late = door({ listensIn });
      const report = await check(late, { method });

      expect([report.verdict, lastRoundOf(report)]).toEqual(["violated", listensIn]);
      expect(replay(late, JSON.parse(JSON.stringify(report))).outcome).toBe("violates");
    },
  );

  it.each([0, 1])("a node acts after a pause, with %i traitors", async (traitors) => {
    const shut = await check(door({ opensIn: 5, traitors }), { method });
    const opens = await check(door({ opensIn: 5, traitors, property: "opens" }), { method });

    expect([shut.verdict, lastRoundOf(shut)]).toEqual(["violated", 5]);
    expect(opens.verdict).toBe("holds-within-bounds");
  });

  it("a run still ends after the quiet round if the traitor does not wait", async () => {
    const report = await check(door({ listensIn: 5, property: "opens" }), { method });
    expect([report.verdict, lastRoundOf(report)]).toEqual(["violated", 1]);
  });
});

it("a search has no state after the quiet round unless a rule listens by the last awaited round", async () => {
  const report = await check(door({ listensIn: LAST_AWAITED_ROUND + 1 }));
  expect([report.verdict, report.states]).toEqual(["holds-within-bounds", 5]);
});

it("a pass names the last awaited round among its bounds", () => {
  const { boundsOfPass } = scopeOf(door({}), { scenario: "one" });
  expect(boundsOfPass).toContain("no waiting beyond round 60");
});

it("a simulated traitor waits", async () => {
  const report = await simulate(door({ listensIn: 4 }), { guided: false, seed: 1, runs: 500 });
  expect(report.verdict).toBe("violated");
});

it("the playground offers the turn for which a traitor can wait, and its hint leads there", async () => {
  const game = new Game(door({ listensIn: 5 }), {});
  const outlook = await searchOutlook(game, game.play([]), { maxStates: 1_000 });
  if (outlook.verdict !== "reachable") throw new Error(`the outlook is ${outlook.verdict}`);

  const before = game.play(outlook.moves!.slice(0, -1));
  expect(await searchOutlook(game, before, { maxStates: 1_000 })).toMatchObject({
    moves: outlook.moves!.slice(-1),
  });
  expect(game.play(outlook.moves!).end?.property.name).toBe("shut");
});

it("a traitor waits in random tests of conformance too", async () => {
  const guardListeningIn = (listensIn: number): Adapter => ({
    roles: {
      spy: "model",
      clerk: "model",
      guard: ({ nodes }) => {
        let isOpen = false;
        return {
          take: ({ kind, round, fields }) => {
            const { by } = (fields["pass"] ?? {}) as { by?: string };
            isOpen ||= kind === "message" && round === listensIn && by === nodes["clerk"]![0];
            return [];
          },
          state: () => ({ isOpen }),
        };
      },
    },
  });
  const resultOf = (listensIn: number) =>
    conform(door({ listensIn: 5 }), guardListeningIn(listensIn), {
      random: { runs: 30, seed: 1 },
    });

  expect((await resultOf(5)).verdict).toBe("no-difference-found");
  expect(await resultOf(Infinity)).toMatchObject({
    verdict: "differs",
    difference: { event: { tag: "Show", round: 5 } },
  });
});
