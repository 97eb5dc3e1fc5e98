/** The table of what each test file costs, `test/costs.json`, which `--record` writes. */
import { readFileSync, writeFileSync } from "node:fs";

export interface Cost {
  /** CPU seconds on the reference machine of `calibration.ts`. */
  readonly seconds: number;
  readonly tests: number;
}

/** By the path of a test file. */
export type Costs = ReadonlyMap<string, Cost>;

const FILE = "test/costs.json";

export const readCosts = (): Costs =>
  new Map(Object.entries<Cost>(JSON.parse(readFileSync(FILE, "utf8")).files));

/** Writes one line for each file, so that a diff shows which costs have changed. */
export const writeCosts = (costs: Costs): void => {
  const lines = [...costs].map(
    ([file, { seconds, tests }]) =>
      `    "${file}": { "seconds": ${Number(seconds.toFixed(2))}, "tests": ${tests} }`,
  );
  writeFileSync(FILE, `{\n  "version": 1,\n  "files": {\n${lines.join(",\n")}\n  }\n}\n`);
};

/** The recorded CPU seconds of some files. A file without an entry counts as free. */
export const secondsOf = (files: readonly string[], costs: Costs): number =>
  files.reduce((sum, file) => sum + (costs.get(file)?.seconds ?? 0), 0);

export const cheapestFirst = (files: readonly string[], costs: Costs): readonly string[] =>
  files.toSorted((a, b) => secondsOf([a], costs) - secondsOf([b], costs));

/** The order in which parallel workers finish soonest: no long file is left to run alone. */
export const costliestFirst = (files: readonly string[], costs: Costs): readonly string[] =>
  cheapestFirst(files, costs).toReversed();
