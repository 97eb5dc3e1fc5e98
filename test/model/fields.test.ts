import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Fields } from "../../checks/base/values.ts";
import { fieldNumbererOf, sharingFields } from "../../checks/model/fields.ts";
import { codecOf } from "../../checks/model/schema/codec.ts";
import { shapeOf } from "../../checks/model/schema/read.ts";
import { structFields } from "../../checks/model/schema/shape.ts";
import { equal, int, list, Schema as S } from "../../models/language/protocol.ts";
import { arbitraryOf } from "./schema/arbitrary.ts";
import { nodes, rich } from "./schema/rich.ts";

const plain = codecOf(rich, nodes);
const names = structFields(rich).map(({ name }) => name);
const record = arbitraryOf(rich, nodes) as fc.Arbitrary<Fields>;
/** A record, and another with some of its fields. */
const pairs = fc.tuple(record, record, fc.subarray(names)).map(([one, other, same]) => {
  const kept = Object.entries(one).filter(([name]) => same.includes(name));
  return [one, { ...other, ...Object.fromEntries(kept) }] as const;
});

describe("a codec that shares fields", () => {
  it("gives the values and bytes of the plain codec", async () => {
    const sharing = sharingFields(plain);
    const agrees = ([one, other]: readonly [Fields, Fields]): void => {
      const decoded = sharing.decode(plain.encode(one)) as Fields;
      expect(decoded).toEqual(plain.decode(plain.encode(one)));
      const mixed = { ...other, ...decoded };
      expect(sharing.encode(mixed)).toEqual(plain.encode(mixed));
    };
    await fc.assert(fc.property(pairs, agrees));
  });

  it("shares a field between records, and nothing within one", () => {
    const Log = list(S.Struct({ term: int(0, 9999) }), 2);
    const codec = sharingFields(codecOf(shapeOf(S.Struct({ a: Log, b: Log }), {}), nodes));
    const copy = (term: number) => {
      const log = [{ term }, { term }];
      return codec.decode(codec.encode({ a: log, b: log })) as Record<"a" | "b", object[]>;
    };
    const first = copy(0);
    expect(copy(0).a).toBe(first.a);
    expect(new Set([first.a, first.b, ...first.a, ...first.b]).size).toBe(6);
    const longer = codec.decode(codec.encode({ a: [{ term: 0 }, { term: 1 }], b: [] }));
    expect((longer as typeof first).a[0]).toBe(first.a[0]);
    // Enough other values evict it, and its id is then another's.
    for (let term = 1; term < 5000; term++) copy(term);
    expect(codec.decode(codec.encode(first))).toEqual(first);
  });
});

describe("the numbers of a field", () => {
  it("are equal exactly for records that agree on it", async () => {
    const numberOf = fieldNumbererOf(plain);
    const agrees = ([one, other]: readonly [Fields, Fields]): boolean =>
      names.every(
        (name) =>
          (numberOf(plain.encode(one), name) === numberOf(plain.encode(other), name)) ===
          equal(one[name], other[name]),
      );
    await fc.assert(fc.property(pairs, agrees));
  });

  it("differ between members of a union whose bytes are equal", () => {
    const member = (kind: string, min: number) =>
      S.Struct({ kind: S.Literal(kind), term: int(min, min + 1) });
    const codec = codecOf(shapeOf(S.Union(member("a", 0), member("b", 5)), {}), nodes);
    const numberOf = fieldNumbererOf(codec);
    for (const name of ["kind", "term"])
      expect(numberOf(codec.encode({ kind: "a", term: 0 }), name)).not.toBe(
        numberOf(codec.encode({ kind: "b", term: 5 }), name),
      );
  });
});
