/**
 * Tests distinct states, generated states and BFS depth on graphs small enough to count by hand.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import { searchCounts, graph, mail, places, type Edges, type Place } from "../../support/toys.ts";

describe("the state count, generated count and BFS depth", () => {
  it("of a single vertex are 1, 1, 1", async () => {
    expect(await searchCounts(graph({}))).toEqual([1, 1, 1]);
  });

  it("of a path graph count every edge once", async () => {
    expect(await searchCounts(graph({ a: ["b"], b: ["c"], c: ["d"] }))).toEqual([4, 4, 4]);
  });

  it("of a diamond count both transitions to a state that is stored once", async () => {
    expect(await searchCounts(graph({ a: ["b", "c"], b: ["d"], c: ["d"] }))).toEqual([4, 5, 3]);
  });

  it("of a self-loop include the stuttering step", async () => {
    expect(await searchCounts(graph({ a: ["a"] }))).toEqual([1, 2, 1]);
  });

  it("of a cycle include the back edge, which adds no BFS level", async () => {
    expect(await searchCounts(graph({ a: ["b"], b: ["c"], c: ["a"] }))).toEqual([3, 4, 3]);
  });

  it("of a graph with a sink include the transition into it", async () => {
    expect(await searchCounts(graph({ a: ["b", "c"], c: ["a"] }))).toEqual([3, 4, 2]);
  });

  it("of two independent nodes are those of the product graph", async () => {
    const [both, loops] = [{ a: ["b"] }, { a: ["a"] }] as const;
    expect(await searchCounts(graph(both, { walkers: 2 }))).toEqual([4, 5, 3]);
    expect(await searchCounts(graph(loops, { walkers: 2 }))).toEqual([1, 3, 1]);
  });

  it("exclude unreachable vertices", async () => {
    expect(await searchCounts(graph({ c: ["d"] }))).toEqual([1, 1, 1]);
  });
});

describe("initial states", () => {
  it("are all combinations of the nodes' initial states", async () => {
    const report = await check(graph({}, { from: ["a", "b", "c"], walkers: 2 }));
    expect(report).toMatchObject({ initial: 9, states: 9, generated: 9, depth: 1 });
  });

  it("are deduplicated", async () => {
    const report = await check(graph({ a: ["b"] }, { from: ["a", "b", "a"] }));
    expect(report).toMatchObject({ initial: 2, states: 2, generated: 3, depth: 1 });
  });

  it("include the messages that nodes send on initialisation", async () => {
    const report = await check(mail([[1]]));
    expect(report).toMatchObject({ initial: 1, states: 2, generated: 2, depth: 2 });
  });
});

/** A naive breadth-first search, as the oracle for the state counts. */
const counted = (edges: Edges): readonly [number, number, number] => {
  const levels = new Map<Place, number>([["a", 1]]);
  for (const [place, level] of levels)
    for (const next of edges[place] ?? []) if (!levels.has(next)) levels.set(next, level + 1);
  const actions = [...levels.keys()].reduce((sum, place) => sum + (edges[place]?.length ?? 0), 0);
  return [levels.size, 1 + actions, Math.max(...levels.values())];
};

const drawings = fc.record(
  Object.fromEntries(places.map((place) => [place, fc.subarray([...places])])),
  { noNullPrototype: true },
) as fc.Arbitrary<Edges>;

describe("a random graph of eight vertices", () => {
  it("has the same counts as a naive BFS", async () => {
    await fc.assert(
      fc.property(drawings, async (edges) => {
        expect(await searchCounts(graph(edges))).toEqual(counted(edges));
      }),
      { numRuns: 100 },
    );
  });
});
