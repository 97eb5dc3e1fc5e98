/** Tests step properties, deadlock detection, and continuing the search after a violation. */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import {
  alwaysStep,
  always,
  noDeadlock,
  sometimes,
  within,
} from "../../../models/language/protocol.ts";
import { avoids, counted, counter, graph, seen, statusOf, stepsOf } from "../../support/toys.ts";

const goes = (from: string, to: string) =>
  alwaysStep(seen, (before, after) => before.walker[0] !== from || after.walker[0] !== to);
const rests = noDeadlock(seen, () => false);

describe("alwaysStep", () => {
  it("receives the states before and after every transition", async () => {
    const report = await check(
      graph(
        { a: ["b"], b: ["c", "d"] },
        { properties: { bd: goes("b", "d"), bc: goes("b", "a") } },
      ),
    );
    expect(report).toMatchObject({ verdict: "violated", property: "bd", depth: 3 });
    expect(stepsOf(report)).toEqual(["walker request Go b", "walker request Go d"]);
    expect(statusOf(report)).toEqual({ bd: "violated at 3", bc: "unknown" });
  });

  it("is checked on transitions to states that were already visited", async () => {
    // Vertices b and c both reach d within one batch of successors, and d has a back edge to a.
    const edges = { a: ["b", "c"], b: ["d"], c: ["d"], d: ["a"] } as const;
    const violated = async (from: string, to: string) => {
      const report = await check(graph(edges, { properties: { never: goes(from, to) } }));
      return stepsOf(report)
        ?.map((step) => step.at(-1))
        .join("");
    };
    expect(await violated("b", "d")).toBe("bd");
    expect(await violated("c", "d")).toBe("cd");
    expect(await violated("d", "a")).toBe("bda");
  });

  it("is not evaluated if its observation does not change", async () => {
    const moves = alwaysStep(counted, () => false);
    const still = await check(
      graph({ a: ["a"] }, { properties: { goes: alwaysStep(seen, () => false) } }),
    );
    expect(still).toMatchObject({ verdict: "holds-within-bounds", generated: 2 });
    const crashing = counter({ faults: { crash: 1 }, properties: { moves } });
    expect(await check(crashing)).toMatchObject({ verdict: "holds-within-bounds", generated: 2 });
  });

  it("reports the successor's depth, and the shallowest violation first", async () => {
    const properties = { late: avoids("c"), step: goes("b", "c"), early: goes("a", "b") };
    const report = await check(graph({ a: ["b"], b: ["c"] }, { properties }), { goOn: true });
    expect(report.property).toBe("early");
    expect(statusOf(report)).toEqual({
      late: "violated at 3",
      step: "violated at 3",
      early: "violated at 2",
    });
  });

  it("is checked on transitions into out-of-bounds states, but not out of them", async () => {
    const bound = within(seen, ({ walker }) => walker[0] !== "b");
    const edges = { a: ["b"], b: ["c"] } as const;
    const of = (from: string, to: string) =>
      check(graph(edges, { properties: { never: goes(from, to) }, within: bound }));
    expect(await of("a", "b")).toMatchObject({ verdict: "violated" });
    const vacuity = ["every action leads outside the bounds"];
    expect(await of("b", "c")).toMatchObject({ verdict: "vacuous", vacuity, cut: 1 });
  });
});

describe("noDeadlock", () => {
  it("finds a state without enabled actions, with a shortest trace", async () => {
    const report = await check(graph({ a: ["b", "a"], b: ["c"] }, { properties: { rests } }));
    expect(stepsOf(report)).toEqual(["walker request Go b", "walker request Go c"]);
  });

  it("reports a deadlock in a model with no nodes", async () => {
    const report = await check(graph({}, { walkers: 0, properties: { rests } }));
    expect(stepsOf(report)).toEqual([]);
  });

  it("accepts a self-loop, although it is quiescent", async () => {
    const report = await check(graph({ a: ["b"], b: ["b"] }, { properties: { rests } }));
    expect(report.verdict).toBe("holds-within-bounds");
  });

  it("accepts declared terminal states, and does not count faults as progress", async () => {
    const ends = noDeadlock(seen, ({ walker }) => walker[0] === "b");
    const fine = graph({ a: ["b"] }, { properties: { ends } });
    expect((await check(fine)).verdict).toBe("holds-within-bounds");
    const crashing = graph({ a: ["b"] }, { faults: { crash: 1 }, properties: { ends } });
    expect(stepsOf(await check(crashing))).toEqual(["walker crash"]);
  });
});

describe("a search that continues after a violation", () => {
  const edges = { a: ["b", "c"], b: ["d"] } as const;

  it("reports the status of every property, and names the first violation", async () => {
    const properties = {
      d: avoids("d"),
      b: avoids("b"),
      e: always(seen, ({ walker }) => walker[0] !== "e"),
      met: sometimes(seen, ({ walker }) => walker[0] === "d"),
    };
    const [stopped, whole] = await Promise.all(
      [false, true].map((goOn) => check(graph(edges, { properties }), { goOn })),
    );
    expect(statusOf(stopped!)).toEqual({
      d: "unknown",
      b: "violated at 2",
      e: "unknown",
      met: "unknown",
    });
    expect(statusOf(whole!)).toEqual({
      d: "violated at 3",
      b: "violated at 2",
      e: "holds",
      met: "met at 3",
    });
    expect(whole).toMatchObject({ verdict: "violated", property: "b", states: 4, depth: 3 });
    expect(whole!.counterexample).toEqual(stopped!.counterexample);
  });
});
