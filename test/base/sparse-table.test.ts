import * as fc from "fast-check";
import { expect, it } from "vitest";
import { shared } from "../../checks/base/memory/sharing.ts";
import { SparseTable } from "../../checks/base/memory/sparse-table.ts";

const index = fc.oneof(fc.nat(40), fc.nat(100_000));
const entries = fc.array(fc.tuple(fc.nat(40), index, fc.nat(2 ** 31 - 2)), { maxLength: 60 });

it("a sparse table agrees with a Map, and an old reader sees only values that were set", async () => {
  await fc.assert(
    fc.property(entries, entries, (early, late) => {
      const [table, expected] = [new SparseTable(), new Map<string, number>()];
      const add = (some: typeof early): void => {
        for (const [row, at, value] of some) {
          expect(table.get(row, at)).toBe(expected.get(`${row} ${at}`) ?? -1);
          if (expected.has(`${row} ${at}`)) continue;
          table.set(row, at, value);
          expected.set(`${row} ${at}`, value);
        }
      };
      add(early);
      const reader = new SparseTable(table.share(shared));
      add(late);
      for (const [row, at] of early) expect(reader.get(row, at)).toBe(expected.get(`${row} ${at}`));
      for (const [row, at] of late) {
        expect(table.get(row, at)).toBe(expected.get(`${row} ${at}`));
        expect([-1, table.get(row, at)]).toContain(reader.get(row, at));
      }
    }),
    { numRuns: 40 },
  );
});
