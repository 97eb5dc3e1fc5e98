/** Promises on small graphs, whose answers can be seen at a glance. */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import {
  always,
  alwaysPossible,
  atQuiescence,
  eventually,
  infinitelyOften,
  leadsTo,
  within,
  type Property,
  type Scenario,
} from "../../../models/language/protocol.ts";
import { isIn, seen, walkOn } from "../../fuzz/promises/graphs.ts";

type Edges = Parameters<typeof walkOn>[0]["edges"];

const answer = async (property: Property, edges: Edges, scenario: Partial<Scenario> = {}) => {
  const report = await check(walkOn({ edges, properties: { promise: property }, scenario }));
  const { counterexample, vacuity } = report;
  const { steps = [], loop, trap } = counterexample ?? {};
  return { status: report.properties[0]!.status, steps: steps.length, loop, trap, vacuity };
};

const reaches = (...goal: readonly number[]): Property => eventually(seen, isIn(...goal));

describe("eventually", () => {
  it("is broken by a run that stops, and by one that goes round", async () => {
    expect(await answer(reaches(2), { Walk: { 0: 1 } })).toMatchObject({
      status: "violated",
      steps: 1,
      loop: 1,
    });
    expect(await answer(reaches(3), { Walk: { 0: 1, 1: 2, 2: 1 } })).toMatchObject({
      status: "violated",
      steps: 3,
      loop: 1,
    });
  });

  it("counts on whatever could happen all the time, and on nothing else", async () => {
    const round = { 0: 1, 1: 0 };
    expect(await answer(reaches(2), { Walk: round, Run: { 0: 2, 1: 2 } })).toMatchObject({
      status: "holds",
    });
    // At place 1 it cannot run, so that it may always be too late.
    expect(await answer(reaches(2), { Walk: round, Run: { 0: 2 } })).toMatchObject({
      status: "violated",
      loop: 0,
    });
  });

  it("looks at the loop before the goal alone, though runs could go on from there", async () => {
    // The whole graph is one loop, in which both timers expire; but not before the goal.
    const edges = { Walk: { 0: 1, 1: 0, 2: 0 }, Run: { 0: 2, 1: 2, 2: 0 } };
    expect(await answer(reaches(2), edges)).toMatchObject({ status: "holds" });
  });

  it("takes a step that changes nothing for none", async () => {
    const idle = { 0: 0, 1: 1 };
    expect(await answer(reaches(1), { Walk: { 0: 1 }, Rest: idle })).toMatchObject({
      status: "holds",
    });
    expect(await answer(reaches(2), { Walk: { 0: 1 }, Rest: idle })).toMatchObject({
      status: "violated",
      steps: 1,
      loop: 1,
    });
  });

  it("shows a loop in which every timer that has to expire does", async () => {
    const edges = { Walk: { 0: 1, 1: 0 }, Run: { 0: 2, 1: 2, 2: 0 }, Rest: { 0: 0 } };
    const { status, steps, loop } = await answer(reaches(3), edges);
    expect({ status, steps, loop }).toEqual({ status: "violated", steps: 2, loop: 0 });
  });

  it("does not count on what the scenario calls unfair, nor on a node that is down", async () => {
    const walk = { Walk: { 0: 1 } };
    expect(await answer(reaches(1), walk, { unfair: ["Walk"] })).toMatchObject({
      status: "violated",
      steps: 0,
      loop: 0,
    });
    const crash = { faults: { crash: 1 } };
    expect(await answer(reaches(1), walk, crash)).toMatchObject({ status: "violated", steps: 1 });
    const restart = { faults: { crash: 1, restart: 1 } };
    expect(await answer(reaches(1), walk, restart)).toMatchObject({ status: "holds" });
    expect(await answer(reaches(1), walk, { ...restart, unfair: ["restart"] })).toMatchObject({
      status: "violated",
    });
  });
});

describe("where runs are cut short", () => {
  const walk = { Walk: { 0: 1, 1: 2 } };

  it("nothing is said of a run that ends at a limit, or leaves the bounds", async () => {
    expect(await answer(reaches(2), walk, { limits: { Walk: 1 } })).toMatchObject({
      status: "undecided",
      vacuity: ["promise is undecided: some runs end at the limit of Walk before that"],
    });
    const further = { Walk: { 0: 1, 1: 2, 2: 3 } };
    const bound = within(seen, isIn(0, 1));
    expect(await answer(reaches(3), further, { within: bound })).toMatchObject({
      status: "undecided",
      vacuity: ["promise is undecided: some runs leave the scenario's bounds before that"],
    });
    const possible = alwaysPossible(seen, isIn(2));
    expect(await answer(possible, walk, { limits: { Walk: 1 } })).toMatchObject({
      status: "undecided",
    });
  });

  it("a scenario can say so, and is told if it is wrong", async () => {
    const outOfReach = { outOfReach: ["promise"] };
    const { status, vacuity } = await answer(reaches(2), walk, {
      ...outOfReach,
      limits: { Walk: 1 },
    });
    expect({ status, vacuity }).toEqual({ status: "out-of-reach", vacuity: [] });
    expect((await answer(reaches(2), walk, outOfReach)).vacuity).toEqual([
      "promise holds, although the scenario says that it is out of reach",
    ]);
  });

  it("a limit of what is unfair is a fact", async () => {
    const scenario = { limits: { Walk: 1 }, unfair: ["Walk"] };
    expect(await answer(reaches(2), walk, scenario)).toMatchObject({ status: "violated" });
  });
});

describe("leadsTo and infinitelyOften", () => {
  it("ask again whenever it is due", async () => {
    const there = leadsTo(seen, isIn(1), isIn(2));
    expect(await answer(there, { Walk: { 0: 1, 1: 2 } })).toMatchObject({ status: "holds" });
    const once = { Walk: { 0: 1, 1: 2, 2: 3, 3: 1 }, Run: { 3: 4, 4: 3 } };
    expect(await answer(there, once)).toMatchObject({ status: "holds" });
    expect(await answer(infinitelyOften(seen, isIn(2)), once)).toMatchObject({
      status: "violated",
      loop: 3,
      steps: 5,
    });
  });

  it("are vacuous where they are never due", async () => {
    expect(await answer(leadsTo(seen, isIn(5), isIn(2)), { Walk: { 0: 1 } })).toMatchObject({
      status: "holds",
      vacuity: ["promise is never due"],
    });
  });
});

describe("alwaysPossible", () => {
  it("finds the first step into a trap, what goes on there, and the way past it", async () => {
    const edges = { Walk: { 0: 1, 1: 2 }, Run: { 1: 3, 3: 4, 4: 3 } };
    const { status, steps, trap } = await answer(alwaysPossible(seen, isIn(2)), edges);
    expect({ status, steps }).toEqual({ status: "violated", steps: 2 });
    expect(trap).toMatchObject({
      goesOn: ["walker.Run"],
      wayOut: { after: 1, steps: [{ message: { tag: "Walk" } }] },
    });
  });

  it("counts on restarts where there are any, and on no fault", async () => {
    const up = alwaysPossible(seen, isIn(0));
    expect(await answer(up, {}, { faults: { crash: 1 } })).toMatchObject({ status: "violated" });
    const faults = { crash: 1, restart: 1 };
    expect(await answer(up, {}, { faults })).toMatchObject({ status: "holds" });
    const down = alwaysPossible(seen, isIn(-1));
    expect(await answer(down, {}, { faults })).toMatchObject({ status: "violated", steps: 0 });
  });

  it("does not need fairness, unlike a promise", async () => {
    const edges = { Walk: { 0: 1, 1: 0 }, Run: { 0: 2 } };
    expect(await answer(alwaysPossible(seen, isIn(2)), edges)).toMatchObject({ status: "holds" });
  });
});

it("promises are judged beside other properties, whose violations come first", async () => {
  const edges = { Walk: { 0: 1 } };
  const properties = {
    promise: reaches(2),
    ends: atQuiescence(seen, isIn(1)),
    there: always(seen, isIn(0, 1)),
  };
  const report = await check(walkOn({ edges, properties }));
  expect(report.properties.map(({ status }) => status)).toEqual(["violated", "holds", "holds"]);
  const stays = { ...properties, stays: always(seen, isIn(0)) };
  const { property, properties: all } = await check(walkOn({ edges, properties: stays }));
  expect([property, all[0]!.status]).toEqual(["stays", "unknown"]);
});

it("alike states are told apart for fairness, and counted as one all the same", async () => {
  const edges = { Walk: { 0: 1, 1: 0 }, Run: { 0: 2, 1: 2 } };
  const isAt = (place: number): Property =>
    eventually(seen, ({ walker }) => walker.includes(place));
  const properties = { kept: isAt(2), broken: isAt(3) };
  const plain = await check(walkOn({ edges, walkers: 2, properties }));
  const scenario = { symmetric: true } as const;
  const symmetric = await check(walkOn({ edges, walkers: 2, properties, scenario }));
  expect(symmetric.states).toBeLessThan(plain.states);
  expect(symmetric.properties).toEqual(plain.properties);
  expect(symmetric.properties.map(({ status }) => status)).toEqual(["holds", "violated"]);
});
