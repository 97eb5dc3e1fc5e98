/** Tests invariants, witnesses, quiescence and state constraints, and the resulting verdicts. */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import {
  always,
  atQuiescence,
  sometimes,
  within,
  type Observed,
} from "../../../models/language/protocol.ts";
import {
  avoids,
  counted,
  counter,
  graph,
  seen,
  placeOrDown,
  statusOf,
  stepsOf,
  type Place,
} from "../../support/toys.ts";

const reaches = (place: Place) => sometimes(seen, ({ walker }) => walker.includes(place));
const endsAt = (...ends: readonly Place[]) =>
  atQuiescence(seen, ({ walker }) => walker.every((place) => ends.includes(place)));
const chain = { a: ["b"], b: ["c"], c: ["d"] } as const;

describe("a verdict", () => {
  it("is violated, with a shortest trace, if an invariant fails", async () => {
    const report = await check(graph(chain, { properties: { dry: avoids("c") } }));
    expect(report).toMatchObject({ verdict: "violated", property: "dry" });
    expect(stepsOf(report)).toEqual(["walker request Go b", "walker request Go c"]);
  });

  it("is violated with an empty trace if an invariant fails in the initial state", async () => {
    const report = await check(graph(chain, { properties: { dry: avoids("a") } }));
    expect(report).toMatchObject({ verdict: "violated", states: 1, generated: 1, depth: 1 });
    expect(report.counterexample).toMatchObject({
      length: 0,
      steps: [],
      initial: { walker: { at: "a" } },
    });
  });

  it("is vacuous if a witness is unreachable", async () => {
    const properties = { dry: avoids("h"), there: reaches("h") };
    const report = await check(graph(chain, { properties }));
    expect(report).toMatchObject({ verdict: "vacuous", property: null, counterexample: null });
    expect(statusOf(report)).toEqual({ dry: "holds", there: "not-met" });
  });

  it("ignores an unreachable witness that the scenario lists in outOfReach", async () => {
    const properties = { there: reaches("h") };
    const report = await check(graph(chain, { properties, outOfReach: ["there"] }));
    expect(report.verdict).toBe("holds-within-bounds");
    expect(statusOf(report)).toEqual({ there: "out-of-reach" });
  });

  it("is violated if a witness listed in outOfReach is reachable", async () => {
    const properties = { there: reaches("c") };
    const report = await check(graph(chain, { properties, outOfReach: ["there"] }));
    expect(report).toMatchObject({ verdict: "violated", property: "there" });
    expect(statusOf(report)).toEqual({ there: "violated at 3" });
    expect(report.counterexample?.length).toBe(2);
  });

  it("depends only on the selected properties", async () => {
    const properties = { there: reaches("h"), here: reaches("a") };
    const report = await check(graph(chain, { properties }), { properties: ["here"] });
    expect(report.verdict).toBe("holds-within-bounds");
    expect(statusOf(report)).toEqual({ here: "met at 1" });
  });

  it("comes with the BFS level at which each property was met or violated", async () => {
    const properties = { there: reaches("d"), dry: avoids("e") };
    expect(statusOf(await check(graph(chain, { properties })))).toEqual({
      there: "met at 4",
      dry: "holds",
    });
  });
});

describe("quiescence", () => {
  it("is reached if no action is enabled", async () => {
    const forked = { a: ["b", "c"], b: ["d"] } as const;
    const report = await check(graph(forked, { properties: { ends: endsAt("d") } }));
    expect(stepsOf(report)).toEqual(["walker request Go c"]);
    const both = await check(graph(forked, { properties: { ends: endsAt("c", "d") } }));
    expect(both.verdict).toBe("holds-within-bounds");
  });

  it("is not reached while any node has an enabled action", async () => {
    const ends = atQuiescence(seen, ({ walker }) => walker.every((place) => place === "b"));
    for (const walkers of [2, 3, 4]) {
      const report = await check(graph({ a: ["b"] }, { walkers, properties: { ends } }));
      expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 2 ** walkers });
    }
  });

  it("is reached if only stuttering steps are enabled", async () => {
    const report = await check(
      graph({ a: ["a", "b"], b: ["b"] }, { properties: { ends: endsAt() } }),
    );
    expect(stepsOf(report)).toEqual(["walker request Go b"]);
  });

  it("is never reached in a cycle", async () => {
    const properties = { ends: endsAt() };
    const report = await check(graph({ a: ["b"], b: ["a"] }, { properties }));
    expect(report.verdict).toBe("vacuous");
  });

  it("is reached even if a crash is still enabled", async () => {
    const report = await check(graph({}, { faults: { crash: 1 }, properties: { ends: endsAt() } }));
    expect(report).toMatchObject({ verdict: "violated", counterexample: { length: 0 } });
  });

  it("is checked before a crash that would hide the violation", async () => {
    const ends = atQuiescence(placeOrDown, ({ walker }) => !walker.includes("a"));
    const report = await check(graph({}, { faults: { crash: 1 }, properties: { ends } }));
    expect(report).toMatchObject({ verdict: "violated", property: "ends" });
  });

  it("is reached earlier if a node has crashed", async () => {
    const properties = { ends: endsAt("d") };
    const report = await check(graph(chain, { faults: { crash: 1 }, properties }));
    expect(stepsOf(report)).toEqual(["walker crash"]);
  });

  it("is not reached until a limited action has exhausted its limit", async () => {
    const properties = { ends: endsAt() };
    const report = await check(graph({ a: ["a"] }, { limits: { Go: 2 }, properties }));
    expect(stepsOf(report)).toEqual(["walker request Go a", "walker request Go a"]);
  });
});

describe("the state constraint within", () => {
  const below = (bound: number) => within(counted, ({ counter: [count] }) => count! < bound);
  const never = (count: number) =>
    always(counted, ({ counter: counts }) => !counts.includes(count));
  const once = (count: number) =>
    sometimes(counted, ({ counter: counts }) => counts.includes(count));

  it("excludes states: they are generated and counted separately, but not expanded", async () => {
    const report = await check(counter({ add: 9, within: below(3) }));
    expect(report).toMatchObject({ states: 3, cut: 1, generated: 4, depth: 3 });
  });

  it("still checks invariants on an excluded state", async () => {
    const properties = { low: never(3), high: never(4) };
    const report = await check(counter({ add: 9, within: below(3), properties }));
    expect(statusOf(report)).toEqual({ low: "violated at 4", high: "holds" });
  });

  it("does not let an excluded state satisfy a witness", async () => {
    const properties = { there: once(3) };
    const missed = await check(counter({ add: 9, within: below(3), properties }));
    expect(missed.verdict).toBe("vacuous");
    const beyond = await check(
      counter({ add: 9, within: below(3), properties, outOfReach: ["there"] }),
    );
    expect(beyond.verdict).toBe("holds-within-bounds");
  });

  it("does not make a state quiescent by excluding its successors", async () => {
    const ends = atQuiescence(counted, () => false);
    const report = await check(counter({ add: 9, within: below(3), properties: { ends } }));
    expect(report.verdict).toBe("vacuous");
  });

  it("also applies to initial states", async () => {
    const inside = within(seen, ({ walker }) => !walker.includes("c"));
    const report = await check(graph({ a: ["b"], c: ["d"] }, { from: ["c", "a"], within: inside }));
    expect(report).toMatchObject({ initial: 2, states: 2, cut: 1, generated: 3, depth: 2 });
  });
});

describe("an observation", () => {
  it("compares nested values structurally", async () => {
    const nested = { walker: ({ at }: { at: Place }): Observed => ({ at: [at, { deep: at }] }) };
    const properties = {
      dry: always(nested as typeof seen, ({ walker }) => !JSON.stringify(walker).includes("c")),
    };
    const report = await check(graph(chain, { properties }));
    expect(report.counterexample?.length).toBe(2);
  });

  it("that reads no role is still evaluated", async () => {
    const nothing = {} as typeof seen;
    const report = await check(graph(chain, { properties: { no: always(nothing, () => false) } }));
    expect(report).toMatchObject({ verdict: "violated", counterexample: { length: 0 } });
  });

  it("of a role without nodes is an empty list", async () => {
    const none = always(seen, ({ walker }) => walker.length === 0);
    const report = await check(graph(chain, { walkers: 0, properties: { none } }));
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 1, generated: 1 });
  });

  it("can be shared by more than 32 properties", async () => {
    const words = Array.from({ length: 40 }, (_, at) => `p${at}`);
    const properties = Object.fromEntries(
      words.map((word, at) => [word, at === 37 ? avoids("c") : avoids("h")]),
    );
    const report = await check(graph(chain, { properties }));
    expect(report).toMatchObject({ verdict: "violated", property: "p37" });
    expect(Object.values(statusOf(report)).filter((status) => status !== "unknown")).toEqual([
      "violated at 3",
    ]);
  });
});
