import { expect, test } from "vitest";
import type { RaceOptions } from "../../../checks/sim.ts";
import { parseReplayToken, tokenOf } from "../../../checks/sim/kernel/token.ts";
import { createTrial } from "../../../checks/sim/kernel/trial.ts";
import { BackgroundWork } from "../../../checks/sim/serial/background.ts";
import { flattenRows } from "../../../checks/sim/serial/cells.ts";
import { SerialOrders } from "../../../checks/sim/serial/serial-orders.ts";
import { raceSettingsOf } from "../../../checks/sim/serial/trials.ts";

type Tables = Record<string, object[]>;
const REQUESTS = { a: () => {}, b: () => {} };

const outcomeOf = (tables: Tables, body?: unknown) => ({
  seed: 1,
  replies: [{ status: 200, body }, { status: 200 }],
  states: [[], [], flattenRows(Object.entries(tables), [])],
  keys: new Map([["orders.id", { hasSequence: true, parent: null }]]),
  statements: [],
  readKeys: [[], []],
  hadFault: false,
  clock: { shift: 0, length: 0 },
});

const ordersOf = (repeats: Tables[], options: RaceOptions = {}) =>
  new SerialOrders(
    createTrial("race", ["a", "b"]),
    raceSettingsOf(REQUESTS, options),
    [{ order: [0, 1], outcomes: repeats.map((tables) => outcomeOf(tables)) }],
    new BackgroundWork([], []),
  );

const uuid = (n: number) => `0000000${n}-0000-4000-8000-000000000000`;

test.each([
  ["a column without a foreign key", (id: number) => ({ order_id: id })],
  ["a field of JSON", (id: number) => ({ meta: { orderIds: [`${id}`] } })],
  ["a UUID", (id: number) => ({ of: uuid(id) })],
])("a reference in %s is renamed with its parent", (_, reference) => {
  const tables = (ids: number[], parents = ids) => ({
    orders: ids.map((id, name) => ({ id, uuid: uuid(id), name })),
    items: parents.map((id, name) => ({ ...reference(id), name })),
  });
  const orders = ordersOf([tables([1, 2]), tables([3, 4])]);

  expect(orders.doubt).toBeNull();
  expect(orders.violationIn(outcomeOf(tables([7, 5])))).toBeNull();
  for (const parents of [
    [5, 7],
    [7, 7],
    [7, 9],
  ])
    expect(orders.violationIn(outcomeOf(tables([7, 5], parents)))).not.toBeNull();
});

test("rows that differ only in their ids are told apart by what they refer to", () => {
  const ring = (...next: number[]) => ({
    orders: next.map((order_id, at) => ({ id: at + 1, order_id })),
  });
  const orders = ordersOf([ring(2, 3, 4, 1), ring(2, 3, 4, 1)]);

  expect(orders.violationIn(outcomeOf(ring(4, 1, 2, 3)))).toBeNull();
  expect(orders.violationIn(outcomeOf(ring(2, 1, 4, 3)))).not.toBeNull();
});

test("the stable values and the nulls of a volatile column are compared", () => {
  const tables = (...values: unknown[]) => ({
    settings: values.map((value, key) => ({ key, value })),
  });
  const orders = ordersOf([tables("dark", "x"), tables("dark", "y")]);

  expect([...orders.ignored]).toEqual([["settings.value", "generated"]]);
  expect(orders.violationIn(outcomeOf(tables("dark", "z")))).toBeNull();
  expect(orders.violationIn(outcomeOf(tables("light", "z")))).not.toBeNull();
  expect(orders.violationIn(outcomeOf(tables("dark", null)))).not.toBeNull();
});

test("a time that is drawn at random is not compared", () => {
  const tables = (hour: number) => ({ jobs: [{ due: `2024-01-01T${hour}:00:00Z` }] });
  const orders = ordersOf([tables(10), tables(14)]);

  expect(orders.doubt).toBeNull();
  expect(orders.violationIn(outcomeOf(tables(20)))).toBeNull();
});

test("a volatile decimal is ignored, whether or not a double holds it", () => {
  const tables = (score: unknown) => ({ jobs: [{ score }] });
  expect(ordersOf([tables(0.5), tables("0.33333333333333333333")]).doubt).toBeNull();
});

test("bodies are compared only on request", () => {
  const violation = (options: RaceOptions) =>
    ordersOf([{}, {}], options).violationIn(outcomeOf({}, 7));

  expect(violation({})).toBeNull();
  expect(violation({ bodies: true })?.differences[0]).toMatch("body = 7 instead of null");
  expect(violation({ bodies: true, ignore: ["a.body"] })).toBeNull();
});

test("a refused request that has an effect is shown with its status", () => {
  const outcome = {
    ...outcomeOf({ tags: [{ n: 1 }] }),
    replies: [{ status: 200 }, { status: 409 }],
  };
  expect(ordersOf([{}, {}]).violationIn(outcome)?.differences).toContain(
    "b got 409, so it should have had no effect",
  );
});

test("a token keeps its requests", () => {
  for (const token of ["1; retry pay", "1; patient pay", "v2; 7; race sign up+pay; send 2 #1=4"])
    expect(tokenOf(parseReplayToken(token))).toBe(token);
  expect(parseReplayToken("5; serial pay")).toEqual(parseReplayToken("5; patient pay"));
  expect(() => parseReplayToken("1; race pay")).toThrow("is no deviation");
});

test.each([
  [{}, {}, "no request to try"],
  [{ "a+b": () => {} }, {}, "is no name"],
  [{ a: "/" }, {}, "expected requests"],
  [REQUESTS, { retries: ["c"] }, "unknown request"],
  [REQUESTS, { quiet: 0 }, "quiet"],
])("w.races refuses %o with %o", (requests, options, message) => {
  expect(() => raceSettingsOf(requests, options)).toThrow(message);
});
