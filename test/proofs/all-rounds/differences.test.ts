import * as fc from "fast-check";
import { expect, it } from "vitest";
import { range } from "../../../checks/base/collections.ts";
import { Differences } from "../../../checks/proofs/prove/all-rounds/rounds/differences.ts";

const NAMES = ["", "x", "y"] as const;
const LIMIT = 4;
const name = fc.constantFrom(...NAMES);

it("implies the same bounds as the enumeration of all solutions", async () => {
  const constraints = fc.array(fc.tuple(name, name, fc.integer({ min: -3, max: 3 })));
  await fc.assert(
    fc.property(constraints, (list) => {
      const known = new Differences();
      for (const variable of ["x", "y"]) {
        known.assume(variable, "", 0);
        known.assume("", variable, -LIMIT);
      }
      let solutions = range(LIMIT + 1).flatMap((x) =>
        range(LIMIT + 1).map((y) => ({ "": 0, x, y })),
      );
      for (const [x, y, least] of list) {
        const remaining = solutions.filter((values) => values[x] - values[y] >= least);
        if (remaining.length === 0) continue;
        solutions = remaining;
        known.assume(x, y, least);
      }

      for (const x of NAMES)
        for (const y of NAMES)
          expect(known.leastOf(x, y)).toBe(
            Math.min(...solutions.map((values) => values[x] - values[y])),
          );
    }),
  );
});
