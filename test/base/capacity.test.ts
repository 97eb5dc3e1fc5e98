/** Tests array growth: the capacities requested, their memory cost, and out-of-memory errors. */
import { describe, expect, it } from "vitest";
import { OutOfMemory } from "../../checks/base/errors.ts";
import { layoutFor } from "../../checks/engine/store/layout.ts";
import { withCapacity } from "../../checks/base/memory/capacity.ts";
import { hashPacked } from "../../checks/engine/store/packed.ts";
import { Store } from "../../checks/engine/store/store.ts";
import { tablesOf } from "../../checks/engine/states/tables.ts";
import { instanceOf } from "../../checks/model/instance.ts";
import { counter } from "../support/toys.ts";

describe("array growth", () => {
  /** The capacities that are requested when allocations larger than `most` fail. */
  const requestedFor = (before: number, needed: number, most: number): readonly number[] => {
    const requested: number[] = [];
    withCapacity(before, needed, (capacity) => {
      requested.push(capacity);
      if (capacity > most) throw new RangeError("Invalid typed array length");
    });
    return requested;
  };

  it("reserves ample capacity, and falls back to doubling if that fails", () => {
    expect(requestedFor(2 ** 10, 2 ** 10 + 1, Infinity)).toEqual([2 ** 13]);
    expect(requestedFor(2 ** 20, 2 ** 20 + 1, Infinity)).toEqual([2 ** 26]);
    expect(requestedFor(2 ** 20, 2 ** 20 + 1, 2 ** 25)).toEqual([2 ** 26, 2 ** 21]);
    expect(requestedFor(2 ** 10, 2 ** 10 + 1, 2 ** 12)).toEqual([2 ** 13, 2 ** 11]);
    expect(requestedFor(2 ** 20, 2 ** 23, 2 ** 25)).toEqual([2 ** 26, 2 ** 23]);
  });

  it("throws OutOfMemory if even doubling fails", () => {
    expect(() => requestedFor(2 ** 20, 2 ** 20 + 1, 2 ** 20)).toThrow(OutOfMemory);
  });

  it("propagates other errors", () => {
    const fail = (): never => {
      throw new TypeError("not an allocation failure");
    };
    expect(() => withCapacity(1, 2, fail)).toThrow(TypeError);
  });
});

describe("a store of two-word packed states", () => {
  const layout = layoutFor([2 ** 12, 2 ** 12], [], 2);
  const storeOf = (size: number): Store => {
    const store = new Store(layout);
    const rows = Array.from({ length: size }, (_, at) => [
      at,
      0,
      hashPacked(Int32Array.of(at, 0), 0, 2),
      -1,
    ]);
    store.insert({ items: Int32Array.from(rows.flat()), pending: size }, Infinity);
    return store;
  };

  it("needs nine bytes per state while it has capacity", () => {
    expect(storeOf(0).bytesFor(600)).toBe(9 * 600);
    expect(storeOf(500).bytesFor(100)).toBe(9 * 100);
  });

  it("needs four more bytes per slot when the visited set is rehashed", () => {
    expect(storeOf(0).bytesFor(700)).toBe(9 * 700 + 4 * 2 ** 11);
    expect(storeOf(0).bytesFor(1_000)).toBe(9 * 1_000 + 4 * 2 ** 11);
  });

  it("needs a copy of all states when they exceed its capacity", () => {
    expect(storeOf(500).bytesFor(600)).toBe(9 * (500 + 600) + 4 * 2 ** 11);
    expect(storeOf(500).bytesFor(2_000)).toBe(9 * (500 + 2_000) + 4 * 2 ** 12);
  });
});

describe("a node", () => {
  it("throws OutOfMemory when its local states exceed the range of intern ids", () => {
    const { cells } = tablesOf(instanceOf(counter({}), {}), false);
    const table = cells[0]!;
    const last = 2 ** 30 - 1;
    expect(table.local(table.intern(last, 0, true))).toBe(last);
    expect(() => table.intern(last + 1, 0, true)).toThrow(OutOfMemory);
  });
});
