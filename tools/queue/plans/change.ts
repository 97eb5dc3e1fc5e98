/** The test files of `npm run verify`: those that a change is most likely to break. */
import { dirname } from "node:path/posix";
import { cheapestFirst, type Costs } from "../costs.ts";
import type { Footprints } from "../footprints.ts";
import type { Queue } from "../run-tests.ts";
import { onlyNodeFirst } from "../test-files.ts";
import { quickFiles } from "./quick.ts";

/** No footprint shows a document, or code that runs in a browser. These folders test such files. */
const UNSEEN: readonly (readonly [RegExp, string])[] = [
  [/\.md$/, "test/docs"],
  [/^(?:checks\/pages|tools\/site)\//, "test/browser"],
  [/^(?:\.ci|\.github)\//, "test/tools/queue"],
];

/**
 * The tests in the folder that mirrors a source file's, or else in the nearest one above it: `test`
 * mirrors the folders of `checks`, and those of the top level.
 */
const mirroredTests = (source: string, all: readonly string[]): readonly string[] => {
  const testsIn = (folder: string) => all.filter((file) => dirname(file) === folder);
  let folder = dirname(`test/${source.replace(/^(?:checks|test)\//, "")}`);
  while (folder !== "test" && testsIn(folder).length === 0) folder = dirname(folder);
  const others = UNSEEN.filter(([pattern]) => pattern.test(source)).map(([, tests]) => tests);
  return [folder, ...others].flatMap(testsIn);
};

/**
 * The new and changed tests, and those of `npm test`, always run. The mirrored folders follow, and then the
 * tests that have executed a changed file.
 */
export const changeQueue = (
  changed: readonly string[],
  all: readonly string[],
  costs: Costs,
  footprints: Footprints,
): Queue => {
  const sources = new Set(changed.filter((file) => !all.includes(file)));
  const mirrored = [...sources].flatMap((source) => mirroredTests(source, all));
  const executing = all.filter((file) => footprints.get(file)?.some((path) => sources.has(path)));

  const changedTests = all.filter((file) => changed.includes(file) || !costs.has(file));
  const required = new Set([
    ...onlyNodeFirst(changedTests).toReversed(),
    ...quickFiles(all, costs),
  ]);
  const optional = new Set(
    [mirrored, executing].flatMap((files) => onlyNodeFirst(cheapestFirst(files, costs))),
  );
  return { required: [...required], optional: [...optional].filter((file) => !required.has(file)) };
};
