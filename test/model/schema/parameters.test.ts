import { describe, expect, test } from "vitest";
import {
  parametersOf,
  rangesOf,
  textToParameter,
} from "../../../checks/model/instance/parameters.ts";
import { shapeOf } from "../../../checks/model/schema/read.ts";
import { int, list, type Model, Schema as S } from "../../../models/language/protocol.ts";
import { thrownBy } from "./rich.ts";

const modelOf = (parameters: S.Schema.AnyNoContext, defaults?: Model["defaults"]): Model => ({
  name: "oral-messages",
  source: "A paper.",
  vocabulary: { parameters, roles: {} },
  ...(defaults === undefined ? {} : { defaults }),
  population: () => ({}),
  initial: {},
  rules: {},
  properties: {},
  scenarios: {},
  bugs: {},
});

const Parameters = S.Struct({
  nodes: int(3, 7),
  traitors: int(0, "nodes"),
  m: int(0, 3),
  order: S.Literal("attack", "retreat"),
  signed: S.Boolean,
  label: S.optional(S.String),
  weights: S.optional(list(int(1, 9), 3)),
}).pipe(S.filter(({ nodes, m }) => m < nodes - 1 || "m is too large for so few nodes"));

const model = modelOf(Parameters, {
  m: (given) => ("traitors" in given ? given.traitors : 0),
});
const names = "nodes, traitors, m, order, signed, label, weights";
const given = { nodes: 4, traitors: 1, order: "attack", signed: false };

describe("parameters", () => {
  test("come from the command line, then the scenario, then defaults", () => {
    expect(parametersOf(model, given, {})).toEqual({ ...given, m: 1 });
    expect(parametersOf(model, given, { traitors: 2 })).toEqual({ ...given, traitors: 2, m: 2 });
    expect(parametersOf(model, given, { m: 0, weights: [1, 2] })).toEqual({
      ...given,
      m: 0,
      weights: [1, 2],
    });
  });

  test("have defaults that may depend on earlier defaults", () => {
    const Sizes = S.Struct({ nodes: int(1, 9), quorum: int(1, 9), commit: int(1, 9) });
    const quorum = (from: object) => Math.ceil((from as { nodes: number }).nodes / 2);
    const commit = (from: object) => (from as { quorum: number }).quorum;
    const chained = modelOf(Sizes, { quorum, commit });
    expect(parametersOf(chained, { nodes: 6 }, {})).toEqual({ nodes: 6, quorum: 3, commit: 3 });
    expect(parametersOf(chained, { nodes: 6 }, { quorum: 5 })).toMatchObject({ commit: 5 });
    expect(thrownBy(() => parametersOf(modelOf(Sizes, { commit, quorum }), { nodes: 6 }, {}))).toBe(
      "InvalidModel: it throws: the default of quorum comes later",
    );
  });

  test("have defaults that may replace a threshold, or read one", () => {
    const Sizes = S.Struct({ nodes: int(1, 9), quorum: int(1, 9), commit: int(1, 9) });
    const sizes = (defaults: Model["defaults"]) => {
      const thresholds = { quorum: "> n / 2", commit: "quorum" };
      const derived = { ...modelOf(Sizes, defaults), thresholds };
      const scenarios = { six: { parameters: { nodes: 6 } } };
      return parametersOf({ ...derived, scenarios }, { nodes: 6 }, {});
    };
    expect(sizes({})).toEqual({ nodes: 6, quorum: 4, commit: 4 });
    expect(sizes({ quorum: () => 2 })).toEqual({ nodes: 6, quorum: 2, commit: 2 });
    const commit = (from: object) => (from as { quorum: number }).quorum + 1;
    expect(sizes({ commit })).toEqual({ nodes: 6, quorum: 4, commit: 5 });
  });

  test("can be used as range bounds, with an optional offset", () => {
    const shapeFor = (min: string, max: string): unknown =>
      shapeOf(int(min, max), { nodes: 4, "a-b": 2 });
    expect(shapeFor("nodes - 3", "nodes+1")).toEqual({ kind: "int", min: 1, max: 5 });
    expect(shapeFor("a-b", "a-b - 1 + 2")).toEqual({ kind: "int", min: 2, max: 3 });
    expect(thrownBy(() => shapeFor("node + 1", "nodes"))).toBe(
      'UsageError: unknown parameter "node"; did you mean "nodes"? (known: nodes, a-b)',
    );
  });

  test("are not modified in place", () => {
    const frozen = Object.freeze({ ...given });
    parametersOf(model, frozen, Object.freeze({ nodes: 5 }));
    expect(frozen).toEqual(given);
  });

  const wrong: readonly [object, string][] = [
    [{ nodes: 2 }, "parameter nodes: expected a whole number from 3 to 7, actual 2"],
    [{ traitors: 5 }, "parameter traitors: expected a whole number from 0 to 4, actual 5"],
    [{ m: 4 }, "parameter m: expected a whole number from 0 to 3, actual 4"],
    [{ traitors: 4 }, "parameter m: expected a whole number from 0 to 3, actual 4"],
    [{ order: "atack" }, 'parameter order: expected "attack" | "retreat", actual "atack"'],
    [{ weights: [1, 10] }, "parameter weights[1]: expected a whole number from 1 to 9, actual 10"],
    [
      { node: 4 },
      `unknown parameter "node" of oral-messages; did you mean "nodes"? (known: ${names})`,
    ],
    [
      { m: 3 },
      "nodes 4, traitors 1, order attack, signed false, m 3: m is too large for so few nodes",
    ],
  ];
  test.each(wrong)("%j are rejected in one sentence", (replaced, message) => {
    expect(thrownBy(() => parametersOf(model, given, replaced))).toBe(`UsageError: ${message}`);
  });

  test("that are invalid in the scenario are also reported by name", () => {
    expect(thrownBy(() => parametersOf(model, { ...given, nodes: 9 }, {}))).toBe(
      "UsageError: parameter nodes: expected a whole number from 3 to 7, actual 9",
    );
    expect(thrownBy(() => parametersOf(model, { nodes: 4, traitors: 1, signed: true }, {}))).toBe(
      'UsageError: parameter order is missing: expected "attack" | "retreat"',
    );
  });

  test("whose filter throws make the model invalid", () => {
    const throwing = modelOf(S.Struct({}).pipe(S.filter(() => JSON.parse("{"))));
    expect(thrownBy(() => parametersOf(throwing, {}, {}))).toMatch(/^InvalidModel: .*JSON/);
  });

  test("that contradict each other are listed if the filter has no message", () => {
    const silent = modelOf(
      S.Struct({ a: int(0, 3), b: int(0, 3) }).pipe(S.filter(({ a, b }) => a < b)),
    );
    expect(thrownBy(() => parametersOf(silent, { a: 2, b: 1 }, {}))).toBe(
      "UsageError: a 2, b 1: these values are incompatible",
    );
  });
});

test("parameter ranges are listed in command-line syntax", () => {
  expect(rangesOf(model).map(({ name, range }) => `${name} ${range}`)).toEqual([
    "nodes 3..7",
    "traitors 0..nodes",
    "m 0..3",
    "order attack | retreat",
    "signed false | true",
    "label a string",
    "weights a list",
  ]);
  expect(
    rangesOf(model)
      .filter((range) => range.default)
      .map(({ name }) => name),
  ).toEqual(["m"]);
  expect(rangesOf(modelOf(S.Struct({ a: S.Int.pipe(S.nonNegative()), b: S.Int })))).toEqual([
    { name: "a", range: "0..", default: false },
    { name: "b", range: "..", default: false },
  ]);
});

describe("a parameter on the command line", () => {
  const read: readonly [string, string, unknown][] = [
    ["nodes", "5", 5],
    ["nodes", "05", 5],
    ["order", "attack", "attack"],
    ["signed", "true", true],
    ["traitors", "6", 6],
    ["label", "12", "12"],
    ["label", "true", "true"],
    ["m", "-0", 0],
  ];
  test.each(read)("is parsed: %s=%s", (name, text, value) => {
    expect(textToParameter(model, name, text)).toStrictEqual(value);
  });

  const refused: readonly [string, string, string][] = [
    ["nodes", "2", "parameter nodes: expected a whole number from 3 to 7, actual 2"],
    ["nodes", "", 'parameter nodes: expected a whole number from 3 to 7, actual ""'],
    ["nodes", "4.0", 'parameter nodes: expected a whole number from 3 to 7, actual "4.0"'],
    ["nodes", "0x4", 'parameter nodes: expected a whole number from 3 to 7, actual "0x4"'],
    ["m", "1e0", 'parameter m: expected a whole number from 0 to 3, actual "1e0"'],
    ["traitors", "-1", "parameter traitors: expected a whole number of at least 0, actual -1"],
    ["order", "Attack", 'parameter order: expected "attack" | "retreat", actual "Attack"'],
    ["signed", "yes", 'parameter signed: expected false | true, actual "yes"'],
    [
      "singed",
      "yes",
      `unknown parameter "singed" of oral-messages; did you mean "signed"? (known: ${names})`,
    ],
  ];
  test.each(refused)(
    "is rejected with a list of the valid values: %s=%s",
    (name, text, message) => {
      expect(thrownBy(() => textToParameter(model, name, text))).toBe(`UsageError: ${message}`);
    },
  );
});
