/** Tests that `check --all --update` rewrites expected counts in a model, and nothing else. */
import { chmodSync, readdirSync, readFileSync, statSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { UsageError } from "../../checks/index.ts";
import { locatePin, formatLikeLiteral } from "../../checks/io/pins/pins.ts";
import { readModelSource } from "../../checks/io/pins/rewrite.ts";
import { type ChangedCount, type CheckAllReport } from "../../checks/results/check-all-report.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import { root, strategosHere as strategos, temporaryFolder, write } from "../cli/strategos.ts";

const folder = temporaryFolder();
const right = readFileSync(join(root, "models/commit/two-phase-commit.ts"), "utf8").replace(
  '"../language/protocol.ts"',
  '"strategos/model"',
);

/** Writes a copy of the two-phase commit model, with the given text replacements. */
const copy = (name: string, ...changes: readonly (readonly [string, string])[]): string => {
  let text = right;
  for (const [before, after] of changes) {
    expect(text.split(before)).toHaveLength(2);
    text = text.replace(before, after);
  }
  return write(folder, name, text.trimEnd());
};

const wrong = [
  ["states: 6_623, generated: 18_260, depth: 17", "states: 6_624, generated: 9, depth: 17"],
  ['in: "nobody-crashes",\n      length: 7,', 'in: "nobody-crashes",\n      length: 8,'],
] as const;

/** The line number at which a text first occurs in the model's source. */
const lineOf = (text: string): number => right.slice(0, right.indexOf(text)).split("\n").length;

const run = (...args: readonly string[]) => strategos(["check", "--all", ...args]);

/** Also counts the checks in the JSON report, and those that are not as expected. */
const runAndCount = async (...args: readonly string[]) => {
  const file = join(temporaryFolder(), "all.json");
  const ended = await run(...args, "--output-file", file);
  const { results }: CheckAllReport = JSON.parse(readFileSync(file, "utf8"));
  return {
    ...ended,
    tally: { checks: results.length, failed: results.filter(({ ok }) => !ok).length },
  };
};

describe("check --all with a model", () => {
  it("checks its scenarios and bugs, and no others", async () => {
    const { status, out, err } = await run("two-phase-commit", "--json");
    const { results } = JSON.parse(out);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(results.map(({ scenario, bug }: Record<string, string>) => bug ?? scenario)).toEqual([
      "nobody-crashes",
      "participants-crash",
      "coordinator-crashes",
      "messages-repeat",
      "decides-on-first-vote",
      "decides-by-majority",
      "times-out-after-yes",
      "waits-for-every-vote",
    ]);
  });

  it("accepts a path, and repeats it in the commands that reproduce failures", async () => {
    const file = copy("told.ts", wrong[1]);
    const { status, out, tally } = await runAndCount(file);
    expect(status).toBe(1);
    expect(out).toContain("length: expected 8, actual 7");
    expect(out).toContain(`try npx strategos check ${file} --bug decides-by-majority`);
    expect(tally).toEqual({ checks: 8, failed: 1 });
  });
});

describe("--update", () => {
  it("replaces only the changed counts, and prints their lines", async () => {
    const file = copy("stale.ts", ...wrong);
    chmodSync(file, 0o640);
    const { status, out, err, tally } = await runAndCount(file, "--update");
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(readFileSync(file, "utf8")).toBe(right);
    expect(statSync(file).mode & 0o777).toBe(0o640);
    const lines = out.split("\n").filter((line) => line.startsWith(file));
    const figures = lineOf("states: 6_623");
    expect(lines).toEqual([
      `${file}:${figures}: states 6,624 -> 6,623`,
      `${file}:${figures}: generated 9 -> 18,260`,
      `${file}:${lineOf(wrong[1][0]) + 1}: length 8 -> 7`,
    ]);
    expect(tally).toEqual({ checks: 8, failed: 0 });
    expect(out).toContain("; 3 pinned counts updated\n");
    expect(readdirSync(folder).filter((name) => name.endsWith(".draft"))).toEqual([]);
  });

  it("keeps a symbolic link", async () => {
    const file = copy("linked.ts", wrong[1]);
    symlinkSync(file, join(folder, "link.ts"));
    expect((await run(join(folder, "link.ts"), "--update")).status).toBe(0);
    expect(readFileSync(file, "utf8")).toBe(right);
  });

  it("writes nothing if all counts match", async () => {
    const file = copy("right.ts");
    const before = statSync(file).mtimeMs;
    const { status, out, tally } = await runAndCount(file, "--update");
    expect({ status, after: statSync(file).mtimeMs }).toEqual({ status: 0, after: before });
    expect(tally).toEqual({ checks: 8, failed: 0 });
    expect(out).not.toContain("updated");
  });

  it("never updates a verdict or property, and reports that", async () => {
    const file = copy(
      "other.ts",
      [
        'verdict: "violated", property: "nobody-blocked", length: 5',
        'verdict: "violated", property: "atomicity", length: 9',
      ],
      wrong[1],
    );
    const { status, out } = await run(file, "--update");
    expect(status).toBe(1);
    expect(out).toContain("property: expected atomicity, actual nobody-blocked");
    expect(out).toContain("--update never rewrites a changed verdict or violated property");
    const text = readFileSync(file, "utf8");
    expect(text).toContain('property: "atomicity", length: 9');
    expect(text).not.toContain("length: 8,\n      quorum");
  });

  it("reports counts that are not number literals, and exits with 1", async () => {
    const computed = ["length: 7,", "length: 4 * 2,"] as const;
    const file = copy("computed.ts", computed, ["states: 235,", "states: 236,"]);
    const { status, out } = await run(file, "--update", "--json");
    expect(status).toBe(1);
    expect(JSON.parse(out).updated).toMatchObject([
      {
        line: lineOf("states: 235,"),
        name: "messages-repeat",
        figure: "states",
        from: 236,
        to: 235,
      },
      { line: null, of: "bugs", name: "decides-by-majority", figure: "length", from: 8, to: 7 },
    ]);
    expect(readFileSync(file, "utf8")).toBe(right.replace(...computed));
    const other = copy("computed-too.ts", computed);
    const result = await run(other, "--update");
    expect(result.status).toBe(1);
    expect(result.out.replaceAll(/\s+/g, " ")).toContain(
      `${other}: length 8 -> 7 of the bug decides-by-majority: no unambiguous number literal ` +
        "found; change it by hand",
    );
  });
});

describe("--update with several candidate objects", () => {
  it("changes none, and asks the user to edit the count by hand", async () => {
    const file = copy("published.ts", ["states: 235,", "states,"]);
    const rest = readFileSync(file, "utf8");
    const text = `const states = 99;
export const published = { scenarios: { "messages-repeat": { expect: { states: 99 } } } };
${rest}`;
    write(folder, "published.ts", text.trimEnd());
    const { status, out, tally } = await runAndCount(file, "--update");
    expect(status).toBe(1);
    expect(out.replaceAll(/\s+/g, " ")).toContain(
      `${file}: states 99 -> 235 of scenario messages-repeat: no unambiguous number literal ` +
        "found; change it by hand",
    );
    expect(tally).toEqual({ checks: 8, failed: 1 });
    expect(out).not.toContain("updated");
    expect(readFileSync(file, "utf8")).toBe(text);
  });
});

describe("the source of a catalogue model", () => {
  const subject = { model: twoPhaseCommit, module: null };

  it("can be changed in a clone", () => {
    expect(readModelSource(subject, root).file).toBe(
      join(root, "models/commit/two-phase-commit.ts"),
    );
  });

  it.each([
    ["/home/node_modules/strategos", "cannot change the catalogue of an installed package"],
    [folder, "models/two-phase-commit.ts: no such file"],
  ])("cannot be changed in %s", (installed, message) => {
    expect(() => readModelSource(subject, installed)).toThrow(UsageError);
    expect(() => readModelSource(subject, installed)).toThrow(message);
  });
});

describe("the source position of a pinned count", () => {
  const pin: ChangedCount = {
    of: "scenarios",
    name: "a-b",
    figure: "states",
    from: 1_091,
    to: 1_092,
  };
  const model = (scenarios: string): string => `export default model({ ${scenarios}, bugs: {} });`;
  const found = (source: string, of: ChangedCount = pin): string | null => {
    const place = locatePin(source, of);
    return place === null ? null : source.slice(place.start, place.end);
  };

  it.each([
    'scenarios: { "a-b": { expect: { verdict: "v", states: 1_091, depth: 3 } } }',
    "scenarios: { 'a-b': { expect: { states: 1_091 } }, c: { expect: { states: 1_091 } } }",
    '"scenarios": { ...others, "a-b": { "expect": { "states": 1_091 } } }',
    'scenarios: { // "a-b": { expect: { states: 1_091 } }\n "a-b": { expect: { states: 1_091 } } }',
    'scenarios: { "a-b": { note: "expect: { states: 7 }", expect: { states: 1_091, } } }',
    'scenarios: { "a-b": { note: `x ${`{${{ a: "}" }}`} }`, expect: { states: 1_091 } } }',
    'scenarios: { "a-b": { is: /[{"/]\\/`{/g, expect: { states: 1_091 } } }',
    'scenarios: { "a-b": { f: () => { return 4 / 2; }, expect: { states: 1_091 } } }',
    'scenarios: { "a-b": { expect: { states: 1_091 } } }, old: { scenarios: { c: {} } }',
    'scenarios: { "a-b": { f() { if (a) /[{]/.test(b); }, expect: { states: 1_091 } } }',
    'scenarios: { "a-b": { expect: { states: 1_091 } } }, f: ({ scenarios }: { scenarios: T }) => 0',
    'scenarios: { "a-b": ({ expect: { states: 1_091 } as const }) satisfies Scenario }',
  ])("is found: %s", (scenarios) => {
    expect(found(model(scenarios))).toBe("1_091");
  });

  it.each([
    'scenarios: { "a-b": { expect: { states: 2 * 1_091 } } }',
    'scenarios: { "a-b": { expect: { states: 1_091 + 0 } } }',
    'scenarios: { "a-b": { expect: { states: 1_090 } } }',
    'scenarios: { "a-b": { expect: { ...counts } } }',
    'scenarios: { "a-b": { expect } }',
    'scenarios: { "a-b": { other: { expect: { states: 1_091 } } } }',
    'scenarios: { other: { "a-b": { expect: { states: 1_091 } } } }',
    'scenarios: { "a-b": { expect: { states: 1_091, states: 1_091 } } }',
    'scenarios: { "a-b": `{ expect: { states: 1_091 } }` }',
    'scenarios: { "a-b": { expect: { ["states"]: 1_091 } } }',
    'scenarios: { "a-b": { expect: { states: 1_091, ...counts } } }',
    'scenarios: { "a-b": { expect: { states: 1_091 } }, ...others }',
    'scenarios: { "a-b": { expect: { states: 1_091, states } } }',
    'scenarios: { "a-b": { expect: { states: 1_091 } && other } }',
    "scenarios",
  ])("is missing or ambiguous: %s", (scenarios) => {
    expect(found(model(scenarios))).toBeNull();
  });

  it.each([
    'scenarios: { "a-b": { expect: { states } } }',
    'scenarios: { "a-b": { expect: { states: 1_091 } } }',
    'scenarios: { "a-b": other }',
    "scenarios: { ...others }",
    "scenarios: { [name]: other }",
    "scenarios: scenariosOf(3)",
    "scenarios",
  ])("is ambiguous if another object could hold it: %s", (scenarios) => {
    const published = 'published: { scenarios: { "a-b": { expect: { states: 1_091 } } } }';
    expect(found(model(published))).toBe("1_091");
    expect(found(model(`${scenarios}, ${published}`))).toBeNull();
    expect(found(model(`${published}, ${scenarios}`))).toBeNull();
  });

  it("of a bug is ambiguous if the model has it as a shorthand property", () => {
    const bug: ChangedCount = { of: "bugs", name: "late", figure: "length", from: 5, to: 6 };
    expect(found("({ bugs: { late } }); ({ bugs: { late: { length: 5 } } })", bug)).toBeNull();
  });

  it("of a bug is its field length", () => {
    const bug: ChangedCount = { of: "bugs", name: "late", figure: "length", from: 5, to: 6 };
    expect(found('({ bugs: { late: { breaks: "x", in: "y", length: 5 } } })', bug)).toBe("5");
  });

  it("is missing in unterminated source text", () => {
    expect(found("a `b ${ c")).toBeNull();
    expect(found('scenarios: { "a-b": { expect: { states: 1_091')).toBeNull();
    expect(found("scenarios: { `")).toBeNull();
  });

  it.each([
    ["288", 290, "290"],
    ["1_091", 1_092, "1_092"],
    ["1091", 1_092, "1092"],
    ["9_999", 999, "999"],
    ["9999", 10_000, "10_000"],
    ["18260", 18_261, "18261"],
    ["999", 1_234_567, "1_234_567"],
  ])("holding the literal %s gets the value %i formatted as %s", (old, value, written) => {
    expect(formatLikeLiteral(old, value)).toBe(written);
  });
});
