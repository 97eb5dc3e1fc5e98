/** Tests the synchronous reference explorer against published and hand-computed results. */
import { describe, expect, it } from "vitest";
import oralMessages from "../../../models/traitors/oral-messages.ts";
import { prngOf } from "../prng.ts";
import { referenceResult } from "./compare.ts";
import type { Message } from "./domains.ts";
import { costOf } from "./lies.ts";
import { randomRecipe } from "./models.ts";
import { enumerate } from "./reference.ts";
import { runs } from "../../support/tiers.ts";

const MOST = 10_000_000;

/** Returns the minimal cost of a violation (lies first, then messages); null if there is none. */
const cheapestIn = (nodes: number, traitors: number, m: number) => {
  const { ic1, ic2 } = oralMessages.properties;
  const checked = { ic1: ic1!, ic2: ic2! };
  const limits = { left: MOST, talk: "useful" as const };
  const result = enumerate(oralMessages, { parameters: { nodes, traitors, m } }, checked, limits);
  if (result === null) throw new Error("too large");
  const [least = null] = [...result.costs.values()].toSorted(
    (a, b) => a.lies - b.lies || a.length - b.length,
  );
  return least;
};

describe("oral messages in the reference", () => {
  it("fail for three generals with one lie, after two messages", () => {
    expect(cheapestIn(3, 1, 1)).toEqual({ lies: 1, length: 2 });
  });

  // The published minimal numbers of lies, for the sizes that brute force can handle.
  it.each([
    [3, 1, 0, 1],
    [3, 1, 2, 1],
    [4, 1, 0, 1],
    [4, 1, 1, null],
    [4, 1, 2, 2],
    [5, 1, 1, null],
    [4, 2, 0, 1],
    [4, 2, 1, 2],
    [5, 2, 0, 1],
    [4, 0, 1, null],
  ])("need the published number of lies: %i nodes, %i traitors, m = %i", (nodes, t, m, lies) => {
    expect(cheapestIn(nodes, t, m)?.lies ?? null).toBe(lies);
  });
});

describe("the cost of a traitor's messages", () => {
  /** A message is a letter for its position, and then its content. */
  const MESSAGES = new Map<string, Message>(
    ["a0", "a1", "b0", "c0"].map((key) => [key, { key, tag: "Say", payload: {}, slot: key[0]! }]),
  );
  const parse = (text: string) => text.split(" ").flatMap((key) => MESSAGES.get(key) ?? []);

  it.each([
    ["a0 b0", "a0 b0", 0, 2],
    ["", "a0 b0", 2, 2],
    ["a1 b0", "a0 b0", 1, 2],
    ["a0 a0 a0", "a0", 1, 3],
    ["a0", "a0 a0", 1, 1],
    ["a1 a0", "a0 a1", 1, 2],
    ["c0 a0 b0", "a0 b0 c0", 1, 3],
    ["c0 b0 a0", "a0 b0 c0", 2, 3],
    ["c0 a0 b0 c0", "a0 b0 c0", 1, 4],
  ])("of [%s] in place of [%s] is %i lies and length %i", (said, meant, lies, length) => {
    expect(costOf(parse(said), parse(meant))).toEqual({ lies, length });
  });
});

describe("pruning Byzantine messages that have no effect", () => {
  it("changes neither minimal costs nor reachable states, in random models", () => {
    const recipes = Array.from({ length: runs({ usual: 60, nightly: 250 }) }, (_, run) =>
      randomRecipe(prngOf(1, run + 1)),
    );
    const compared = recipes.flatMap((recipe) => {
      const all = recipe.traitors === 0 ? null : referenceResult(recipe, "anything");
      return all === null ? [] : [{ all, useful: referenceResult(recipe) }];
    });
    expect(compared.length).toBeGreaterThan(recipes.length / 8);
    for (const { all, useful } of compared) expect(useful).toEqual({ ...all, seen: useful?.seen });
  });
});
