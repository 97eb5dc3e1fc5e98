/**
 * Tests the state store against a string-keyed map, under growth, repacking and hash collisions.
 */
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { layoutFor } from "../../../checks/engine/store/layout.ts";
import { hashPacked } from "../../../checks/engine/store/packed.ts";
import { Parents } from "../../../checks/engine/store/parents.ts";
import { Store } from "../../../checks/engine/store/store.ts";

type Columns = readonly number[];

/** The reference store: each distinct state once, in insertion order, with its first parent. */
class Reference {
  readonly rows: { readonly columns: Columns; readonly origin: number }[] = [];
  readonly #known = new Set<string>();

  insert(columns: Columns, origin: number): void {
    const name = columns.join();
    if (this.#known.has(name)) return;
    this.#known.add(name);
    this.rows.push({ columns, origin });
  }
}

/** Inserts states in one batch; returns the number of candidates processed. */
const insert = (
  store: Store,
  rows: readonly Columns[],
  origins: readonly number[],
  { limit = Infinity, hash = hashPacked }: { limit?: number; hash?: typeof hashPacked } = {},
): number => {
  const { words, word, shift } = store.layout;
  const stride = words + 2;
  const items = new Int32Array(rows.length * stride);
  rows.forEach((columns, row) => {
    const at = row * stride;
    columns.forEach((number, column) => (items[at + word[column]!]! |= number << shift[column]!));
    items[at + words] = hash(items, at, words);
    items[at + words + 1] = origins[row]!;
  });
  return store.insert({ items, pending: rows.length }, limit);
};

const contentsOf = (store: Store) =>
  Array.from({ length: store.size }, (_, row) => ({
    columns: store.columns(row),
    origin: store.parents.of(row),
  }));

const sizes = [4, 70_000, 3, 900, 2, 50];
const rows = fc.array(fc.tuple(...sizes.map((size) => fc.oneof(fc.nat(1), fc.nat(size - 1)))), {
  maxLength: 120,
});
const batches = fc.array(rows, { maxLength: 20 });
/** Bit layouts that pack the same state components into 1 to 5 words. */
const layouts = [1, 2, 3, 5].map((words) =>
  layoutFor(
    sizes,
    sizes.map(() => words > 2),
    words,
  ),
);

describe("the state store", () => {
  test("agrees with a Map of strings on insertion order and parents", async () => {
    await fc.assert(
      fc.property(batches, fc.constantFrom(...layouts), (arrivals, layout) => {
        const [store, expected] = [new Store(layout), new Reference()];
        arrivals.forEach((batch, at) => {
          const origins = batch.map((_, i) => at * 1_000 + i);
          batch.forEach((columns, i) => expected.insert(columns, origins[i]!));
          expect(insert(store, batch, origins)).toBe(batch.length);
        });
        expect(contentsOf(store)).toEqual(expected.rows);
      }),
    );
  });

  test("agrees with a Map of strings after any number of repackings", async () => {
    const changes = fc.array(fc.tuple(rows, fc.constantFrom(...layouts)), { maxLength: 10 });
    await fc.assert(
      fc.property(changes, (arrivals) => {
        const [store, expected] = [new Store(layouts[0]!), new Reference()];
        for (const [batch, layout] of arrivals) {
          const origins = batch.map((_, i) => i);
          batch.forEach((columns, i) => expected.insert(columns, origins[i]!));
          insert(store, batch, origins);
          if (layout.words >= store.layout.words) store.repack(layout);
          insert(store, batch, origins);
        }
        expect(contentsOf(store)).toEqual(expected.rows);
      }),
    );
  });

  test("grows to a hundred thousand states, and finds each of them again", () => {
    const all = Array.from({ length: 100_000 }, (_, i) => [
      i & 3,
      i >> 2,
      i % 3,
      i % 900,
      i & 1,
      i % 50,
    ]);
    const store = new Store(layouts[1]!);
    for (let from = 0; from < all.length; from += 1_000) {
      const some = all.slice(from, from + 1_000);
      insert(
        store,
        some,
        some.map(() => from),
      );
    }
    expect(store.size).toBe(100_000);
    insert(
      store,
      all.toReversed(),
      all.map(() => -7),
    );
    expect(store.size).toBe(100_000);
    expect(store.columns(77_777)).toEqual(all[77_777]);
    expect(store.parents.of(77_777)).toBe(77_000);
  });

  test.each(layouts)("with $words words per state stops exactly at its limit", (layout) => {
    const store = new Store(layout);
    const numbered = (i: number): Columns => [0, i, 0, 0, 0, 0];
    const batch = [0, 1, 0, 1, 2, 0, 3].map(numbered);
    // Already visited states are still processed at the limit; only a new state stops insertion.
    expect(
      insert(
        store,
        batch,
        batch.map(() => -1),
        { limit: 2 },
      ),
    ).toBe(4);
    expect(store.size).toBe(2);
    expect(
      insert(
        store,
        batch,
        batch.map(() => -1),
        { limit: 3 },
      ),
    ).toBe(6);
    expect(store.size).toBe(3);
    expect(
      insert(
        store,
        batch.slice(0, 6),
        batch.map(() => -1),
        { limit: 0 },
      ),
    ).toBe(6);
  });

  test("unpacks single columns consistently with whole states", async () => {
    await fc.assert(
      fc.property(rows, fc.constantFrom(...layouts), (batch, layout) => {
        const store = new Store(layout);
        insert(
          store,
          batch,
          batch.map(() => -1),
        );
        for (const [row, { columns }] of contentsOf(store).entries())
          expect(sizes.map((_, column) => store.read(row, column))).toEqual(columns);
      }),
    );
  });
});

describe("delta-encoded parent pointers", () => {
  const steps = fc.array(fc.oneof(fc.nat(3), fc.nat(300), fc.nat(2 ** 20)), { maxLength: 300 });

  test("are stored exactly, however large their deltas are", async () => {
    await fc.assert(
      fc.property(steps, (far) => {
        const parents = new Parents();
        const expected = far.map((_, row) => far.slice(0, row).reduce((a, b) => a + b, -1));
        expected.forEach((parent, row) => {
          if (row % 100 === 0) parents.reserve(row + 100);
          parents.set(row, parent);
        });
        expect(expected.map((_, row) => parents.of(row))).toEqual(expected);
      }),
    );
  });
});

describe("states with colliding hashes", () => {
  test("are distinguished by their contents, even if all hashes are equal", async () => {
    await fc.assert(
      fc.property(rows, fc.integer(), fc.constantFrom(...layouts), (batch, same, layout) => {
        // Few enough states to avoid a rehash, which would replace the forced hash with the real
        // one.
        const [store, expected] = [new Store(layout), new Reference()];
        batch.forEach((columns, i) => expected.insert(columns, i));
        insert(store, batch, [...batch.keys()], { hash: () => same });
        expect(contentsOf(store)).toEqual(expected.rows);
      }),
    );
  });

  test.each(layouts)(
    "are distinguished with $words words per state if one column differs",
    (layout) => {
      const some = [...sizes.keys(), -1].map((at) =>
        sizes.map((_, column) => (column === at ? 1 : 0)),
      );
      const store = new Store(layout);
      insert(store, some, [...some.keys()], { hash: () => 7 });
      expect(contentsOf(store)).toEqual(some.map((columns, origin) => ({ columns, origin })));
    },
  );

  test("are distinguished after real hash collisions, while the store grows", () => {
    const twins = rowsOfEqualHash();
    expect(twins.length).toBeGreaterThan(4);
    const store = new Store(twoWords);
    for (const some of [twins.map(([a]) => a), many(3_000), twins.map(([, b]) => b)])
      insert(
        store,
        some,
        some.map(() => -1),
      );
    expect(store.size).toBe(2 * twins.length + 3_000);
    insert(
      store,
      twins.flat(),
      twins.flat().map(() => -1),
    );
    expect(store.size).toBe(2 * twins.length + 3_000);
  });
});

const twoWords = layoutFor([2 ** 30, 2 ** 30], [false, false]);
const many = (count: number): readonly Columns[] =>
  Array.from({ length: count }, (_, i) => [i, 2 ** 29 + i]);

/** Finds pairs of distinct two-word states with equal hashes, by a birthday search. */
const rowsOfEqualHash = (): readonly (readonly [Columns, Columns])[] => {
  const { word, shift } = twoWords;
  const byHash = new Map<number, Columns>();
  const twins: (readonly [Columns, Columns])[] = [];
  const row = new Int32Array(2);
  for (let i = 0; i < 300_000; i++) {
    // Use scattered values, since the hashes of consecutive values never collide.
    const columns = [(i * 268_435_399) % 2 ** 30, (i * 179_424_673) % 2 ** 30];
    row.fill(0);
    columns.forEach((number, at) => (row[word[at]!]! |= number << shift[at]!));
    const hash = hashPacked(row, 0, 2);
    const other = byHash.get(hash);
    if (other !== undefined) twins.push([other, columns]);
    byHash.set(hash, columns);
  }
  return twins;
};
