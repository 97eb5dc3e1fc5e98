/** Finds the test files, whose names say what they need. */
import { readdirSync } from "node:fs";

/** All test files, as sorted paths from the repository's root, which is the current folder. */
export const allTestFiles = (): readonly string[] =>
  readdirSync("test", { recursive: true, encoding: "utf8" })
    .map((name) => `test/${name}`)
    .filter((path) => path.endsWith(".test.ts") || /^test\/browser\/[^/]+\.browser\.ts$/.test(path))
    .toSorted();

/** A file that needs another program, or the examples' packages, is named `*.full.test.ts`. */
export const needsOnlyNode = (path: string): boolean => /(?<!\.full)\.test\.ts$/.test(path);

/**
 * Moves the files that need only Node to the front. They have workers of their own, so each change
 * between the two kinds restarts a worker, which takes ten seconds.
 */
export const onlyNodeFirst = (files: readonly string[]): readonly string[] => [
  ...files.filter(needsOnlyNode),
  ...files.filter((file) => !needsOnlyNode(file)),
];
