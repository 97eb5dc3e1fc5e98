import { isDeepStrictEqual } from "node:util";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { codecOf } from "../../../checks/model/schema/codec.ts";
import { renamerOf } from "../../../checks/model/schema/map-leaves.ts";
import { valueOutlineOf } from "../../../checks/model/schema/outline.ts";
import { shapeOf } from "../../../checks/model/schema/read.ts";
import { NodeId, Schema as S } from "../../../models/language/protocol.ts";
import { arbitraryOf } from "./arbitrary.ts";
import { encoded, nodes, rich } from "./rich.ts";

const rename = renamerOf(rich);
const values = arbitraryOf(rich, nodes);
const permutations = fc.shuffledSubarray(nodes, { minLength: nodes.length });
const along =
  (from: readonly string[], to: readonly string[]) =>
  (id: string): string =>
    to[from.indexOf(id)] ?? `${id} is not a node`;

test("a permutation of node ids followed by its inverse is the identity", async () => {
  await fc.assert(
    fc.property(values, permutations, (value, permuted) => {
      const there = rename(value, along(nodes, permuted));
      expect(isDeepStrictEqual(rename(there, along(permuted, nodes)), value)).toBe(true);
    }),
  );
});

test("renaming reaches every node id: new names in the same order encode identically", async () => {
  const others = ["first", "second", "third"];
  await fc.assert(
    fc.property(values, (value) => {
      const renamed = rename(value, along(nodes, others));
      expect(encoded(rich, renamed, others)).toBe(encoded(rich, value, nodes));
    }),
  );
});

test("a permutation of node ids keeps a value inside its schema", async () => {
  await fc.assert(
    fc.property(values, permutations, (value, permuted) => {
      expect(encoded(rich, rename(value, along(nodes, permuted)), permuted)).toBe(
        encoded(rich, value, nodes),
      );
    }),
  );
});

test("permuting the bytes of a value gives the bytes of the renamed value", async () => {
  const codec = codecOf(rich, nodes);
  await fc.assert(
    fc.property(values, permutations, (value, permuted) => {
      const expected = codec.encode(rename(value, along(nodes, permuted))).slice();
      const to = permuted.map((id) => nodes.indexOf(id));
      expect(codec.permuted(codec.encode(value).slice(), to)).toEqual(expected);
    }),
  );
});

test("a renamed value has the same outline, with the mentions renamed", async () => {
  const summaryOf = (value: unknown, ids: readonly string[]) => {
    const { hash, mentions, pairs } = valueOutlineOf(rich, value, () => 0);
    const named = mentions.map(({ id, place }) => `${ids.indexOf(id)} ${place}`);
    const paired = pairs.map((pair) =>
      pair
        .map((at) => named[at]!)
        .toSorted()
        .join(),
    );
    return [hash, named.toSorted(), paired.toSorted()];
  };
  const { encode, decode } = codecOf(rich, nodes);
  await fc.assert(
    fc.property(values, permutations, (value, permuted) => {
      const renamed = decode(encode(rename(value, along(nodes, permuted))));
      expect(summaryOf(renamed, permuted)).toEqual(summaryOf(decode(encode(value)), nodes));
    }),
  );
});

test("a value without node ids is returned, not copied", () => {
  const shape = shapeOf(S.Struct({ a: S.ReadonlySet(S.String) }), {});
  const value = { a: new Set(["acceptor1"]) };
  expect(renamerOf(shape)(value, () => "other")).toBe(value);
});

test("keys of maps and records are renamed, but literals in a union with nodes are not", () => {
  const shape = shapeOf(
    S.Struct({
      map: S.ReadonlyMap({ key: NodeId, value: S.String }),
      record: S.Record({ key: NodeId, value: S.NullOr(NodeId) }),
      either: S.Union(NodeId, S.Literal("nobody")),
    }),
    {},
  );
  const value = { map: new Map([["a", "a"]]), record: { a: "b", b: null }, either: "nobody" };
  expect(renamerOf(shape)(value, (id) => `${id}${id}`)).toEqual({
    map: new Map([["aa", "a"]]),
    record: { aa: "bb", bb: null },
    either: "nobody",
  });
});
