import { describe, expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import { arrayKindsOf } from "../../checks/model/schema/arrays.ts";
import { shapeOf } from "../../checks/model/schema/read.ts";
import { CounterexampleSchema as Counterexample } from "../../checks/results/trace.ts";
import { plainTraceText } from "../../checks/reports/trace/counterexample-text.ts";
import { valueDifferences } from "../../checks/reports/trace/differences.ts";
import { mermaidText } from "../../checks/reports/trace/mermaid.ts";
import { changesText } from "../../checks/reports/trace/phrases.ts";
import type { Json } from "../../checks/results/report.ts";
import { always, become, int, Schema as S, vocabulary } from "../../models/language/protocol.ts";
import { decoderOf } from "../../models/language/schema-codec.ts";

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: { one: { state: S.Struct({ row: S.Array(int(0, 9)) }), requests: { Go: {} } } },
});
const rows = observe({ one: ({ row }) => row });

/** Toy model whose single step changes the last item of a list. */
const holdsList = model({
  name: "holds-list",
  source: "none",
  population: () => ({ one: 1 }),
  initial: { one: () => [become({ row: [1, 2, 3] })] },
  rules: { one: rules.one({ Go: () => become({ row: [1, 2, 5] }) }) },
  properties: { never: always(rows, ({ one }) => one.every((row) => row[2] !== 5)) },
  scenarios: { only: { parameters: {} } },
});

describe("a diff of two states", () => {
  it("is empty for equal states", () => {
    expect(valueDifferences({ a: [1, { b: 2 }] }, { a: [1, { b: 2 }] })).toEqual([]);
    expect(changesText({ a: 1 }, { a: 1 })).toBeNull();
  });

  it("gives the path of each change, with the value before and after", () => {
    expect(
      valueDifferences(
        { phase: "working", at: { x: 1, y: 2 } },
        { phase: "prepared", at: { x: 1, y: 3 } },
      ),
    ).toEqual([
      { path: "phase", before: "working", after: "prepared", added: [], removed: [] },
      { path: "at.y", before: 2, after: 3, added: [], removed: [] },
    ]);
  });

  it("lists the members that were added and removed", () => {
    expect(valueDifferences({ yes: ["p1", "p3"] }, { yes: ["p2", "p3"] })).toEqual([
      { path: "yes", before: ["p1", "p3"], after: ["p2", "p3"], added: ["p2"], removed: ["p1"] },
    ]);
  });

  it.each<[string, Json, Json, string]>([
    ["a field", { phase: "a" }, { phase: "b" }, "phase: a -> b"],
    ["a state without fields", "idle", "busy", "state: idle -> busy"],
    ["a set that grows", { yes: ["p1"] }, { yes: ["p1", "p2"] }, "yes: + p2"],
    ["a set that shrinks", { yes: ["p1", "p2"] }, { yes: ["p2"] }, "yes: - p1"],
    ["a set with other members", { yes: ["p1"] }, { yes: ["p2"] }, "yes: [p1] -> [p2]"],
    ["a list with equal members", { log: [1, 1] }, { log: [1, 1, 1] }, "log: + 1"],
    ["a list that loses its head", { log: [1, 2, 1] }, { log: [2, 1] }, "log: - 1"],
    ["a list in another order", { log: [1, 2] }, { log: [2, 1] }, "log: [1, 2] -> [2, 1]"],
    [
      "a list of equal members that shrinks",
      { log: [1, 1, 2] },
      { log: [1, 1] },
      "log: [1, 1, 2] -> [1, 1]",
    ],
    ["a record that is appended", { log: [] }, { log: [{ term: 1 }] }, "log: + {term: 1}"],
    [
      "a map",
      {
        heard: [
          ["p1", 3],
          ["p2", 4],
        ],
      },
      {
        heard: [
          ["p1", 5],
          ["p2", 4],
        ],
      },
      "heard.p1: 3 -> 5",
    ],
    [
      "a key of a map",
      { heard: [["p1", 3]] },
      {
        heard: [
          ["p1", 3],
          ["p2", 1],
        ],
      },
      "heard.p2: nothing -> 1",
    ],
    ["a field that is gone", { tag: "a", x: 1 }, { tag: "b" }, "tag: a -> b; x: 1 -> nothing"],
    ["two fields", { a: 1, b: { c: 2 } }, { a: 2, b: { c: 3 } }, "a: 1 -> 2; b.c: 2 -> 3"],
    [
      "many members",
      { yes: [] },
      { yes: [1, 2, 3, 4, 5, 6, 7, 8] },
      "yes: + 1, + 2, + 3, + 4, + 5, + 6, … 2 more",
    ],
  ])("is readable for %s", (_, before, after, text) => {
    expect(changesText(before, after)?.replaceAll("\u00a0", " ")).toBe(text);
  });
});

describe("a diff with known kinds of arrays", () => {
  const state = S.Struct({
    row: S.Array(int(0, 9)),
    pair: S.Tuple(int(0, 9), S.Array(S.String)),
    votes: S.ReadonlySet(int(0, 9)),
    seen: S.ReadonlyMap({ key: S.String, value: S.Struct({ log: S.Array(int(0, 9)) }) }),
    byName: S.Record({ key: S.String, value: S.Array(int(0, 9)) }),
    links: S.ReadonlySet(S.Tuple(S.String, int(0, 9))),
  });
  const kinds = arrayKindsOf(shapeOf(state, {}));
  const log = (...items: readonly number[]) => ({ log: items });

  it.each<[string, Json, Json, string]>([
    ["an item of a list", { row: [1, 2, 3] }, { row: [1, 2, 5] }, "row[2]: 3 -> 5"],
    ["the end of a list", { row: [1, 2, 3] }, { row: [1, 2] }, "row[2]: 3 -> nothing"],
    ["an appended item", { row: [1, 2] }, { row: [1, 2, 2] }, "row: + 2"],
    ["the head of a list", { row: [1, 2, 3] }, { row: [2, 3] }, "row: - 1"],
    ["a replaced list", { row: [1, 2, 3] }, { row: [3, 4] }, "row: [1, 2, 3] -> [3, 4]"],
    ["members of a set", { votes: [1, 2, 3] }, { votes: [1, 2, 5] }, "votes: + 5, - 3"],
    [
      "an item of a nested list",
      { pair: [1, ["a", "b"]] },
      { pair: [1, ["a", "c"]] },
      "pair[1][1]: b -> c",
    ],
    [
      "the first key of a map",
      { seen: [] },
      { seen: [["a", log(1)]] },
      "seen.a: nothing -> {log: [1]}",
    ],
    [
      "the last key of a map",
      { seen: [["a", log(1)]] },
      { seen: [] },
      "seen.a: {log: [1]} -> nothing",
    ],
    [
      "a list item inside a map",
      { seen: [["a", log(1, 2)]] },
      { seen: [["a", log(1, 3)]] },
      "seen.a.log[1]: 2 -> 3",
    ],
    [
      "a list item inside a record",
      { byName: { x: [1, 2] } },
      { byName: { x: [4, 2] } },
      "byName.x[0]: 1 -> 4",
    ],
    [
      "pairs in a set",
      { links: [["a", 1]] },
      {
        links: [
          ["a", 1],
          ["b", 2],
        ],
      },
      "links: + [b, 2]",
    ],
  ])("is readable for %s", (_, before, after, text) => {
    expect(changesText(before, after, kinds)?.replaceAll("\u00a0", " ")).toBe(text);
  });

  it("gets the kinds from the trace, also when that is read from a file", async () => {
    const { counterexample } = await check(holdsList);
    const trace = counterexample!;
    expect(trace.arrays).toEqual({ one: { row: "list" } });
    const words = { title: "counterexample", end: "violates never" };
    expect(plainTraceText(trace, words, false)).toContain("row[2]: 3 -> 5");
    expect(mermaidText(trace, "t", "e")).toContain("row[2]: 3 -#62; 5");
    const read = decoderOf(Counterexample)(JSON.parse(JSON.stringify(trace)));
    expect(plainTraceText(read, words, false)).toBe(plainTraceText(trace, words, false));
  });
});
