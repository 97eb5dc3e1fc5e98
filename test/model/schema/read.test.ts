import { describe, expect, test } from "vitest";
import { int, list, NodeId, Schema as S } from "../../../models/language/protocol.ts";
import { shapeOf, shapeOfFields } from "../../../checks/model/schema/read.ts";
import { thrownBy } from "./rich.ts";

const ANY = { min: Number.MIN_SAFE_INTEGER, max: Number.MAX_SAFE_INTEGER };
const node = { kind: "node" };
const whole = (min: number, max: number): object => ({ kind: "int", min, max });

describe("a schema is converted to a shape", () => {
  const cases: readonly [string, S.Schema.AnyNoContext, object][] = [
    ["a node", NodeId, node],
    ["a node with a further brand", NodeId.pipe(S.brand("Leader")), node],
    ["a range", int(0, 3), whole(0, 3)],
    ["a range of parameters", int("least", "ballots"), whole(1, 5)],
    ["a branded range", int(0, 3).pipe(S.brand("Term")), whole(0, 3)],
    [
      "a range that is narrowed",
      int(0, "ballots").pipe(S.lessThan(3), S.between(1, 9)),
      whole(1, 2),
    ],
    ["any whole number", S.Int, { kind: "int", ...ANY }],
    ["no sign", S.Int.pipe(S.nonNegative()), whole(0, ANY.max)],
    ["fractions for bounds", S.Int.pipe(S.between(-0.5, 2.5)), whole(0, 2)],
    ["an infinite bound", int(1, Infinity), whole(1, ANY.max)],
    [
      "the decoded side",
      S.transform(S.String, int(1, 2), { decode: Number, encode: String }),
      whole(1, 2),
    ],
    ["a boolean", S.Boolean, { kind: "literal", values: [false, true] }],
    [
      "literals",
      S.NullOr(S.Literal("a", 1, true)),
      { kind: "literal", values: ["a", 1, true, null] },
    ],
    [
      "one literal twice",
      S.Union(S.Literal("a"), S.Literal("a")),
      { kind: "literal", values: ["a"] },
    ],
    [
      "a union, literals first",
      S.Union(NodeId, S.Union(S.Literal("a"), int(0, 1)), S.Null),
      { kind: "union", members: [{ kind: "literal", values: ["a", null] }, node, whole(0, 1)] },
    ],
    [
      "a struct",
      S.Struct({
        a: S.optional(NodeId),
        b: S.optional(S.NullOr(S.Boolean)),
        c: int(0, 2),
      }),
      {
        kind: "struct",
        fields: [
          { name: "a", shape: node, optional: true },
          { name: "b", shape: { kind: "literal", values: [false, true, null] }, optional: true },
          { name: "c", shape: whole(0, 2), optional: false },
        ],
      },
    ],
    ["a list", S.Array(NodeId), { kind: "list", item: node, min: 0, max: ANY.max }],
    ["a list with an end", list(NodeId, 3), { kind: "list", item: node, min: 0, max: 3 }],
    [
      "a list as long as a parameter",
      list(NodeId, "ballots"),
      { kind: "list", item: node, min: 0, max: 5 },
    ],
    [
      "a list of such lists",
      list(list(S.ReadonlySet(NodeId), "ballots"), 2),
      {
        kind: "list",
        item: { kind: "list", item: { kind: "set", item: node }, min: 0, max: 5 },
        min: 0,
        max: 2,
      },
    ],
    [
      "a list with bounds",
      S.Array(NodeId).pipe(S.minItems(1), S.maxItems(2)),
      { kind: "list", item: node, min: 1, max: 2 },
    ],
    [
      "a list that is not empty",
      S.NonEmptyArray(NodeId),
      { kind: "list", item: node, min: 1, max: ANY.max },
    ],
    ["a tuple", S.Tuple(NodeId, int(0, 1)), { kind: "tuple", items: [node, whole(0, 1)] }],
    ["a set", S.ReadonlySet(NodeId), { kind: "set", item: node }],
    [
      "a map",
      S.ReadonlyMap({ key: NodeId, value: int(0, 1) }),
      { kind: "map", key: node, value: whole(0, 1), record: false },
    ],
    [
      "a record",
      S.Record({ key: NodeId, value: int(0, 1) }),
      { kind: "map", key: node, value: whole(0, 1), record: true },
    ],
    [
      "a record of literals",
      S.Record({ key: S.Literal("a"), value: NodeId }),
      { kind: "struct", fields: [{ name: "a", shape: node, optional: false }] },
    ],
  ];
  test.each(cases)("%s", (_, schema, shape) => {
    expect(shapeOf(schema, { least: 1, ballots: 5 })).toEqual(shape);
  });

  test("a record of fields becomes a struct", () => {
    expect(shapeOfFields({ by: NodeId }, {})).toEqual(shapeOf(S.Struct({ by: NodeId }), {}));
  });

  test("a filter is kept as a predicate, and bounds around it still apply", () => {
    const even = int(0, 9).pipe(
      S.filter((n) => n % 2 === 0, { description: "an even number" }),
      S.lessThan(5),
    );
    const shape = shapeOf(even, {});
    expect(shape).toMatchObject({ kind: "refined", of: whole(0, 4), expected: "an even number" });
    if (shape.kind !== "refined") return;
    expect([2, 3].map((value) => shape.holds(value))).toEqual([true, false]);
  });
});

describe("a schema is rejected", () => {
  const cases: readonly [S.Schema.AnyNoContext, string][] = [
    [S.Number, "a state cannot contain a non-integer number type; use int(min, max) (field a.b)"],
    [
      S.Number.pipe(S.between(0, 1)),
      "a state cannot contain a non-integer number type; use int(min, max) (field a.b)",
    ],
    [S.BigIntFromSelf, "a state cannot contain a bigint; use int(min, max) (field a.b)"],
    [S.Uint8ArrayFromBase64, "a state cannot contain Uint8Array (field a.b)"],
    [S.Never, "a state cannot contain a value of type never (field a.b)"],
    [
      S.Array(S.Number),
      "a state cannot contain a non-integer number type; use int(min, max) (field a.b[])",
    ],
    [
      S.ReadonlyMap({ key: S.Number, value: NodeId }),
      "a state cannot contain a non-integer number type; use int(min, max) (field a.b[key])",
    ],
    [
      S.Struct({ toString: NodeId }),
      "a state cannot contain a field of this name (field a.b.toString)",
    ],
    [
      S.Record({ key: S.Union(S.Literal("a"), NodeId), value: S.Int }),
      "a state cannot contain a record that also has named fields (field a.b)",
    ],
    [
      S.Union(NodeId, S.String),
      "a state cannot contain a union of node and string: it is ambiguous (field a.b)",
    ],
    [
      S.Union(S.Array(NodeId), S.ReadonlySet(NodeId)),
      "a state cannot contain a union of list and set: it is ambiguous in JSON (field a.b)",
    ],
    [
      int(0, "balots"),
      'a.b: unknown parameter "balots"; did you mean "ballots"? (known: ballots, name)',
    ],
    [int(0, "name"), 'a.b: the parameter name, a bound here, is not a whole number but "x"'],
    [list(NodeId, "nodes"), 'a.b: unknown parameter "nodes" (known: ballots, name)'],
    [int(9, "ballots"), "a.b: there is no whole number from 9 to 5"],
  ];
  test.each(cases)("%s", (schema, message) => {
    const within = S.Struct({ a: S.Struct({ b: schema }) });
    expect(thrownBy(() => shapeOf(within, { ballots: 5, name: "x" }))).toBe(
      `UsageError: ${message}`,
    );
  });

  test("without a path if the top-level schema is unsupported", () => {
    expect(thrownBy(() => shapeOf(S.Number, {}))).toBe(
      "UsageError: a state cannot contain a non-integer number type; use int(min, max)",
    );
  });
});
