import { describe, expect, it } from "vitest";
import { validate } from "../../checks/index.ts";
import { int, Schema as S, vocabulary } from "../../models/language/protocol.ts";
import { put, register, validateNodes, write } from "./logs.ts";

const verdictOf = async (logs: Record<string, readonly object[]>) =>
  (await validateNodes(register, logs)).verdict;

/** One node with one timer. */
const modelOf = <State>(
  state: S.Schema<State>,
  first: State,
  tick: (node: State) => State | null,
) =>
  vocabulary({
    parameters: S.Struct({}),
    roles: { node: { state: state as never, timers: { Tick: {} } } },
  }).model({
    name: "ticker",
    source: "a test",
    population: () => ({ node: 1 }),
    initial: { node: () => [{ state: first, sends: [] }] },
    rules: { node: { Tick: (node: State) => tick(node) && { state: tick(node), sends: [] } } },
    properties: {},
    scenarios: { only: { parameters: {} } },
  } as never);

it.each([
  [{ a: 1, b: 1 }, "explained"],
  [Object.entries({ b: 1, a: 1 }), "explained"],
  [{ a: 1 }, "not-explained"],
  [{}, "not-explained"],
])("a record is compared whole, like any map: %j", async (votes, verdict) => {
  const state = S.Struct({ votes: S.Record({ key: S.String, value: int(0, 1) }) });
  const model = modelOf(state, { votes: {} }, () => ({ votes: { a: 1, b: 1 } }));
  const node = [{ on: "Tick", state: { votes } }];
  expect((await validateNodes(model, { node })).verdict).toBe(verdict);
});

it("a shown message may have the log's name of a node", async () => {
  const logs = { writer: [write], store: [put(1, { fields: { value: 1, by: "w" } })] };
  const mapping = { nodes: ["w"], shown: (fields: object) => ({ ...fields, by: "writer" }) };
  expect((await validateNodes(register, logs, { mapping })).verdict).toBe("explained");
});

describe("a discarded message", () => {
  const discarded = (value: number) => put(value, { discarded: true, state: { value: 0 } });

  it("changes nothing, but must have been sent", async () => {
    expect(await verdictOf({ writer: [write], store: [discarded(1)] })).toBe("explained");
    expect(await verdictOf({ writer: [write], store: [discarded(2)] })).toBe("not-explained");
  });

  it("cannot be a request", async () => {
    const logs = { writer: [{ ...write, discarded: true }] };
    await expect(verdictOf(logs)).rejects.toThrow("writer:1: discarded: Write is not a message");
  });
});

describe("an initial state in the log", () => {
  const initial = { initial: { sent: 40 }, state: { sent: 40 } };

  it("is where the node's run begins", async () => {
    expect(await verdictOf({ writer: [initial, write], store: [put(41)] })).toBe("explained");
  });

  it("is said to be trusted, and lets seq begin anywhere", async () => {
    const writer = [initial, write].map((line, at) => ({ ...line, seq: 70 + at }));
    expect((await validateNodes(register, { writer })).assumptions.slice(2, 4)).toEqual([
      "the initial state in the log is taken on trust",
      "no line is from store",
    ]);
  });

  it.each([
    [5, "explained"],
    [4, "violated"],
  ])("applies to all nodes at once: the store has %i", async (value, verdict) => {
    const lines = [
      { node: "writer", initial: { sent: 5, acked: 5 } },
      { node: "store", initial: { value } },
      { node: "writer", ...write },
    ];
    for (const mapping of [{}, { ordered: true }])
      expect((await validate(register, lines, { mapping })).verdict).toBe(verdict);
  });

  it("applies only from its line on, if that is late in an ordered log", async () => {
    const lines = [
      { node: "writer", initial: { sent: 5, acked: 5 } },
      { node: "writer", ...write },
      { node: "store", initial: { value: 5 } },
    ];
    const { verdict } = await validate(register, lines, { mapping: { ordered: true } });
    expect(verdict).toBe("violated");
  });

  it("follows no unlogged step, whose effect it would erase", async () => {
    const all = { writer: [{ initial: { sent: 0 } }], store: [put(1), put(1)] };
    expect((await validateNodes(register, all, { unlogged: ["Write"] })).verdict).toBe(
      "not-explained",
    );
  });

  it("is given whole if the state is a union", async () => {
    const state = S.Union(S.Struct({ idle: S.Literal(true) }), S.Struct({ count: int(0, 1) }));
    const counter = modelOf(state, { idle: true }, (node) =>
      "idle" in node ? null : { count: node.count + 1 },
    );
    const node = [{ initial: { count: 7 } }, { on: "Tick", state: { count: 8 } }];
    expect((await validateNodes(counter, { node })).verdict).toBe("explained");
  });

  it("cannot follow an event", async () => {
    await expect(verdictOf({ writer: [write, initial] })).rejects.toThrow(
      "writer:2: initial must precede the first event",
    );
  });
});

it("an ordered mapping refuses several files, whose lines have no common order", async () => {
  const logs = { writer: [write], store: [put(1)] };
  await expect(validateNodes(register, logs, { mapping: { ordered: true } })).rejects.toThrow(
    "expected one log, actual 2",
  );
});
