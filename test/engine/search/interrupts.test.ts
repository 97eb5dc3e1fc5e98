/** Searches that are given up on machines of our own making: what they tell is what they found. */
import { describe, expect, it } from "vitest";
import { always, type Model } from "../../../models/language/protocol.ts";
import { findCounterexamples } from "../../../checks/analyses/check/counterexamples.ts";
import { OutOfMemory } from "../../../checks/base/errors.ts";
import type { Limits } from "../../../checks/engine/search/budget.ts";
import { JudgedSearch } from "../../../checks/engine/search/judged-search.ts";
import type { Watching } from "../../../checks/engine/search/search.ts";
import type { Host } from "../../../checks/base/host/host.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { claimsOf } from "../../../checks/model/properties/claims.ts";
import { election, observe } from "../../semantics/adversary/signed-toys.ts";
import { binary, BRANCHING, counter, graph, seen } from "../../support/toys.ts";

/** The number of states of the tree. */
const PLACES = 2 * BRANCHING + 1;
const NONE = { maxStates: Infinity, maxDepth: Infinity, maxMemory: Infinity, timeout: Infinity };

/** A machine on which a second passes at every look at the clock. */
const slow = (memory = 0): Host => {
  let time = 0;
  return {
    now: () => time++,
    memory: () => memory,
    freeMemory: () => 0,
    isHeapFull: () => false,
    pause: async () => {},
  };
};

const searchOf = (
  model: Model,
  limits: Partial<Limits>,
  host: Host,
  quiescent: (row: number) => void = () => {},
): JudgedSearch => {
  const instance = instanceOf(model, {});
  return new JudgedSearch(instance, claimsOf(instance, [], true), { ...NONE, ...limits }, host, [
    { quiescent: (_, row) => quiescent(row) },
  ]);
};

describe("a search that is interrupted between two rows", () => {
  it("keeps its states and counts, and reports its level", async () => {
    const sizes = new Set<number>();
    for (let pauses = 1; pauses <= 80; pauses++) {
      const search = searchOf(binary(), {}, slow());
      const controller = new AbortController();
      let left = pauses;
      const onProgress = (): void => {
        if (--left === 0) controller.abort();
      };
      await search.run({ signal: controller.signal, onProgress });
      const { states, generated } = search;
      const { depth } = search.found;
      sizes.add(states);
      // In a tree every action leads to a state of its own.
      expect(generated).toBe(states);
      expect(depth).toBe(search.found.pathTo(states - 1).actions.length + 1);
      expect(depth).toBe(1 + Math.floor(Math.log2(states)));
    }
    expect(sizes.size).toBeGreaterThan(40);
  });
});

describe("a search that times out within a row", () => {
  it.each([6, 60])("stops before the end of the row, with %i nodes", async (nodes) => {
    const seen = new Set<number>();
    for (let timeout = 1; timeout < 3 * nodes + 40; timeout++) {
      const search = searchOf(counter({ nodes, tick: 1 }), { timeout, maxDepth: 2 }, slow());
      await search.run({});
      const { states, generated, stopped } = search;
      seen.add(states);
      if (states <= nodes)
        expect({ generated, stopped }).toEqual({ generated: states, stopped: "time" });
    }
    // Where a node's column has to be made wider the row begins anew, with lists that are known.
    expect(seen.size).toBeGreaterThan(nodes / 3);
  });
});

describe("the search for the least counterexample", () => {
  // Two ways of two actions: the first takes both walkers, the least only one.
  const broken = new Set(["b,c", "a,d", "d,a"]);
  const holds = always(seen, ({ walker }) => !broken.has(walker.join()));
  const model = graph({ a: ["b", "c"], c: ["d"] }, { walkers: 2, properties: { holds } });
  const foundWith = async (watching: Watching, broken: Model = model) => {
    const instance = instanceOf(broken, {});
    const claims = claimsOf(instance, undefined, true);
    const search = new JudgedSearch(instance, claims, NONE, slow());
    await search.run({});
    return (await findCounterexamples(instance, claims, search, { count: 1, watching }))!;
  };
  const shownWith = async (watching: Watching) => {
    const { notLeast, counterexample } = await foundWith(watching);
    return [notLeast, counterexample.steps.map(({ node }) => node)];
  };

  it("reports the first one found if it is interrupted, and says so", async () => {
    expect(await shownWith({})).toEqual([null, ["walker1", "walker1"]]);
    const interrupted = { signal: AbortSignal.abort() };
    expect(await shownWith(interrupted)).toEqual(["limit", ["walker1", "walker2"]]);
  });

  it("is soon interrupted where lies are counted: a state may take long", async () => {
    const proved = observe({ voter: ({ proved }) => proved.has(0) });
    const never = always(proved, ({ voter }) => !voter.includes(true));
    const model = election({
      nodes: 4,
      traitors: 2,
      needed: 2,
      limits: { Cast: 0 },
      properties: { never },
    });
    const interrupted = { signal: AbortSignal.abort() };
    const found = [await foundWith({}, model), await foundWith(interrupted, model)];
    expect(found.map(({ counterexample }) => counterexample.minimal)).toEqual([true, false]);
  });
});

describe("a search whose memory is nearly used up", () => {
  it("stops before the next allocation would exceed it", async () => {
    const used = 2 ** 30;
    const withLeft = async (left: number): Promise<JudgedSearch> => {
      const search = searchOf(binary(), { maxMemory: used + left }, slow(used));
      await search.run({});
      return search;
    };
    // 2^16 rows of nine bytes, and 2^17 slots of four: neither of these is all.
    expect(await withLeft(1_000_000)).toMatchObject({ stopped: "memory" });
    expect(await withLeft(1_200_000)).toMatchObject({ stopped: null, states: PLACES });
  });
});

describe("a search that runs out of memory", () => {
  it("within a row ends as at a limit, with the results so far", async () => {
    const quiet: number[] = [];
    const search = searchOf(binary(), {}, slow(), (row) => {
      quiet.push(row);
      if (quiet.length === 700) throw new OutOfMemory("there is no room for another row");
    });
    await search.run({});
    const { states, generated, stopped, isComplete } = search;
    const { depth } = search.found;
    expect(quiet.at(-1)).toBe(BRANCHING + 699);
    expect({ stopped, isComplete }).toEqual({ stopped: "memory", isComplete: false });
    expect({ states, generated, depth }).toEqual({
      states: PLACES,
      generated: PLACES,
      depth: 12,
    });
  });

  it("differs from one that throws", async () => {
    const search = searchOf(binary(), {}, slow(), () => {
      throw new TypeError("this is a mistake");
    });
    await expect(search.run({})).rejects.toThrow(TypeError);
  });
});
