import { accessSync, constants, readFileSync } from "node:fs";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { describe, expect, it } from "vitest";
import type { Step } from "../../checks/index.ts";
import { TOO_FEW_LOYAL } from "../../checks/semantics/adversary/coalitions.ts";
import {
  document,
  reported,
  root,
  strategos,
  strategosHere,
  temporaryFolder,
  write,
} from "./strategos.ts";

const twoPhase = "test/reference/two-phase.ts";
const bug = ["--bug", "commits-when-one-is-prepared"];

describe("the report of a check", () => {
  it("shows bounds, verdict, counts and properties if the model holds", async () => {
    const { status, out, err } = await strategos(["check", "two-phase-commit", "--verbose"]);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toContain("two-phase-commit, scenario nobody-crashes");
    expect(out).toMatch(/^PASS /m);
    expect(await document(["check", "two-phase-commit"])).toMatchObject({
      model: "two-phase-commit",
      scenario: "nobody-crashes",
      verdict: "holds-within-bounds",
    });
    expect(out).toMatch(/[\d,]+ states, [\d,]+ transitions, depth \d+, [\d.]+ s/);
    expect(out).toMatch(/atomicity +always +holds/);
    expect(out).toMatch(/commits +sometimes +met after \d+ steps/);
    expect(out).not.toMatch(/\bproved|\bproven|\[\d+m/);
  });

  it("shows the counterexample step by step, and the command that reproduces it", async () => {
    const { status, out } = await strategos(["check", twoPhase, ...bug, "--verbose"]);
    expect(status).toBe(0);
    expect(await document(["check", twoPhase, ...bug])).toMatchObject({
      verdict: "violated",
      property: "consistent",
      counterexample: { length: 5 },
    });
    expect(out).toMatch(
      / 1 .*● .* rm\d on request RMPrepare, sends Prepared .*\n.* working -> prepared/,
    );
    expect(out).toMatch(/ 2 .*○.* manager receives Prepared from rm\d\n.* prepared: \+ rm\d /);
    expect(out).toMatch(
      /violates consistent \(test\/reference\/two-phase.ts:\d+\), involving rm\d and rm\d\n/,
    );
    expect(out).toContain(`  npx strategos check ${twoPhase} ${bug.join(" ")}\n`);
    // Commands are exempt from line wrapping, so that they can be pasted.
    const lines = out.split("\n").filter((line) => !line.includes("  npx "));
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(100);
  });

  it("names the source line of each rule, for bundled and user models", async () => {
    const named = ["check", "two-phase-commit", "--bug", "decides-on-first-vote", "--json"];
    const built = await strategos(named);
    const loaded = await strategos(["check", twoPhase, ...bug, "--json"]);
    const here = await strategosHere(named);
    for (const { out } of [built, loaded, here]) {
      const { steps } = JSON.parse(out).counterexample as { steps: readonly Step[] };
      for (const { source, rule } of steps) {
        const [file = "", line = ""] = source!.split(":");
        const lines = readFileSync(join(root, file), "utf8").split("\n");
        expect(lines[Number(line) - 1]).toContain(`${rule!.split(".")[1]}: `);
      }
    }
  });
});

describe("the report of a check with traitors", () => {
  const generals = "models/traitors/oral-messages.ts";

  it("shows which traitor lies to which node, and the command that reproduces it", async () => {
    const { status, out, err } = await strategosHere(["check", generals, "--verbose"]);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toContain("adversary  1 traitor among 3 nodes, in 3 coalitions; at most ");
    expect(out).toContain("counterexample: 1 lie, 2 messages read; traitor: lieutenant");
    expect(out).toMatch(
      / reads Report \{path: \[lieutenant\d\], order: \w+\} from \w+\n[ │]+<< LIE:/,
    );
    expect(out).toMatch(/\n {2}lieutenant\d +\(traitor\)\n/);
    expect(out).toContain(`  npx strategos check ${generals}\n`);
  });

  it("names the method composition, which finds as many lies as a search", async () => {
    const args = [
      "check",
      generals,
      "--nodes",
      "4",
      "--traitors",
      "1",
      "--param",
      "m=2",
      "--verbose",
    ];
    const search = await strategosHere([...args, "--method", "search"]);
    const composed = await strategosHere([...args, "--method", "composition"]);
    expect([search.status, composed.status]).toEqual([1, 1]);
    expect(search.out).toContain("method     search\n");
    expect(composed.out).toContain("method     composition of recursive calls; it computes");
    expect(composed.out).toContain(" decision vectors, ");
    expect(composed.out).toContain(" --param m=2\n");
    const headline = /counterexample: 2 lies, \d+ messages read/;
    expect(composed.out.match(headline)?.[0]).toBe(search.out.match(headline)?.[0]);
    expect(composed.out).toContain(`check ${generals} --method composition --param nodes=4`);
  });

  it("reports a check with too few loyal nodes as vacuous", async () => {
    const args = ["check", generals, "--nodes", "3", "--traitors", "2"];
    expect(await reported(args)).toMatchObject({
      status: 1,
      report: { verdict: "vacuous", vacuity: expect.arrayContaining([TOO_FEW_LOYAL]) },
    });
  });

  it("is an error for --method composition if the model declares no recursion", async () => {
    const args = ["check", "two-phase-commit", "--method", "composition"];
    const { status, err } = await strategosHere(args);
    expect(status).toBe(2);
    expect(err).toMatch(/^strategos: method composition: [^\n]*\n$/);
  });
});

describe("the program", () => {
  it("is executable after the build", () => {
    accessSync(join(root, "dist/checks/cli/main.js"), constants.X_OK);
  });
});

describe("the exit status of a check", () => {
  it.each([
    [0, ["two-phase-commit", "--scenario", "coordinator-crashes"]],
    [0, ["two-phase-commit", "--scenario", "coordinator-crashes", "--property", "atomicity"]],
    [0, ["two-phase-commit", "--param", "participants=2"]],
    [0, ["two-phase-commit", "--max-states", "10", "--expect", "budget-exceeded"]],
    [1, ["two-phase-commit", "--expect", "violated"]],
    [1, ["two-phase-commit", "--scenario", "coordinator-crashes", "--param", "participants=2"]],
    [3, ["two-phase-commit", "--max-states", "10"]],
    [3, ["two-phase-commit", "--max-depth", "3"]],
    [3, ["two-phase-commit", "--timeout", "0.001"]],
    [3, ["two-phase-commit", "--max-memory", "1"]],
  ])("is %i: %j", async (expected, args) => {
    expect((await strategosHere(["check", ...args])).status).toBe(expected);
  });

  it("is 3 after the first Ctrl-C, with the results so far", async () => {
    const args = ["check", twoPhase, "--scenario", "rms-9", "--json"];
    const { status, out } = await strategos(args, { isInterrupted: true });
    expect(status).toBe(3);
    const { verdict, stopped } = JSON.parse(out);
    expect({ verdict, stopped }).toEqual({ verdict: "budget-exceeded", stopped: "interrupt" });
  });

  it("reflects the result even if the reader closes the pipe", async () => {
    const all = ["check", "two-phase-commit", "--json"];
    const { status, err } = await strategos(all, { closeOutput: true });
    expect({ status, err }).toEqual({ status: 0, err: "" });
  });
});

describe("a user's model", () => {
  const folder = temporaryFolder();
  const counter = (rule: string, initial: string): readonly string[] => [
    'import { Schema as S } from "@effect/schema";',
    'import { match } from "ts-pattern";',
    'import { always, become, int, sometimes, vocabulary } from "strategos/model";',
    "interface Unused { readonly of: typeof match }",
    "const { model, observe, rules } = vocabulary({",
    "  parameters: S.Struct({ most: int(1, 9) }),",
    '  roles: { one: { state: S.Struct({ count: int(0, "most") }), requests: { Add: {} } } },',
    "});",
    "const one = rules.one({",
    `  Add: ${rule},`,
    "});",
    "const counts = observe({ one: ({ count }) => count });",
    "export default model({",
    '  name: "counter\\u001b[31m", source: "none", population: () => ({ one: 1 }),',
    `  initial: { one: () => [become({ count: ${initial} })] }, rules: { one },`,
    "  properties: {",
    "    low: always(counts, ({ one }) => one.every((count) => count < 3)),",
    "    moves: sometimes(counts, ({ one }) => one.includes(1)),",
    "  },",
    "  scenarios: { few: { parameters: { most: 2 }, accepts: ['always-true'] } }, bugs: {},",
    "});",
  ];
  const add =
    "({ count }, _, c) => count < c.parameters.most ? become({ count: count + 1 }) : null";

  it("has its load-time logging redirected to standard error", async () => {
    write(folder, "prints.ts", 'console.log("hello");', ...counter(add, "0"));
    const { out, err } = await strategos(["check", "./prints.ts", "--json"], { cwd: folder });
    expect(err).toBe("hello\n");
    expect(JSON.parse(out)).toMatchObject({ version: 1, module: "prints.ts" });
  });

  it("loads without installed packages, and cannot inject terminal escapes", async () => {
    write(folder, "counter.ts", ...counter(add, "0"));
    const { status, out } = await strategosHere(["check", "./counter.ts"], { cwd: folder });
    expect({ status, coloured: out.includes("\u001b") }).toEqual({ status: 0, coloured: false });
    expect(out).toContain("counter\\u{1b}[31m, scenario few");
  });

  it("can be checked with other parameters, and its rules have source lines", async () => {
    write(folder, "counter.ts", ...counter(add, "0"));
    const args = ["check", "./counter.ts", "--param", "most=4", "--verbose"];
    const { status, out } = await strategosHere(args, { cwd: folder });
    expect(status).toBe(1);
    expect(out).toMatch(/rules in counter\.ts\n[^]* line 10\n/);
    expect(out).toContain("strategos check ./counter.ts --param most=4");
  });

  it("exits with 2 and names the rule and field if a rule violates the state schema", async () => {
    write(folder, "stray.ts", ...counter("(node) => become({ count: node.count + 1 })", "0"));
    const text = await strategosHere(["check", "./stray.ts"], { cwd: folder });
    const json = await strategosHere(["check", "./stray.ts", "--json"], { cwd: folder });
    expect([text.status, json.status]).toEqual([2, 2]);
    expect(text.err).toMatch(/^strategos: [^\n]*stray\.ts:10: one\.Add: [^\n]*count[^\n]*\n$/);
    expect(JSON.parse(json.out)).toMatchObject({
      verdict: "invalid-model",
      problem: { rule: "one.Add", field: "state.count" },
    });
  });

  it("has its error printed once if both streams go to one terminal", async () => {
    write(folder, "stray.ts", ...counter("(node) => become({ count: node.count + 1 })", "0"));
    const streams = [process.stdout, process.stderr];
    const before = streams.map(({ isTTY }) => isTTY);
    for (const stream of streams) stream.isTTY = true;
    try {
      const { status, out, err } = await strategosHere(["check", "./stray.ts"], { cwd: folder });
      // Standard error holds only the escape codes that cleared the progress line.
      expect({ status, err: stripVTControlCharacters(err).trim() }).toEqual({ status: 2, err: "" });
      expect(out.match(/stray\.ts:10: .*one\.Add.* outside its schema/g)).toHaveLength(1);
    } finally {
      for (const [at, stream] of streams.entries()) stream.isTTY = before[at]!;
    }
  });

  it("exits with 1 as vacuous if no rule ever fires", async () => {
    write(folder, "idle.ts", ...counter("() => null", "0"));
    const { status, out } = await strategosHere(["check", "./idle.ts", "--verbose"], {
      cwd: folder,
    });
    expect(status).toBe(1);
    expect(await reported(["check", "./idle.ts"], { cwd: folder })).toMatchObject({
      report: { verdict: "vacuous" },
    });
    expect(out).toContain("1 state, 1 transition, depth 1");
    expect(out).toContain("0 of 1 fired; never fired: one.Add");
  });
});

it("check --all checks a property of steps in rounds, and so fails a bug that does not break it", async () => {
  const folder = temporaryFolder();
  write(
    folder,
    "late.mjs",
    'import { alwaysStep, become, int, Schema as S, vocabulary } from "strategos/model";',
    'import { sometimes } from "strategos/model";',
    "const roles = { a: { state: S.Struct({ n: int(0, 1) }) } };",
    "const schemas = { parameters: S.Struct({}), roles, synchronous: true };",
    "const { model, observe, rules } = vocabulary(schemas);",
    "const seen = observe({ a: ({ n }) => n });",
    "const ends = ({ a: [n] }) => n === 1;",
    "const Round = ({ n }) => (n === 0 ? become({ n: 1 }) : null);",
    "export default model({",
    '  name: "late", source: "a train", population: () => ({ a: 1 }),',
    "  initial: { a: () => [become({ n: 0 })] }, rules: { a: rules.a({ Round }) },",
    "  properties: { arrives: alwaysStep(seen, () => true), may: sometimes(seen, ends) },",
    "  scenarios: { one: { parameters: {} } },",
    '  bugs: { stops: { breaks: "arrives", in: "one", length: 0 } },',
    "});",
  );
  const { status, out } = await strategos(["check", "--all", "late.mjs"], { cwd: folder });
  expect(status).toBe(1);
  expect(out).toContain("verdict: expected violated, actual holds-within-bounds");
});
