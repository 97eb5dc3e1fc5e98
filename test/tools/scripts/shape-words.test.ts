import { describe, expect, it } from "vitest";
import { wordsOf } from "../../../tools/scripts/protocol-page/shape-words.ts";
import { shapeOf } from "../../../checks/model/schema/read.ts";
import { int, list, NodeId, Schema as S } from "../../../models/language/protocol.ts";

describe("the description of a schema", () => {
  /** A sentinel value for the parameter `nodes`, distinct from every literal bound in a schema. */
  const nodes = Number.MAX_SAFE_INTEGER - 10 ** 6;
  const names = new Map([[nodes, "nodes"]]);
  const wordsOfSchema = (schema: S.Schema.AnyNoContext): string =>
    wordsOf(shapeOf(schema, { nodes }), names);

  it.each<readonly [S.Schema.AnyNoContext, string]>([
    [S.Literal("idle", "voting", "done"), "`idle`, `voting` or `done`"],
    [S.Literal("idle"), "always `idle`"],
    [S.Boolean, "`false` or `true`"],
    [NodeId, "a node"],
    [S.NullOr(NodeId), "a node or `null`"],
    [S.String, "a string"],
    [int(1, "nodes"), "an integer from 1 to `nodes`"],
    [S.Int, "an integer"],
    [S.Int.pipe(S.nonNegative()), "an integer of at least 0"],
    [S.Int.pipe(S.lessThan(1)), "an integer of at most 0"],
    [list(NodeId, "nodes"), "a list of at most `nodes` nodes"],
    [S.Array(S.Int), "a list of integers"],
    [S.NonEmptyArray(S.String), "a list of at least 1 strings"],
    [S.Tuple(NodeId, S.Int), "a tuple of a node and an integer"],
    [S.ReadonlySet(S.Literal("a", "b")), "a set of items, each `a` or `b`"],
    [S.ReadonlyMap({ key: NodeId, value: int(0, 3) }), "a map from nodes to integers from 0 to 3"],
    [
      S.NullOr(S.Struct({ a: NodeId, b: S.optional(S.Int) })),
      "`null` or a record with `a` (a node) and `b` (an integer, or absent)",
    ],
    [S.Struct({}), "a record without fields"],
    [S.Array(S.Struct({ a: NodeId })), "a list of records with `a` (a node)"],
    [NodeId.pipe(S.filter(() => true)), "a node, narrowed by a filter"],
    [
      S.Array(NodeId).pipe(S.filter(() => true, { description: "an <even> number" })),
      "a list of nodes (an \\<even\\> number)",
    ],
  ])("is plain English: %#", (schema, words) => {
    expect(wordsOfSchema(schema)).toBe(words);
  });
});
