/** Fixtures for reporter tests: toy models in a temporary folder, and their expected output. */
import { expect } from "vitest";
import { counter, king } from "./counter.ts";
import { strategosHere as strategos, fixtureFolder, write } from "./strategos.ts";

export const folder = fixtureFolder();
write(folder, "counter.ts", ...counter());
write(folder, "king.ts", ...king());
write(folder, "stray.ts", ...counter().map((line) => line.replace("int(0, 9)", "int(0, 1)")));
write(folder, "silent.ts", ...counter({ name: "silent", clears: false }));

/** A hostile model name, with markup, workflow commands, control codes and a noncharacter. */
const NAME = String.raw`a|b<c>&'d\`e\`\"%0A::error::f\u001b[31m\n##[error]\n::g::h\ufffe]]> , \\`;
/** The hostile model name as it must be displayed, with control characters escaped. */
export const SHOWN =
  "a|b<c>&'d`e`\"%0A::error::f\\u{1b}[31m\\u{a}##[error]\\u{a}::g::h\ufffe]]> , \\";
const hostile = counter({ name: NAME, few: ":: ::warning::x|`", many: "<!--]]>", bugs: "" });
write(folder, "hostile.ts", ...hostile);

export const run = (name: string, ...args: readonly string[]) =>
  strategos(["check", "--all", `${name}.ts`, ...args], { cwd: folder });

/** Replaces machine-dependent times and memory sizes in output with constants. */
export const timeless = (text: string): string =>
  text
    .replaceAll(/\d+\.\d+ s/g, "0.00 s")
    .replaceAll(/[\d,]+ MiB/g, "9 MiB")
    .replaceAll(/ time="\d+\.\d{3}"/g, ' time="0.000"');

export const reportLines = async (name: string, reporter: string): Promise<readonly string[]> => {
  const { status, out, err } = await run(name, "--format", reporter, "--verbose");
  expect({ status, err }).toEqual({ status: 1, err: "" });
  return timeless(out).split("\n");
};

export const picture = [
  "counterexample: 4 steps",
  "  rules in counter.ts",
  "     one",
  "  1  ●    one on request Add",
  "     │      count: 0 -> 1  line 8",
  "  2  ●    one on request Add",
  "     │      count: 1 -> 2  line 8",
  "  3  ●    one on request Add",
  "     │      count: 2 -> 3  line 8",
  "  4  ●    one on request Add",
  "     │      count: 3 -> 4  line 8",
  "",
  "violates low (counter.ts:16), involving one:",
  "  one  count = 4 (since step 4)",
  "",
  "properties, step by step:",
  "  low    holds until step 3, and step 4 violates it",
  "  moves  not met initially, met from step 1, not met from step 3 on",
  "",
  "final states of the nodes:",
  "  one  {count: 4}",
];

export const three = [
  "states: expected 5, actual 4",
  "try npx strategos check counter.ts --scenario three",
];
export const many = [
  "verdict: expected holds-within-bounds, actual violated",
  "violates low (counter.ts:16)",
  "try npx strategos check counter.ts --scenario many",
];
