/** Tests the engine's hash tables against JavaScript's `Map`, and the bit layout of states. */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { ByteTable } from "../../../checks/base/memory/byte-table.ts";
import { growArray } from "../../../checks/base/memory/capacity.ts";
import { layoutFor, type Layout } from "../../../checks/engine/store/layout.ts";
import { ListInterner } from "../../../checks/base/memory/list-interner.ts";
import { PairMap } from "../../../checks/base/memory/pair-map.ts";

describe("a hash map keyed by integer pairs", () => {
  const keys = fc.oneof(fc.nat(5), fc.nat(1_000), fc.nat(2 ** 31 - 2));

  test("agrees with a Map of strings while it grows", async () => {
    const writes = fc.array(fc.tuple(keys, keys, fc.nat()), { maxLength: 300 });
    await fc.assert(
      fc.property(writes, fc.array(fc.tuple(keys, keys)), (written, queried) => {
        const [pairs, expected] = [new PairMap(new Int32Array(6)), new Map<string, number>()];
        for (const [first, second, value] of written) {
          pairs.set(first, second, value);
          expected.set(`${first} ${second}`, value);
          expect(pairs.get(first, second)).toBe(value);
        }
        for (const [first, second] of [...queried, ...written])
          expect(pairs.get(first, second)).toBe(expected.get(`${first} ${second}`) ?? -1);
      }),
    );
  });

  test("distinguishes (a, b) from (b, a)", () => {
    const pairs = new PairMap();
    for (let i = 0; i < 300; i++) for (let j = 0; j < 300; j++) pairs.set(i, j, i * 300 + j);
    const wrong = [];
    for (let i = 0; i < 300; i++)
      for (let j = 0; j < 300; j++) if (pairs.get(i, j) !== i * 300 + j) wrong.push([i, j]);
    expect(wrong).toEqual([]);
    expect(pairs.get(300, 0)).toBe(-1);
  });
});

test("an intern table of lists numbers them in order of arrival, and returns them", async () => {
  const lists = fc.oneof(
    fc.array(fc.nat(1), { maxLength: 4 }),
    fc.array(fc.integer(), { maxLength: 40 }),
  );
  await fc.assert(
    fc.property(fc.array(lists, { maxLength: 200, size: "max" }), (arrivals) => {
      const table = new ListInterner();
      const ids = arrivals.map((list) => table.intern(list));
      const distinct = [...new Set(arrivals.map(String))];
      expect(ids).toEqual(arrivals.map((list) => distinct.indexOf(String(list))));
      expect(ids.map((id) => table.view(id, 0, table.lengthOf(id)).join())).toEqual(
        arrivals.map(String),
      );
    }),
    { numRuns: 20 },
  );
});

describe("an intern table of byte strings", () => {
  const strings = fc.oneof(
    fc.uint8Array({ maxLength: 3, max: 1 }),
    fc.uint8Array({ maxLength: 40 }),
    fc.uint8Array({ minLength: 500, maxLength: 2_000 }),
  );

  test("interns byte strings in order of arrival, and returns them", async () => {
    await fc.assert(
      fc.property(fc.array(strings, { maxLength: 200 }), (arrivals) => {
        const [table, expected] = [new ByteTable(), new Map<string, number>()];
        for (const bytes of arrivals) {
          const text = bytes.join();
          if (!expected.has(text)) expected.set(text, expected.size);
          expect(table.intern(bytes)).toBe(expected.get(text));
          expect(table.size).toBe(expected.size);
        }
        for (const [text, number] of expected) expect(table.get(number).join()).toBe(text);
      }),
    );
  });

  test("copies its input, which may be overwritten afterwards", () => {
    const [table, scratch] = [new ByteTable(), Uint8Array.of(1, 2, 3)];
    const number = table.intern(scratch);
    scratch.fill(9);
    expect([...table.get(number)]).toEqual([1, 2, 3]);
    expect(table.intern(Uint8Array.of(9, 9, 9))).not.toBe(number);
  });

  test("distinguishes a hundred thousand similar strings", () => {
    const table = new ByteTable();
    const key = (i: number): Uint8Array => Uint8Array.of(i, i >> 8, i >> 16);
    for (let i = 0; i < 100_000; i++) table.intern(key(i));
    expect(table.size).toBe(100_000);
    expect([0, 255, 65_536, 99_999].map((i) => table.intern(key(i)))).toEqual([
      0, 255, 65_536, 99_999,
    ]);
  });
});

test("a grown array keeps its contents, followed by the fill value", () => {
  const numbers = growArray(Int32Array.of(1, 2, 3), 4, -1);
  expect([...numbers]).toEqual([1, 2, 3, -1, -1, -1]);
  expect(growArray(Uint8Array.of(1), 9)).toHaveLength(9);
});

describe("the bit layout of a packed state", () => {
  const counts = fc.array(
    fc.oneof(fc.integer({ min: 1, max: 9 }), fc.integer({ min: 1, max: 2 ** 30 })),
    { minLength: 1, maxLength: 40 },
  );
  const layouts = counts.chain((sizes) =>
    fc
      .tuple(
        fc.array(fc.boolean(), { minLength: sizes.length, maxLength: sizes.length }),
        fc.integer({ min: 1, max: 8 }),
      )
      .map(([full, minWords]) => ({
        sizes,
        layout: layoutFor(sizes, full, minWords),
        leastWords: minWords,
      })),
  );
  const bitsOf = ({ shift, mask }: Layout, column: number): bigint =>
    BigInt(mask[column]!) << BigInt(shift[column]!);

  test("fits every id of a column, plus one spare value", async () => {
    await fc.assert(
      fc.property(layouts, ({ sizes, layout }) => {
        sizes.forEach((size, column) => expect(size).toBeLessThanOrEqual(layout.mask[column]!));
      }),
    );
  });

  test("fits all ids for any number of equally sized columns", () => {
    const sizes = Array.from({ length: 70 }, (_, at) => at + 1);
    const narrow = sizes.flatMap((size) =>
      sizes.map((count) => ({ size, masks: layoutFor(Array<number>(count).fill(size), []).mask })),
    );
    expect(narrow.filter(({ size, masks }) => masks.some((mask) => mask < size))).toEqual([]);
  });

  test("keeps each column within one word, without overlaps", async () => {
    await fc.assert(
      fc.property(layouts, ({ sizes, layout, leastWords: minWords }) => {
        const used = Array.from({ length: layout.words }, () => 0n);
        for (const column of sizes.keys()) {
          const bits = bitsOf(layout, column);
          expect(bits < 2n ** 32n).toBe(true);
          expect(used[layout.word[column]!]! & bits).toBe(0n);
          used[layout.word[column]!]! |= bits;
        }
        expect(layout.words).toBeGreaterThanOrEqual(minWords);
      }),
    );
  });

  test("unpacks every column that was packed", async () => {
    const rows = layouts.chain(({ sizes, layout }) =>
      fc.tuple(fc.constant(layout), fc.tuple(...sizes.map((size) => fc.nat(size - 1)))),
    );
    await fc.assert(
      fc.property(rows, ([layout, columns]) => {
        const { words, word, shift, mask } = layout;
        const row = new Int32Array(words);
        columns.forEach((number, at) => (row[word[at]!]! |= number << shift[at]!));
        const read = columns.map((_, at) => (row[word[at]!]! >>> shift[at]!) & mask[at]!);
        expect(read).toEqual(columns);
        expect(row.every((bits) => bits === -1)).toBe(false);
      }),
    );
  });

  test("gives an overflowing column at least 50% headroom", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 2 ** 20 }), (size) => {
        const { mask } = layoutFor([size, 1, 1], [true, false, false]);
        expect(mask[0]).toBeGreaterThanOrEqual(1.5 * size);
      }),
    );
  });
});
