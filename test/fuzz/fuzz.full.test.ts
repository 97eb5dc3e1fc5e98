/** Tests the engine against the reference explorer, on a few random models of `npm run fuzz`. */
import { describe, expect, it } from "vitest";
import { check } from "../../checks/analyses/check/check.ts";
import { compare, type InjectedBug } from "./compare.ts";
import { runAll } from "./runs.ts";
import { FEATURES } from "./features.ts";
import { randomByzantineRecipe } from "./models.ts";
import { prngOf } from "./prng.ts";
import { cellOf } from "./semantics/arena.ts";
import type { Action, World } from "./semantics.ts";
import { runs } from "../support/tiers.ts";
import { textOf } from "./text.ts";

const RUNS = { seed: 1, from: 1, compared: runs({ usual: 90, nightly: 2_000 }), engine: check };

/** Injects a bug into the successor state of every action. */
const leadingTo = (corrupt: (before: World, after: World) => World): InjectedBug =>
  function (system) {
    const actions = (world: World) =>
      system.actions(world).map((action) => ({ ...action, next: corrupt(world, action.next) }));
    return { ...system, actions };
  };

const onlyWith =
  (isKept: (action: Action) => boolean): InjectedBug =>
  (system) => ({ ...system, actions: (world) => system.actions(world).filter(isKept) });

const bugs: Readonly<Record<string, InjectedBug>> = {
  "counts identical messages in a bag as separate actions": (system, { network = "bag" }) => ({
    ...system,
    actions: (world) =>
      system.actions(world).flatMap((action) => {
        if (network !== "bag" || action.kind !== "deliver") return [action];
        const { inbox } = world.cells[system.nodes.findIndex((node) => node === action.node)]!;
        const isCopy = ({ from, tag, payload }: (typeof inbox)[number]): boolean =>
          from === action.from && tag === action.tag && payload === action.payload;
        const copy = inbox.find(isCopy);
        return inbox.filter(({ key }) => key === copy?.key).map(() => action);
      }),
  }),
  "loses messages sent to a crashed node": leadingTo((before, after) => ({
    ...after,
    cells: after.cells.map((cell, at) => {
      const was = before.cells[at]!;
      return was.up ? cell : was;
    }),
  })),
  "does not decrement budgets and limits": leadingTo(({ left }, after) => ({ ...after, left })),
  "leaves a declined message at the head of its FIFO queue": (system) => ({
    ...system,
    actions: (world) => system.actions(world).filter(({ kind }) => kind !== "discard"),
  }),
  "crashes only between two steps": onlyWith(({ unsent }) => unsent === null),
  "never heals a partition": onlyWith(({ kind }) => kind !== "heal"),
  "takes no joint step with several partners": onlyWith(({ partners }) => partners.length < 2),
  "keeps unsynced writes on power loss": (system) => ({
    ...system,
    actions: (world) =>
      system.actions(world).map((action) => {
        if (action.kind !== "power-loss") return action;
        const at = system.nodes.findIndex((node) => node === action.node);
        const { state } = world.cells[at]!;
        const { inbox } = action.next.cells[at]!;
        const cells = action.next.cells.with(at, cellOf(state, inbox, false));
        return { ...action, next: { ...action.next, cells } };
      }),
  }),
  "delivers messages across a partition": (system) => ({
    ...system,
    actions: (world) => [
      ...system.actions(world),
      ...system
        .actions({ ...world, cut: [] })
        .filter(
          ({ kind, from }) =>
            kind === "deliver" && world.cut.some((it) => it.startsWith(`${from}>`)),
        )
        .map((action) => ({ ...action, next: { ...action.next, cut: world.cut } })),
    ],
  }),
  "explores only the first initial state": (system) => ({
    ...system,
    initial: system.initial.slice(0, 1),
  }),
};

/** The first model that exposes a bug, if it comes late. Only the soak tries the earlier ones. */
const FIRST_EXPOSED: Readonly<Record<string, number>> = {
  "counts identical messages in a bag as separate actions": 73,
  "loses messages sent to a crashed node": 19,
  "does not decrement budgets and limits": 17,
  "leaves a declined message at the head of its FIFO queue": 31,
  "crashes only between two steps": 15,
  "never heals a partition": 20,
  "takes no joint step with several partners": 56,
  "keeps unsynced writes on power loss": 47,
  "delivers messages across a partition": 20,
  "explores only the first initial state": 5,
};

describe("random models", () => {
  it("get the same results from the engine and the reference", async () => {
    const compared = runs({ usual: 90, nightly: 2_000 });
    const { difference, skipped, features } = await runAll({ ...RUNS, compared });
    expect(difference && [...difference.differences, textOf(difference.recipe)]).toBeNull();
    expect(skipped).toBeLessThan(compared / 4);
    expect(FEATURES.filter((name) => !features.has(name))).toEqual([]);
  });

  it("get the same results from both with Byzantine nodes", async () => {
    const compared = runs({ usual: 20, nightly: 2_000 });
    const { difference, features } = await runAll({
      ...RUNS,
      compared,
      draw: randomByzantineRecipe,
    });
    expect(difference && [...difference.differences, textOf(difference.recipe)]).toBeNull();
    expect(features.get("one traitor")).toBeLessThan(compared);
  });

  it.each([
    ["a reply to a traitor, of a type that no role receives", 695],
    ["a traitor's truthful message that changes nothing, but precedes another", 6_121],
  ])("get the same results from both with %s", async (_, run) => {
    const recipe = randomByzantineRecipe(prngOf(20_816_002, run));
    const { result, differences } = await compare(recipe, check);
    expect([result?.verdict, differences]).toEqual(["violated", []]);
  });

  it.each(Object.entries(bugs))("expose a buggy reference that %s", async (name, bug) => {
    const from = runs({ usual: FIRST_EXPOSED[name] ?? 1, nightly: 1 });
    const { difference } = await runAll({ ...RUNS, from, bug });
    expect(difference).not.toBeNull();
    const withoutIt = await compare(difference!.recipe, check);
    expect(withoutIt.differences).toEqual([]);
  });
});
