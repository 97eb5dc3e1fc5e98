import { describe, expect, it } from "vitest";
import { findLongFunctions, findLongLines, findOddNames } from "./tidy/sizes.ts";
import { toCode, type Code } from "./tidy/source.ts";

const file = (path: string, ...lines: string[]): Code => toCode({ path, text: lines.join("\n") });

describe("the size limits", () => {
  const lines = (count: number): string[] => Array.from({ length: count }, () => "f();");

  it("allow lines 100 columns, and addresses more", () => {
    const address = `// https://example.org/${"x".repeat(100)}`;
    const source = file("checks/search.ts", "x".repeat(100), "x".repeat(101), address);
    expect(findLongLines([source])).toEqual(["checks/search.ts:2 has 101 columns, more than 100"]);
  });

  it.each([
    "function f(x: number): Promise<number> {",
    "function f({ g }: { readonly g: (x: number) => number }) {",
    "const f = (x) => {",
    "  method<T>(x: T) {",
  ])("allow functions 70 lines: %s", (head) => {
    const body = (count: number): Code => file("checks/search.ts", "", head, ...lines(count), "}");
    expect(findLongFunctions([body(68)])).toEqual([]);
    expect(findLongFunctions([body(69)])).toEqual([
      "checks/search.ts:2 opens a function of 71 lines, more than 70",
    ]);
  });

  it("do not mistake a statement for a function", () => {
    const source = file("checks/search.ts", "for (const x of f(y)) {", ...lines(80), "}");
    expect(findLongFunctions([source])).toEqual([]);
  });
});

describe("the names of files", () => {
  it("are in kebab-case", () => {
    const good = ["models/commit/two-phase-commit.ts", "test/tidy.test.ts", "checks/cli/main.ts"];
    const odd = ["checks/stateStore.ts", "checks/State/store.ts", "checks/state_store.ts"];
    expect(findOddNames([...good, ...odd].map((path) => file(path)))).toEqual(
      odd.map((path) => `${path}:1 is not named in kebab-case`),
    );
  });
});
