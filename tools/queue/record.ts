/** Updates the tables of costs and footprints from the measurements of a run. */
import { readCosts, writeCosts } from "./costs.ts";
import { readFootprints, writeFootprints } from "./footprints.ts";
import type { Result } from "./journal.ts";
import { allTestFiles } from "./test-files.ts";

/** Keeps the entries of the test files that still exist, in the order of their paths. */
const ofExistingFiles = <T>(table: ReadonlyMap<string, T>): ReadonlyMap<string, T> =>
  new Map(allTestFiles().flatMap((file) => (table.has(file) ? [[file, table.get(file)!]] : [])));

/** @param scale the factor from the measured CPU seconds to the reference machine's. */
export const recordResults = (results: readonly Result[], scale: number): void => {
  const costs = new Map(readCosts());
  const footprints = new Map(readFootprints());
  for (const { name, outcome, passed, skipped, measurement } of results) {
    // A file that fails may stop early, and would seem cheaper than it is.
    if (measurement === undefined || outcome !== "passed") continue;
    costs.set(name, { seconds: measurement.seconds * scale, tests: passed + skipped });
    footprints.set(
      name,
      measurement.footprint.filter((source) => source !== name),
    );
  }
  writeCosts(ofExistingFiles(costs));
  writeFootprints(ofExistingFiles(footprints));
};
