/**
 * Tests that the mutants still apply to the engine. `npm run mutants` runs the tests against them.
 */
import { existsSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { MUTANTS } from "./catalogue.ts";
import { CLASSES, applyMutant, StaleMutant, type Mutant } from "./mutant.ts";
import { readArguments } from "./request.ts";
import { outcomeOf, type VitestReport } from "./tests.ts";
import { lineOf, summary } from "./text.ts";
import type { MutantResult } from "./runner.ts";

const pathOf = (file: string): string => fileURLToPath(new URL(`../../${file}`, import.meta.url));
const textOf = ({ file }: Mutant): string => readFileSync(pathOf(file), "utf8");

describe("the mutants", () => {
  it.each(MUTANTS.map((mutant) => [mutant.name, mutant] as const))(
    "change exactly one line of the current engine: %s",
    (_, mutant) => {
      const sound = textOf(mutant).split("\n");
      const wrong = applyMutant(mutant, textOf(mutant)).split("\n");
      expect(wrong).toHaveLength(sound.length);
      expect(wrong.filter((line, at) => line !== sound[at])).toHaveLength(1);
    },
  );

  it("have unique names in kebab-case", () => {
    const names = MUTANTS.map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
    expect(names.filter((name) => !/^[a-z]+(?:-[a-z]+)+$/.test(name))).toEqual([]);
  });

  it("cover every bug class", () => {
    const shown = new Set(MUTANTS.map(({ class: kind }) => kind));
    expect(CLASSES.filter((kind) => !shown.has(kind))).toEqual([]);
  });

  it("change files of checks, pages or the language, and name existing tests", () => {
    expect(MUTANTS.filter(({ file }) => !/^(?:checks|models\/language)\//.test(file))).toEqual([]);
    const tests = new Set(MUTANTS.flatMap((mutant) => mutant.tests));
    expect([...tests].filter((file) => !existsSync(pathOf(file)))).toEqual([]);
    expect(MUTANTS.filter(({ tests: own }) => own.length === 0)).toEqual([]);
  });

  it("name no test of the built package, which the copy of the sources lacks", () => {
    const usesBuild = /["/]dist\/|^import [^;]*[{,] strategos[, ][^;]*\/strategos\.ts"/m;
    const tests = [...new Set(MUTANTS.flatMap((mutant) => mutant.tests))];
    expect(tests.filter((file) => usesBuild.test(readFileSync(pathOf(file), "utf8")))).toEqual([]);
  });
});

describe("a stale mutant", () => {
  const mutant: Mutant = { ...MUTANTS[0]!, name: "one", file: "a.ts", find: "b", replace: "c" };

  it.each([
    ["ac", "not at all"],
    ["abab", "2 times"],
  ])("is reported by name for the source %s", (text, count) => {
    expect(() => applyMutant(mutant, text)).toThrow(
      new StaleMutant(`mutant one: its text occurs ${count} in a.ts, instead of once`),
    );
  });

  it("is not reported if its text occurs exactly once", () => {
    expect(applyMutant({ ...mutant, replace: "$&" }, "abd")).toBe("a$&d");
  });
});

describe("the outcome of a Vitest report", () => {
  const failed = { fullName: "holds", status: "failed", failureMessages: ["expected 1"] };
  const passed = { fullName: "is", status: "passed", failureMessages: [] };
  const report = (
    results: Partial<VitestReport["testResults"][number]>,
    rest: Partial<VitestReport> = {},
  ): VitestReport => ({
    success: false,
    numPassedTests: 0,
    testResults: [
      {
        name: "/copy/test/a.test.ts",
        status: "failed",
        message: "",
        assertionResults: [],
        ...results,
      },
    ],
    ...rest,
  });
  const outcome = (it: VitestReport) => outcomeOf(it, "/copy", "out of memory");

  it("names the test that failed, and whether it timed out", () => {
    const named = { kind: "failed", test: "holds", file: "test/a.test.ts" };
    const assertionResults = [passed, failed];
    expect(outcome(report({ assertionResults }))).toEqual({ ...named, late: false });
    const late = { ...failed, failureMessages: ["Error: Test timed out in 30000ms."] };
    expect(outcome(report({ assertionResults: [late] }))).toEqual({ ...named, late: true });
  });

  it("does not count a failed import as a failed test", () => {
    const message = "\nSyntaxError: unexpected }\n  at a.ts";
    const why = "SyntaxError: unexpected }";
    expect(outcome(report({ message }))).toEqual({ kind: "broken", why });
  });

  it("is invalid if a worker has died, or no test was run", () => {
    const dead = report({ status: "passed", assertionResults: [passed] }, { numPassedTests: 1 });
    expect(outcome(dead)).toEqual({ kind: "broken", why: "out of memory" });
    expect(
      outcomeOf({ ...dead, testResults: [], numPassedTests: 0, success: true }, "/copy", ""),
    ).toEqual({ kind: "broken", why: "no test ran" });
    expect(outcome({ ...dead, success: true })).toEqual({ kind: "passed" });
  });
});

describe("npm run mutants", () => {
  const [first, second] = MUTANTS;

  it("runs all mutants, or those chosen with --only and --from", () => {
    const selected = (...args: readonly string[]) => {
      const request = readArguments(args, MUTANTS);
      return typeof request === "string" ? request : request.mutants;
    };
    expect(selected()).toEqual(MUTANTS);
    expect(selected("--only", second!.name, "--only", first!.name)).toEqual([first, second]);
    expect(selected("--only", `${first!.name}s`)).toBe(
      `unknown mutant "${first!.name}s"; did you mean "${first!.name}"? (see --list)`,
    );
    expect(selected("--from", second!.name)).toEqual(MUTANTS.slice(1));
    const parts = ["1/3", "2/3", "3/3"].map((part) => selected("--shard", part));
    expect(parts.flat()).toEqual(MUTANTS);
    expect(selected("--shard", "4/3")).toMatch(/^--shard: expected I\/N/);
    expect(selected("--from", "nobody")).toMatch(/^unknown mutant "nobody"/);
    expect(selected("--quick")).toMatch(/^Unknown option '--quick'[^\n]*$/);
  });

  it("prints a line for each mutant, and how many were killed", () => {
    const killed: MutantResult = {
      name: "every-row-is-new",
      class: "deduplication dropped",
      file: "checks/a.ts",
      outcome: "killed",
      test: "a store holds",
      in: "test/a.test.ts",
      late: false,
      why: null,
      seconds: 1.23,
    };
    const line = "every-row-is-new  (deduplication dropped)";
    expect(lineOf(killed)).toBe(`killed    ${line}  by "a store holds" in test/a.test.ts, 1.2 s`);
    expect(lineOf({ ...killed, late: true })).toContain('by a timeout of "a store holds"');
    const lives: MutantResult = { ...killed, outcome: "survived", test: null, in: null };
    expect(lineOf(lives)).toBe(
      `survived  ${line}  none of its tests detects it; it is in checks/a.ts, 1.2 s`,
    );
    expect(summary([killed, lives])).toBe("1 of 2 mutants killed");
  });
});
