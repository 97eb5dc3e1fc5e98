/**
 * Tests that the canonical action order determines the reported trace and property, but not the
 * state counts.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  always,
  atQuiescence,
  become,
  int,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";
import { check } from "../../checks/index.ts";
import {
  avoids,
  counted,
  counter,
  graph,
  logged,
  mail,
  places,
  seen,
  statusOf,
  stepsOf,
  type Edges,
  type Place,
} from "../support/toys.ts";

const wide = { a: ["b", "c"], b: ["d", "e"], c: ["e", "f"], d: ["g"], e: ["g"], f: ["g"] } as const;

describe("the reported trace", () => {
  it("is the shortest", async () => {
    const report = await check(
      graph({ a: ["b", "d"], b: ["c"], c: ["d"] }, { properties: { dry: avoids("d") } }),
    );
    expect(stepsOf(report)).toEqual(["walker request Go d"]);
  });

  it("breaks ties between shortest traces by the smallest request values", async () => {
    const report = await check(graph(wide, { properties: { dry: avoids("g") } }));
    expect(stepsOf(report)).toEqual(["b", "d", "g"].map((to) => `walker request Go ${to}`));
    const through = await check(graph(wide, { properties: { dry: avoids("e") } }));
    expect(stepsOf(through)).toEqual(["b", "e"].map((to) => `walker request Go ${to}`));
  });

  it("lets the first node act before the second", async () => {
    const apart = always(seen, ({ walker }) => walker.join("") !== "bb");
    const report = await check(graph({ a: ["b"] }, { walkers: 2, properties: { apart } }));
    expect(stepsOf(report)).toEqual(["walker1 request Go b", "walker2 request Go b"]);
  });

  it("prefers a timer to a request", async () => {
    const still = always(counted, ({ counter: counts }) => counts[0] === 0);
    const report = await check(counter({ tick: 1, add: 1, properties: { still } }));
    expect(stepsOf(report)).toEqual(["counter timer Tick"]);
  });

  it("prefers the first sender, and then the smallest message", async () => {
    const unread = always(logged, ({ reader }) => reader[0]!.length === 0);
    const report = await check(mail([[], [3, 1, 2], [0]], { properties: { unread } }));
    expect(stepsOf(report)).toEqual(["reader deliver Note 1 from sender2"]);
  });

  it("keeps the order of sending in a FIFO network", async () => {
    const unread = always(logged, ({ reader }) => reader[0]!.length === 0);
    const notes = [[], [3, 1, 2], [0]];
    const report = await check(mail(notes, { network: "fifo", properties: { unread } }));
    expect(stepsOf(report)).toEqual(["reader deliver Note 3 from sender2"]);
  });

  it("starts from the smallest initial state, regardless of declaration order", async () => {
    const properties = { dry: avoids("d") };
    const both = { b: ["d"], c: ["d"] } as const;
    const reports = await Promise.all(
      [["c", "b"] as const, ["b", "c"] as const].map((from) =>
        check(graph(both, { from, properties })),
      ),
    );
    for (const { counterexample } of reports)
      expect(counterexample?.initial).toEqual({ walker: { at: "b" } });
  });
});

describe("the action order deliver, timer, request, crash", () => {
  const { model, observe, rules, to } = vocabulary({
    parameters: S.Struct({ from: int(0, 3) }),
    roles: {
      cat: {
        state: S.Struct({ awake: S.Boolean, from: int(0, 3) }),
        receives: { Call: {} },
        timers: { Alarm: {} },
        requests: { Stretch: {} },
      },
    },
  });
  type Cat = { readonly awake: boolean; readonly from: number };
  const wakes = (least: number) => (node: Cat) =>
    node.from <= least ? become({ ...node, awake: true }) : null;
  const cat = model({
    name: "cat",
    source: "a basket",
    population: () => ({ cat: 1 }),
    initial: {
      cat: ({ self, parameters }) => [
        become({ awake: false, from: parameters.from }, to(self, "Call")),
      ],
    },
    rules: { cat: rules.cat({ Call: wakes(0), Alarm: wakes(1), Stretch: wakes(2) }) },
    properties: {
      sleeps: always(
        observe({ cat: ({ awake }, { up }) => awake || !up }),
        ({ cat: [woke] }) => !woke,
      ),
    },
    scenarios: { only: { parameters: { from: 0 }, faults: { crash: 1 } } },
    bugs: {},
  });

  it.each([
    [0, "cat deliver Call from cat"],
    [1, "cat timer Alarm"],
    [2, "cat request Stretch"],
    [3, "cat crash"],
  ])("picks the first enabled kind: starting at kind %i, the step is %s", async (from, step) => {
    expect(stepsOf(await check(cat, { parameters: { from } }))).toEqual([step]);
  });
});

/** Naive BFS: returns the lexicographically smallest shortest path from a to the goal, or null. */
const pathTo = (edges: Edges, goal: Place): readonly Place[] | null => {
  const paths = new Map<Place, readonly Place[]>([["a", []]]);
  for (const [place, path] of paths)
    for (const next of places)
      if (edges[place]?.includes(next) && !paths.has(next)) paths.set(next, [...path, next]);
  return paths.get(goal) ?? null;
};

describe("a random graph of eight vertices", () => {
  const drawings = fc.record(
    Object.fromEntries(places.map((place) => [place, fc.subarray([...places], { maxLength: 3 })])),
    { noNullPrototype: true },
  ) as fc.Arbitrary<Edges>;

  it("has the same counterexample as a naive BFS", async () => {
    await fc.assert(
      fc.property(drawings, async (edges) => {
        const report = await check(graph(edges, { properties: { dry: avoids("h") } }));
        const path = pathTo(edges, "h");
        expect(stepsOf(report)).toEqual(path && path.map((to) => `walker request Go ${to}`));
      }),
      { numRuns: 100 },
    );
  });
});

describe("the state counts of a violated check", () => {
  const countsOf = ({ states, generated, depth }: Awaited<ReturnType<typeof check>>) => ({
    states,
    generated,
    depth,
  });

  it("do not depend on where in its BFS level the violation was found", async () => {
    // All pairs of graph vertices that the two nodes can occupy after two steps in total.
    const level: readonly string[] = ["da", "ea", "fa", "bb", "bc", "cb", "cc", "ad", "ae", "af"];
    const reports = await Promise.all(
      level.map(async (pair) => {
        const apart = always(seen, ({ walker }) => walker.join("") !== pair);
        return check(graph(wide, { walkers: 2, properties: { apart } }));
      }),
    );
    for (const report of reports) {
      expect(report).toMatchObject({ verdict: "violated", counterexample: { length: 2 } });
      expect(countsOf(report)).toEqual(countsOf(reports[0]!));
    }
  });

  it("expand the whole BFS level before the violation, and nothing later", async () => {
    const report = await check(graph(wide, { properties: { dry: avoids("d") } }));
    // Vertices a, b and c generate two successors each; d, e and f are not expanded.
    expect(countsOf(report)).toEqual({ states: 6, generated: 1 + 6, depth: 3 });
  });

  it("expand the violation's whole BFS level if it depends on enabled actions", async () => {
    const ends = atQuiescence(seen, () => false);
    const edges = { a: ["b", "c", "d"], c: ["e"], d: ["f", "g"] } as const;
    const report = await check(graph(edges, { properties: { ends } }));
    expect(stepsOf(report)).toEqual(["walker request Go b"]);
    expect(countsOf(report)).toEqual({ states: 7, generated: 1 + 3 + 0 + 1 + 2, depth: 3 });
  });
});

describe("the reported property", () => {
  const dry = (at: Place) => avoids(at);

  it("is that of the shallowest violation, not the first that was declared", async () => {
    const report = await check(graph(wide, { properties: { deep: dry("d"), flat: dry("c") } }));
    expect(report).toMatchObject({ property: "flat", counterexample: { length: 1 } });
    expect(statusOf(report)).toEqual({ deep: "unknown", flat: "violated at 2" });
  });

  it("is the first declared, not the first found, within one BFS level", async () => {
    const report = await check(graph(wide, { properties: { second: dry("c"), first: dry("b") } }));
    expect(report.property).toBe("second");
    expect(stepsOf(report)).toEqual(["walker request Go c"]);
    expect(statusOf(report)).toEqual({ second: "violated at 2", first: "violated at 2" });
  });

  it("is a quiescence violation rather than an invariant violation on a deeper level", async () => {
    const properties = {
      dry: dry("c"),
      ends: atQuiescence(seen, ({ walker }) => walker[0] !== "b"),
    };
    const report = await check(graph({ a: ["b", "d"], d: ["c"] }, { properties }));
    expect(report).toMatchObject({ property: "ends", counterexample: { length: 1 } });
    expect(statusOf(report)).toEqual({ dry: "violated at 3", ends: "violated at 2" });
  });
});
