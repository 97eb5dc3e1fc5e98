import { readFileSync } from "node:fs";
import * as Effect from "@effect/schema/Schema";
import { describe, expect, it } from "vitest";
import { modelDigest } from "../../../checks/analyses/check/identity.ts";
import { check } from "../../../checks/index.ts";
import { codecOf } from "../../../impl/codec.ts";
import {
  always,
  become,
  certificate,
  countdown,
  int,
  list,
  NodeId,
  Peer,
  position,
  Schema as S,
  signed,
  vocabulary,
} from "../../../models/language/protocol.ts";

/** Two replicas decide whatever their own client asks for, so they disagree if there is a choice. */
const replicasOf = (value: S.Schema<string>) => {
  const { model, observe, rules } = vocabulary({
    roles: {
      replica: {
        state: S.Struct({ decided: S.NullOr(S.String) }),
        requests: { Decide: { value } },
      },
    },
  });
  const replica = rules.replica({
    Decide: (node, request) => (node.decided === null ? become({ decided: request.value }) : null),
  });
  const decided = observe({ replica: (node) => node.decided });
  return model({
    name: "literal",
    source: "a test",
    population: () => ({ replica: 2 }),
    initial: { replica: () => [become({ decided: null })] },
    rules: { replica },
    properties: {
      agreement: always(decided, (seen) => new Set(seen.replica.filter(Boolean)).size <= 1),
    },
    scenarios: { two: {} },
  });
};

describe("a literal of several values", () => {
  /** In `effect` 4, this means only "a". */
  const foreign = (Effect.Literal as (...values: string[]) => unknown)("a", "b") as never;
  const REMEDY =
    'a schema of another library; write it with import { Schema } from "strategos/model"';

  it("keeps them all, so the check finds the disagreement", async () => {
    expect(await check(replicasOf(S.Literal("a", "b")))).toMatchObject({ verdict: "violated" });
  });

  it("is refused if a user's own effect has made it", async () => {
    await expect(check(replicasOf(foreign))).rejects.toThrow(REMEDY);
  });

  it.each<[string, () => unknown]>([
    ["Struct", () => S.Struct({ value: foreign })],
    ["optional", () => S.optional(foreign)],
    ["NullOr", () => S.NullOr(foreign)],
    ["Union", () => S.Union(S.Null, foreign)],
    ["Tuple", () => S.Tuple(foreign)],
    ["Array", () => S.Array(foreign)],
    ["NonEmptyArray", () => S.NonEmptyArray(foreign)],
    ["ReadonlySet", () => S.ReadonlySet(foreign)],
    ["ReadonlyMap", () => S.ReadonlyMap({ key: foreign, value: S.Null })],
    ["Record", () => S.Record({ key: S.String, value: foreign })],
    [
      "transform",
      () => S.transform(S.String, foreign, { decode: String, encode: String } as never),
    ],
    ["filter", () => S.filter(() => true)(foreign)],
    ["brand", () => S.brand("Value")(foreign)],
    ["codecOf", () => codecOf(foreign)],
    ["list", () => list(foreign, 2)],
    ["position", () => position(foreign)],
    ["signed", () => signed({ value: foreign })],
    ["certificate", () => certificate(foreign)],
  ])("is refused inside our %s too", (_, build) => {
    expect(build).toThrow(REMEDY);
  });
});

describe("a wrong call of Schema says what to write:", () => {
  // oxlint-disable-next-line typescript/no-explicit-any -- `check` runs a model without its types.
  const Untyped: any = S;

  it.each<[string, () => unknown, string]>([
    [
      "a name of effect",
      () => Untyped.Option(NodeId),
      "Schema has no Option; use S.NullOr(schema)",
    ],
    ["an unknown name", () => Untyped.partial({}), "Schema has no partial; use one of Boolean, "],
    ["a list of literals", () => Untyped.Literal(["a", "b"]), 'write S.Literal("a", "b")'],
    ["no literal", () => Untyped.Literal(undefined), 'write S.Literal("a", "b")'],
    ["NaN", () => S.Literal(NaN), "expected strings, finite numbers, booleans or null"],
    ["a list of members", () => Untyped.Union([S.Null, NodeId]), "write S.Union(A, B)"],
    ["a list of items", () => Untyped.Tuple([NodeId]), "write S.Tuple(A, B)"],
    ["two arguments", () => Untyped.Record(NodeId, NodeId), "S.Record({ key: Key, value: Value })"],
    ["numbers as keys", () => S.Record({ key: int(0, 1), value: NodeId }), "S.ReadonlyMap("],
    ["a bare record", () => Untyped.Struct({ a: { b: NodeId } }), "for a nested record"],
    ["a schema for fields", () => Untyped.Struct(S.Struct({})), "expected fields"],
    ["further fields", () => Untyped.Struct({}, { a: NodeId }), "expected fields"],
    ["a range for a length", () => Untyped.length({ min: 1, max: 3 }), "write S.length(64)"],
    ["a parameter in a filter", () => Untyped.maxItems("nodes"), "a number as each bound"],
    ["one bound", () => Untyped.between(1), "write S.between(1, 5)"],
    ["a text as a pattern", () => Untyped.pattern("a.b"), "expected a regular expression"],
    [
      "a filter of arrays on a set",
      () => S.ReadonlySet(NodeId).pipe(Untyped.maxItems(2)),
      "S.maxItems(3) needs a schema of arrays; use S.filter(",
    ],
    [
      "a filter of numbers on what may be null",
      () => S.NullOr(S.Int).pipe(Untyped.between(1, 2)),
      "needs a schema of numbers",
    ],
    ["two schemas for one", () => Untyped.NullOr(NodeId, S.Boolean), "expected fewer arguments"],
    ["options", () => Untyped.optional(NodeId, { nullable: true }), "expected fewer arguments"],
    ["three bounds", () => Reflect.apply(int, null, [0, 1, 2]), "expected fewer arguments"],
    ["bare conversions", () => Untyped.transform(NodeId, NodeId, String), "{ decode, encode }"],
    [
      "the fields behind a filter",
      () => certificate(signed({ view: int(0, 1) }).pipe(S.filter(() => true)) as never),
      "a schema with a filter has no fields",
    ],
    ["an optional item", () => Untyped.Array(S.optional(NodeId)), "only a field of S.Struct"],
    [
      "a filter that returns a number",
      () => Untyped.is(S.Int.pipe(Untyped.filter((n: number) => n)))(1),
      "a filter must return true, false or a message",
    ],
  ])("%s", (_, call, message) => {
    expect(call).toThrow(message);
  });
});

it("the reference of the language names every constructor", () => {
  const page = readFileSync("docs/reference/language.md", "utf8");
  const named = new Set(page.match(/(?<=\bS\.)\w+/g));
  expect(named).toEqual(new Set(Object.keys(S)));
});

describe("a codec", () => {
  const codec = codecOf(
    S.Struct({
      seen: S.ReadonlySet(S.Int),
      next: S.ReadonlyMap({ key: S.String, value: S.Uint8ArrayFromBase64 }),
    }),
  );
  const value = { seen: new Set([1, 2]), next: new Map([["a", Uint8Array.of(1)]]) };
  const json = { seen: [1, 2], next: [["a", "AQ=="]] };

  it("writes sets and maps as arrays, and reads them back", () => {
    expect(codec.encode(value)).toEqual(json);
    expect(codec.decode(json)).toEqual(value);
  });

  it("names the field that is wrong", () => {
    expect(() => codec.decode({ ...json, seen: [1.5] })).toThrow(
      "seen.0: Expected an integer, actual 1.5",
    );
    expect(() => codec.decode({ seen: [] })).toThrow("next: is missing");
  });
});

it("a model's digest tells schemas apart by their meaning, and not by their identity", () => {
  const variants = (): readonly S.Schema.AnyNoContext[] => [
    S.String,
    NodeId,
    Peer,
    position(NodeId),
    S.Literal("a"),
    S.Literal("a", "b"),
    S.Literal("a", "c"),
    int(0, 1),
    int(0, 2),
    int(0, "nodes"),
    countdown(1),
    S.Int.pipe(S.filter((n) => n > 0)),
    S.Int.pipe(S.filter((n) => n > 1)),
    S.Array(NodeId),
    S.NonEmptyArray(NodeId),
    S.Tuple(NodeId),
    S.ReadonlySet(NodeId),
    list(NodeId, 1),
    S.Struct({ by: NodeId }),
    S.Struct({ to: NodeId }),
    S.Struct({ by: S.optional(NodeId) }),
    signed({}),
  ];
  const digests = () => variants().map((schema) => modelDigest(replicasOf(schema)));

  expect(new Set(digests()).size).toBe(variants().length);
  expect(digests()).toEqual(digests());
});
