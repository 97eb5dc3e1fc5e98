import { describe, expect, it } from "vitest";
import { readCosts, secondsOf } from "../../../tools/queue/costs.ts";
import { decodeFootprints, encodeFootprints } from "../../../tools/queue/footprints.ts";
import { changeQueue } from "../../../tools/queue/plans/change.ts";
import { GATE_BUDGET, gateFiles, mergeQueue } from "../../../tools/queue/plans/merge.ts";
import { ALWAYS_QUICK, QUICK_BUDGET, quickFiles } from "../../../tools/queue/plans/quick.ts";
import { allTestFiles, needsOnlyNode } from "../../../tools/queue/test-files.ts";
import { GATE } from "../../gate.ts";
import { MUTANTS } from "../../mutants/catalogue.ts";

const costsOf = (seconds: Readonly<Record<string, number>>) =>
  new Map(Object.entries(seconds).map(([file, seconds]) => [file, { seconds, tests: 1 }]));

describe("the files of this repository", () => {
  const [all, costs] = [allTestFiles(), readCosts()];
  const queueOf = (seed: number, changed: readonly string[] = []) =>
    mergeQueue(all, costs, { seed, changed });

  it("include every file that the gate and npm test name", () => {
    const isMissing = (path: string) => !all.some((file) => file.startsWith(path));
    expect([...GATE, ...ALWAYS_QUICK].filter(isMissing)).toEqual([]);
  });

  it("fit the budget of the gate", () => {
    expect(secondsOf(gateFiles(all, costs), costs)).toBeLessThanOrEqual(GATE_BUDGET);
  });

  it("are each once in the gate or in the rotation, the browser's included", () => {
    const { required, optional } = queueOf(1);
    expect([...required, ...optional].toSorted()).toEqual(all);
    expect(all).toContain("test/browser/site.browser.ts");
  });

  it("are in the gate if they detect a mutant cheaply, or test a law or a release", () => {
    const guards = all.filter((file) => /^test\/(?:laws|fuzz|released|models\/kit)\//.test(file));
    const { required } = queueOf(1);
    const detectors = MUTANTS.flatMap(({ tests }) => tests);
    const expected = [...guards, ...detectors.filter((file) => secondsOf([file], costs) <= 5)];
    expect(expected.filter((file) => !required.includes(file))).toEqual([]);
  });

  it("rotate in an order that depends on the seed alone, after the changed ones", () => {
    const { optional } = queueOf(1);
    expect(queueOf(1).optional).toEqual(optional);
    expect(queueOf(2).optional.slice(0, 20)).not.toEqual(optional.slice(0, 20));

    const changed = [optional.at(-1)!, optional.at(-5)!];
    const first = optional.findIndex((file) => !needsOnlyNode(file));
    const reordered = queueOf(1, ["README.md", ...changed]).optional;
    expect(reordered.slice(first, first + 3)).toEqual([...changed, optional[first]]);
  });
});

it("npm test takes its fixed files, new files, and the cheapest that need only Node", () => {
  const costs = costsOf({
    "test/main-job.test.ts": QUICK_BUDGET - 10,
    "test/a.test.ts": 7,
    "test/b.test.ts": 4,
    "test/c.test.ts": 5,
    "test/d.full.test.ts": 0,
    "test/browser/e.browser.ts": 0,
  });
  const all = [...costs.keys(), "test/new.test.ts", "test/new.full.test.ts"];

  const quick = ["test/main-job.test.ts", "test/c.test.ts", "test/b.test.ts", "test/new.test.ts"];
  expect(quickFiles(all, costs)).toEqual(quick);
  expect(gateFiles(all, costs).toSorted()).toEqual([...quick, "test/new.full.test.ts"].toSorted());
});

describe("npm run verify", () => {
  const costs = costsOf({
    "test/quick.test.ts": 1,
    "test/engine/slow.full.test.ts": 9,
    "test/engine/fast.full.test.ts": 8,
    "test/engine/store/below.full.test.ts": 1,
    "test/cli/slow.full.test.ts": 3,
    "test/cli/fast.full.test.ts": 2,
    "test/docs/pages.full.test.ts": 1,
  });
  const source = "checks/engine/search/search.ts";
  const footprints = new Map([
    ["test/quick.test.ts", [source]],
    ["test/cli/slow.full.test.ts", [source]],
    ["test/cli/fast.full.test.ts", ["checks/cli/run.ts", source]],
    ["test/docs/pages.full.test.ts", ["checks/cli/run.ts"]],
  ]);
  const queueOf = (...changed: readonly string[]) =>
    changeQueue(changed, [...costs.keys()], costs, footprints);

  it("runs the mirrored folder, and then the tests that execute the file, the cheapest first", () => {
    expect(queueOf(source)).toEqual({
      required: ["test/quick.test.ts"],
      optional: ["engine/fast", "engine/slow", "cli/fast", "cli/slow"].map(
        (name) => `test/${name}.full.test.ts`,
      ),
    });
  });

  it("runs a changed test first, whatever the clock says", () => {
    const test = "test/engine/slow.full.test.ts";
    expect(queueOf(test)).toEqual({ required: [test, "test/quick.test.ts"], optional: [] });
  });

  it("runs the tests of the manual for a changed page", () => {
    expect(queueOf("README.md").optional).toEqual(["test/docs/pages.full.test.ts"]);
  });
});

it("footprints survive their encoding as bitmaps, which new sources do not change", () => {
  const sources = Array.from({ length: 19 }, (_, at) => `checks/${10 + at}.ts`);
  const footprints = new Map([
    ["all", sources],
    ["none", []],
    ["some", sources.filter((_, at) => at % 7 === 0 || at === 18)],
  ]);
  expect(decodeFootprints(encodeFootprints(footprints, []))).toEqual(footprints);

  const before = encodeFootprints(footprints, []);
  const added = Array.from({ length: 9 }, (_, at) => `checks/0${at}.ts`);
  const after = encodeFootprints(new Map([...footprints, ["new", added]]), before.sources);
  expect(after.files).toMatchObject(before.files);
});
