/** The default cap on watch events prunes only models whose events really grow. */
import { describe, expect, it } from "vitest";
import { check, diagnose } from "../../../checks/index.ts";
import { adviceText } from "../../../checks/reports/check/advice-text.ts";
import { boundsOf } from "../../../checks/reports/check/bounds-text.ts";
import { causeLines } from "../../../checks/reports/check/diagnosis-text.ts";
import {
  always,
  become,
  countdown,
  eventually,
  int,
  type Model,
  type Scenario,
  Schema as S,
  timeout,
  vocabulary,
} from "../../../models/language/protocol.ts";
import controller from "../../models/language/store-controller.ts";
import { db, endsOf } from "../../models/language/store-scripts.ts";

/** A user writes 1, 2 and so on up to `last`, and may then start again. A cache watches. */
const following = (last: number, { repeats = false, lag = 99, scenario = {} } = {}): Model => {
  const state = S.Struct({ value: int(0, last) });
  const { model, observe, stores, to } = vocabulary({
    parameters: S.Struct({}),
    stores: { store: { key: S.Literal("k"), value: int(0, last) } },
    roles: { user: { state, receives: { Start: {} } }, cache: { state } },
  });
  const write = (value: number) => stores.store.write("k", value > last ? 1 : value);
  const values = observe({ user: ({ value }) => value, cache: ({ value }) => value });
  return model({
    name: "following",
    source: "a test",
    population: () => ({ user: 1, cache: 1 }),
    initial: {
      store: () => [],
      user: () => [become({ value: 0 })],
      cache: () => [become({ value: 0 }, stores.store.watch())],
    },
    rules: {
      user: {
        Start: (node) => become(node, write(1)),
        Written: (_, { value }) =>
          value < last || repeats ? become({ value }, write(value + 1)) : become({ value }),
      },
      cache: {
        Watching: (node, _, { nodes }) => become(node, to(nodes.user, "Start")),
        Changed: (_, { changes: [{ value = 0 }] }) => become({ value }),
      },
    },
    properties: {
      near: always(values, ({ user, cache }) => user[0]! - cache[0]! <= lag),
      follows: eventually(values, ({ cache }) => cache[0] === last),
    },
    scenarios: { only: { parameters: {}, ...scenario } },
  });
};

describe("a finite model", () => {
  it.for([7, 30])("with %i writes gets the result of an uncapped search", async (writes) => {
    const model = following(writes);
    const report = await check(model);
    const { states } = await check(following(writes, { scenario: { caps: { events: writes } } }));
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states, cut: 0 });
    expect(boundsOf(model, report).join()).not.toContain("watch events in flight");
  });

  it.for([false, true])("has a violation beyond the cap, with reduce: %s", async (reduce) => {
    const report = await check(following(9, { lag: 8 }), { reduce, properties: ["near"] });
    expect(report.property).toBe("near");
  });

  it("keeps a violation beyond the cap if a limit stops the search that continues", async () => {
    const options = { reduce: true, goOn: true, maxStates: 600 };
    expect((await check(following(30, { lag: 8 }), options)).property).toBe("near");
  });

  it("keeps a cap that its author has set", async () => {
    const report = await check(following(7, { scenario: { caps: { events: 6 } } }));
    expect(report).toMatchObject({ verdict: "vacuous", cutBy: ["caps.events"] });
  });

  it("keeps the capped result if a limit stops the uncapped search", async () => {
    const { states } = await check(following(30, { scenario: { caps: { events: 6 } } }));
    expect(await check(following(30), { maxStates: states + 100 })).toMatchObject({
      states,
      stopped: null,
      cutBy: ["caps.events"],
    });
  });
});

it.for([false, true])("events that grow keep the cap, with reduce: %s", async (reduce) => {
  const model = following(1, { repeats: true });
  const report = await check(model, { reduce });
  expect(report).toMatchObject({ verdict: "vacuous", cutBy: ["caps.events"] });
  expect(boundsOf(model, report)).toContain("at most 6 watch events in flight to a node");
  expect(adviceText(report).join()).toContain("caps.events");
  expect(adviceText(report).join()).not.toContain("latest");
});

it("a writer with a long cycle keeps the cap without an uncapped search", async () => {
  // An uncapped search would find that the cache lags by more than 11.
  const model = following(12, { repeats: true, lag: 11 });
  const report = await check(model, { reduce: true, properties: ["near"] });
  expect(report).toMatchObject({ stopped: null, cutBy: ["caps.events"] });
});

it("only the bounds that have pruned are named", async () => {
  const report = await check(following(5, { scenario: { caps: { inFlight: 3, copies: 2 } } }));
  expect(report.cutBy).toEqual(["caps.inFlight"]);
});

describe("partial-order reduction of a model that watches", () => {
  it("is not ruled out by the cap", async () => {
    const { fallbacks = [], uncappedEvents } = await check(controller, { reduce: true });
    expect(uncappedEvents).toBe(true);
    expect(JSON.stringify(fallbacks)).not.toContain("caps");
  });

  it.for(Object.keys(controller.bugs))("finds the bug %s", async (bug) => {
    expect((await check(controller, { bug, reduce: true })).property).toBe("converges");
  });

  it.for<NonNullable<Scenario["faults"]>>([
    {},
    { brokenWatch: 1 },
    { staleList: 1 },
    { lostReply: 1 },
    { crash: { reader: 1 }, restart: 1 },
  ])("loses no end of a run under %j", async (faults) => {
    const scripts = {
      reader: [db.list(), (after: number) => db.watch({ after }), db.read("a")],
      writer: [db.write("a", 1), db.delete("a")],
      restart: [db.watch()],
    };
    const ends = await endsOf(scripts, { faults });
    expect(await endsOf(scripts, { faults, reduce: true })).toEqual(ends);
  });
});

it("a diagnosis names the crash that lets heartbeats pile up", async () => {
  const { model, observe, to } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      leader: { state: S.Struct({ left: countdown(2) }), timers: { Tick: {} } },
      follower: { state: S.Struct({}), receives: { Beat: {} } },
    },
  });
  const heartbeats = model({
    name: "heartbeats",
    source: "a test",
    population: () => ({ leader: 1, follower: 1 }),
    initial: { leader: () => [become({ left: 2 })], follower: () => [become({})] },
    rules: {
      leader: {
        Tick: timeout(
          ({ left }) => left,
          (_, __, { nodes }) => become({ left: 2 }, to(nodes.follower, "Beat")),
        ),
      },
      follower: { Beat: (node) => become(node) },
    },
    properties: { leads: always(observe({ leader: (_, { up }) => up }), (up) => up.leader[0]!) },
    scenarios: { only: { parameters: {}, delay: 1, faults: { crash: { follower: 1 } } } },
  });
  const options = { maxStates: 500 };
  const report = await diagnose(heartbeats, options, await check(heartbeats, options));
  expect(causeLines(report).join("\n")).toMatch(/step \d+: follower crashes/);
});
