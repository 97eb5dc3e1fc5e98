/** Tests that the built package offers all that the snapshot `surface.txt` lists. */
import { expect, it } from "vitest";
import { root } from "../cli/strategos.ts";
import { readSurface } from "./read-surface.ts";
import { factsMissingFrom, printFact, readSnapshot } from "./surface.ts";

it("the package keeps its recorded public surface", async () => {
  const recorded = readSnapshot();
  const present = await readSurface(root, recorded);

  expect(recorded.length).toBeGreaterThan(0);
  expect(factsMissingFrom(present, recorded).map(printFact)).toEqual([]);
});
