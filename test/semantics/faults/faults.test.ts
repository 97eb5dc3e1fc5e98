/** Tests crashes, fault budgets, and limits on timers and requests. */
import { describe, expect, it } from "vitest";
import { check, UsageError } from "../../../checks/index.ts";
import {
  always,
  become,
  int,
  list,
  Schema as S,
  sometimes,
  vocabulary,
  type Faults,
} from "../../../models/language/protocol.ts";
import { counted, counter, searchCounts, graph, mail, stepsOf } from "../../support/toys.ts";

describe("a total budget of crashes", () => {
  it("lets any nodes crash until it is used up", async () => {
    expect(await searchCounts(graph({}, { walkers: 3 }))).toEqual([1, 1, 1]);
    expect(await searchCounts(graph({}, { walkers: 3, faults: { crash: 1 } }))).toEqual([4, 4, 2]);
    expect(await searchCounts(graph({}, { walkers: 3, faults: { crash: 2 } }))).toEqual([7, 10, 3]);
  });

  it("crashes each node at most once, even if it exceeds the number of nodes", async () => {
    expect(await searchCounts(graph({}, { walkers: 2, faults: { crash: 9 } }))).toEqual([4, 5, 3]);
  });

  it("stops a node permanently: it accepts no more requests", async () => {
    // Four states (up or down, at a or b), linked by two crashes and one move.
    expect(await searchCounts(graph({ a: ["b"] }, { faults: { crash: 1 } }))).toEqual([4, 4, 3]);
  });
});

describe("a budget of crashes by role", () => {
  const teams = vocabulary({
    parameters: S.Struct({}),
    roles: { red: { state: S.Struct({}) }, blue: { state: S.Struct({}) } },
  });
  const team = (crash: NonNullable<Faults["crash"]>) =>
    teams.model({
      name: "teams",
      source: "a game",
      population: () => ({ red: 2, blue: 2 }),
      initial: { red: () => [become({})], blue: () => [become({})] },
      rules: { red: teams.rules.red({}), blue: teams.rules.blue({}) },
      properties: {},
      scenarios: { only: { parameters: {}, faults: { crash } } },
      bugs: {},
    });

  it("is spent by nodes of that role alone", async () => {
    expect(await searchCounts(team({ red: 1 }))).toEqual([3, 3, 2]);
    expect(await searchCounts(team({ red: 1, blue: 2 }))).toEqual([12, 21, 4]);
  });

  it("is rejected for an unknown role", async () => {
    const result = check(team({ green: 1 }));
    await expect(result).rejects.toThrow(
      /^scenario only: faults\.crash: unknown name "green" \(known: red, blue\)$/,
    );
  });

  it.each([-1, 1.5, Number.NaN])("is rejected if it is %d", async (amount) => {
    await expect(check(team(amount))).rejects.toThrow(
      /^scenario only: faults\.crash: expected a whole number/,
    );
  });
});

describe("messages to a node that is down", () => {
  const { model, observe, rules, to } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      sender: { state: S.Struct({ left: int(0, 2) }), requests: { Post: {} } },
      reader: {
        state: S.Struct({ log: list(int(0, 2), 2) }),
        receives: { Note: { n: int(0, 2) } },
      },
    },
  });
  const status = observe({
    sender: ({ left }) => left,
    reader: ({ log }, { up, inboxEmpty }) => ({ read: log.length, up, inboxEmpty }),
  });
  const posts = model({
    name: "posts",
    source: "a letter",
    population: () => ({ sender: 1, reader: 1 }),
    initial: { sender: () => [become({ left: 2 })], reader: () => [become({ log: [] })] },
    rules: {
      sender: rules.sender({
        Post: ({ left }, _, { nodes }) =>
          left > 0 ? become({ left: left - 1 }, to(nodes.reader, "Note", { n: left })) : null,
      }),
      reader: rules.reader({ Note: ({ log }, { n }) => become({ log: [...log, n] }) }),
    },
    properties: {
      "keeps-nothing-unsent": always(status, ({ sender, reader }) =>
        reader.every(({ read, inboxEmpty }) => read + (inboxEmpty ? 0 : 1) <= 2 - sender[0]!),
      ),
      "finds-mail-though-down": sometimes(status, ({ sender, reader }) =>
        reader.some(
          ({ read, up, inboxEmpty }) => sender[0] === 0 && read === 0 && !up && !inboxEmpty,
        ),
      ),
      "down-with-an-empty-inbox": sometimes(status, ({ reader }) =>
        reader.some(({ up, inboxEmpty }) => !up && inboxEmpty),
      ),
    },
    scenarios: {
      crash: { parameters: {}, faults: { crash: { reader: 1 } } },
      calm: { parameters: {}, outOfReach: ["finds-mail-though-down", "down-with-an-empty-inbox"] },
    },
    bugs: {},
  });

  it("stay in its inbox", async () => {
    // With 0, 1 or 2 messages sent and any of them delivered in either order, there are 1 + 2 + 5
    // states with the receiver up, and as many with it down.
    const report = await check(posts, { scenario: "crash" });
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 16, depth: 6 });
  });

  it("do not occur without a crash", async () => {
    const report = await check(posts, { scenario: "calm" });
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 8, depth: 5 });
  });
});

describe("an unlimited budget", () => {
  it("allows a fault any number of times, and adds no states by itself", async () => {
    const lost = await searchCounts(mail([[1, 1, 1]], { faults: { drop: Infinity } }));
    // Each of the three copies is delivered, lost or in flight.
    expect(lost).toEqual([10, 13, 4]);
    // A finite budget adds the number of losses to the state, but here the rest of the state
    // determines that number.
    expect(await searchCounts(mail([[1, 1, 1]], { faults: { drop: 3 } }))).toEqual(lost);
  });

  it("is reported if it is never used", async () => {
    const { vacuity } = await check(mail([], { faults: { drop: Infinity } }));
    expect(vacuity).toEqual(["the budget of drop is never used"]);
  });
});

describe("a limit on a timer or request", () => {
  it("bounds the number of times that a request or timer fires", async () => {
    expect(await searchCounts(counter({ add: 9 }))).toEqual([10, 10, 10]);
    expect(await searchCounts(counter({ add: 9, limits: { Add: 3 } }))).toEqual([4, 4, 4]);
    expect(await searchCounts(counter({ tick: 9, limits: { Tick: 3 } }))).toEqual([4, 4, 4]);
  });

  it("is shared by all nodes", async () => {
    expect(await searchCounts(counter({ nodes: 2, add: 9, limits: { Add: 3 } }))).toEqual([
      10, 13, 4,
    ]);
  });

  it("applies to one input and leaves the others unlimited", async () => {
    const report = await check(counter({ add: 9, tick: 9, limits: { Tick: 1 } }));
    // States: counter values 0 to 9 before the one permitted timer step, and 1 to 9 after it.
    expect(report).toMatchObject({ states: 19, generated: 1 + 9 + 9 + 8, depth: 10 });
  });

  it("is part of the state, even where an action changes nothing else", async () => {
    expect(await searchCounts(graph({ a: ["a"] }, { limits: { Go: 2 } }))).toEqual([3, 3, 3]);
  });

  it("forbids the action if it is 0, also in replays", async () => {
    expect(await searchCounts(graph({ a: ["b"] }, { limits: { Go: 0 } }))).toEqual([1, 1, 1]);
    const low = always(counted, ({ counter: counts }) => counts[0]! < 2);
    const report = await check(
      counter({ add: 9, tick: 9, limits: { Tick: 1, Add: 1 }, properties: { low } }),
    );
    expect(stepsOf(report)).toEqual(["counter timer Tick", "counter request Add"]);
  });

  it("reports the rule as never firing if it is 0", async () => {
    const { rules } = await check(counter({ add: 9, tick: 9, limits: { Tick: 0, Add: 1 } }));
    expect(rules).toEqual([
      { rule: "counter.Tick", fired: false, times: 0, depth: null, declined: 0 },
      { rule: "counter.Add", fired: true, times: 1, depth: 1, declined: 0 },
    ]);
  });

  it('is independent of crash faults, even for a request named "crash"', async () => {
    const { model, rules } = vocabulary({
      parameters: S.Struct({}),
      roles: { car: { state: S.Struct({ dents: int(0, 9) }), requests: { crash: {} } } },
    });
    const cars = model({
      name: "cars",
      source: "a road",
      population: () => ({ car: 1 }),
      initial: { car: () => [become({ dents: 0 })] },
      rules: {
        car: rules.car({ crash: ({ dents }) => (dents < 9 ? become({ dents: dents + 1 }) : null) }),
      },
      properties: {},
      scenarios: {
        both: { parameters: {}, limits: { crash: 2 }, faults: { crash: 1 } },
        dented: { parameters: {}, faults: { crash: 1 } },
        limited: { parameters: {}, limits: { crash: 2 } },
      },
      bugs: {},
    });
    expect(await searchCounts(cars, { scenario: "both" })).toEqual([6, 6, 4]);
    expect(await searchCounts(cars, { scenario: "dented" })).toEqual([20, 20, 11]);
    expect(await searchCounts(cars, { scenario: "limited" })).toEqual([3, 3, 3]);
  });

  it("is rejected for anything but a timer or request", async () => {
    const result = check(mail([[1]], { limits: { Note: 1 } }));
    await expect(result).rejects.toThrow(UsageError);
  });
});
