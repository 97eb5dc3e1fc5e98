/**
 * Tests the engine against brute-force enumeration of Byzantine messages, on a few random models.
 */
import { describe, expect, it } from "vitest";
import { check } from "../../checks/analyses/check/check.ts";
import { referenceResult, differencesIn } from "./rounds/compare.ts";
import { FEATURES } from "./rounds/features.ts";
import type { Recipe } from "./rounds/recipe.ts";
import type { ReferenceResult } from "./rounds/reference.ts";
import { runAll } from "./rounds/runs.ts";
import { runs } from "../support/tiers.ts";
import { textOf } from "./rounds/text.ts";

const RUNS = { seed: 1, from: 1, compared: runs({ usual: 80, nightly: 2_000 }), engine: check };

/** Injects a bug by giving the reference explorer a modified model. */
const ofRoles =
  (change: (role: Recipe["roles"][number]) => Recipe["roles"][number]) =>
  (recipe: Recipe): ReferenceResult | null =>
    referenceResult({ ...recipe, roles: recipe.roles.map(change) });

const bugs: Readonly<Record<string, (recipe: Recipe) => ReferenceResult | null>> = {
  "ignores `position` annotations": ofRoles((role) => ({ ...role, positions: [] })),
  "reads message types in reverse order": ofRoles((role) => ({
    ...role,
    receives: role.receives.toReversed(),
  })),
  "drops the messages sent before the first round": ofRoles((role) => ({
    ...role,
    initial: role.initial.map((start) => ({ ...start, sends: [] })),
  })),
  "explores only the first initial state": ofRoles((role) => ({
    ...role,
    initial: role.initial.slice(0, 1),
  })),
  "has one traitor fewer": (recipe) =>
    referenceResult({ ...recipe, traitors: Math.max(recipe.traitors - 1, 0) }),
  "lets any node be a traitor": (recipe) => referenceResult({ ...recipe, traitorRoles: [] }),
  "omits Byzantine messages that have no effect": (recipe) => referenceResult(recipe, "felt"),
  "lets a traitor send a message only once": (recipe) => referenceResult(recipe, "once"),
  "lets a traitor send only in the fixed order": (recipe) => referenceResult(recipe, "sorted"),
};

/** The first model that exposes a bug, if it comes late. Only the soak tries the earlier ones. */
const FIRST_EXPOSED: Readonly<Record<string, number>> = {
  "reads message types in reverse order": 296,
};

describe("random synchronous models", () => {
  it("get the same results from the engine and the reference", async () => {
    const compared = runs({ usual: 80, nightly: 2_000 });
    const { difference, skipped, features } = await runAll({ ...RUNS, compared });
    expect(difference && [...difference.differences, textOf(difference.recipe)]).toBeNull();
    expect(skipped).toBeLessThan(compared * 0.75);
    expect(FEATURES.filter((name) => !features.has(name))).toEqual([]);
  });

  it.each(Object.entries(bugs))("expose a buggy reference that %s", async (name, reference) => {
    const from = runs({ usual: FIRST_EXPOSED[name] ?? 1, nightly: 1 });
    const { difference } = await runAll({ ...RUNS, from, reference });
    expect(difference).not.toBeNull();
    const { recipe } = difference!;
    expect(await differencesIn(recipe, referenceResult(recipe)!, check)).toEqual([]);
  });
});
