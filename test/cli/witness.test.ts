/** Tests `witness`, and the options `--from`, `--continue` and `--dump` of `check`. */
import { existsSync, readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { pageIn } from "../pages/page-in.ts";
import { unwrapped } from "../support/unwrapped.ts";
import { counter } from "./counter.ts";
import {
  document,
  reported,
  strategosHere as strategos,
  temporaryFolder,
  write,
} from "./strategos.ts";

const folder = temporaryFolder();
/** Collapses whitespace, since line wrapping depends on the length of temporary paths. */
const flat = (text: string): string => text.replace(/\s+/g, " ");
const blocked = ["two-phase-commit", "--scenario", "coordinator-crashes"];

describe("witness", () => {
  it("shows a shortest path, and exits with 0", async () => {
    const { status, out, err } = await strategos([
      "witness",
      "two-phase-commit",
      "commits",
      "--verbose",
    ]);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(unwrapped(out)).toContain("commits is met after 13 steps No shorter witness exists.");
    expect(out).toContain("witness: 13 steps\n");
    expect(out).toMatch(
      /meets commits \(models\/commit\/two-phase-commit.ts:\d+\), met by coordinator, /,
    );
    expect(out).toContain("properties, step by step:\n  commits  met from step 13 on\n");
  });

  it("is also found in a synchronous model, with the fewest lies", async () => {
    const args = ["witness", "oral-messages", "commander-is-a-traitor"];
    const { err } = await strategos(args);
    expect(err).toMatch(/unknown property "commander-is-a-traitor" of oral-messages/);
    const found = await document(["witness", "oral-messages", "all-attack"]);
    expect(found).toMatchObject({ status: "met", witness: { lies: 0 } });
  });

  it("exits with 1 if the property is unreachable, and with 3 if a limit is hit", async () => {
    const args = ["witness", "two-phase-commit", "commits", "--bug", "waits-for-every-vote"];
    expect((await strategos(args)).status).toBe(0);
    const short = await strategos(["witness", "two-phase-commit", "commits", "--max-depth", "5"]);
    expect(short.status).toBe(3);
    expect(unwrapped(short.out)).toContain("stopped by --max-depth 5 before a witness of commits");
    const never = write(folder, "never.ts", ...NEVER);
    expect(await reported(["witness", never, "ends"])).toMatchObject({
      status: 1,
      report: { property: "ends", status: "not-met" },
    });
  });

  it("writes the same files as a counterexample, except the test", async () => {
    const out = join(folder, "commits");
    const { out: text } = await strategos(["witness", "two-phase-commit", "commits", "--out", out]);
    const names = ["trace.json", "trace.itf.json", "trace.mmd", "trace.shiviz.log", "trace.html"];
    expect(text).toContain(names.map((name) => `wrote ${join(out, name)}\n`).join(""));
    expect(readdirSync(out).toSorted()).toEqual(names.toSorted());
    const [, itf = "", , log = ""] = names.map((name) => readFileSync(join(out, name), "utf8"));
    expect(JSON.parse(itf)).toMatchObject({
      "#meta": { description: "two-phase-commit, scenario nobody-crashes: commits is met" },
      states: { length: 14 },
    });
    expect(log).toMatch(/^step 13: .*; commits is met$/m);
    const page = pageIn(join(out, "trace.html"));
    expect(page).toMatchObject({
      kind: "trace",
      title: "two-phase-commit, scenario nobody-crashes",
    });
    expect(page).toMatchObject({ traces: [{ end: "meets commits", isBad: false }] });
  });

  it("accepts only a sometimes property", async () => {
    const { status, err } = await strategos(["witness", "two-phase-commit", "atomicity"]);
    expect(status).toBe(2);
    expect(err).toBe(
      "strategos: atomicity of two-phase-commit is always, not a witness " +
        "(known: commits, aborts)\n",
    );
  });
});

describe("check --from", () => {
  it("continues a witness, and shows the whole path", async () => {
    const out = join(folder, "aborted");
    await strategos(["witness", ...blocked, "aborts", "--out", out]).catch(() => null);
    const at = join(out, "trace.json");
    const steps = JSON.parse(readFileSync(at, "utf8")).witness.steps.length;
    const { status, out: text } = await strategos(["check", "two-phase-commit", "--from", at]);
    expect(status).toBe(0);
    expect(flat(text)).toContain(`starting from the end of ${at}`);
    expect(steps).toBeGreaterThan(0);
  });

  it("continues a counterexample, whose property stays violated", async () => {
    const out = join(folder, "blocked");
    await strategos(["check", ...blocked, "--out", out]);
    const from = ["check", "two-phase-commit", "--from", join(out, "trace.json")];
    const again = await document(from);
    expect(again).toMatchObject({
      scenario: "coordinator-crashes",
      verdict: "violated",
      property: "nobody-blocked",
      counterexample: { minimal: false },
      initial: 1,
    });
    const before = JSON.parse(readFileSync(join(out, "trace.json"), "utf8")).counterexample.steps;
    const { steps } = again["counterexample"] as { steps: unknown[] };
    expect(steps.slice(0, before.length)).toEqual(before);
    expect((await strategos(from)).status).toBe(0);
  });

  it("takes scenario, bug and parameters from the trace, and rejects another model", async () => {
    const file = join(folder, "blocked", "trace.json");
    const errorOf = async (...args: readonly string[]) => (await strategos(["check", ...args])).err;
    expect(await errorOf(...blocked, "--from", file)).toBe(
      "strategos: --from cannot be combined with --scenario: the trace sets it\n",
    );
    expect(await errorOf("oral-messages", "--from", file)).toBe(
      `strategos: ${file}: a trace of two-phase-commit, not of oral-messages\n`,
    );
    expect(await errorOf("two-phase-commit", "--from", join(folder, "nothing"))).toMatch(
      /nothing: no such file\n$/,
    );
  });
});

describe("check --continue", () => {
  it("reports the status of every property, even after a violation", async () => {
    const stopped = await strategos(["check", ...blocked, "--verbose"]);
    const whole = await strategos(["check", ...blocked, "--continue"]);
    expect([stopped.status, whole.status]).toEqual([0, 0]);
    expect(stopped.out).toMatch(/commits +sometimes +unknown/);
    expect(whole.out).toMatch(/commits +sometimes +met after 9 steps/);
    expect(whole.out).toMatch(/nobody-blocked +atQuiescence +violated after 5 steps/);
  });
});

describe("check --dump", () => {
  const one = ["check", "two-phase-commit", "--param", "participants=1"];

  it("draws every state, and every transition that is not a self-loop", async () => {
    const file = join(folder, "space.dot");
    expect((await strategos([...one, "--dump", file])).status).toBe(0);
    const { states, coverage } = (await document(one)) as {
      states: number;
      coverage: { actions: { times: number }[] };
    };
    const text = readFileSync(file, "utf8");
    expect(text).toMatch(/^digraph "two-phase-commit nobody-crashes" \{\n/);
    expect(text.match(/^ {2}s\d+ \[label/gm)).toHaveLength(states);
    const actions = coverage.actions.reduce((sum, { times }) => sum + times, 0);
    expect(text.match(/^ {2}s\d+ -> s\d+ \[label/gm)!.length).toBeLessThanOrEqual(actions);
    expect(text).toContain('[label="coordinator request Begin"];');
  });

  it("escapes text that Graphviz would read as an entity", async () => {
    const name = 'a&lt;b & "c" &#65; \\N';
    const lines = counter({ name: JSON.stringify(name).slice(1, -1) });
    const file = join(folder, "names.dot");
    await strategos(["check", write(folder, "names.ts", ...lines), "--dump", file]);
    const [title = ""] = readFileSync(file, "utf8").split("\n");
    expect(title).toBe(String.raw`digraph "a&amp;lt;b & \"c\" &amp;#65; \\N few" {`);
  });

  it("overwrites a file only with --force, and requires the extension .dot", async () => {
    const file = join(folder, "space.dot");
    const before = readFileSync(file, "utf8");
    const { status, err } = await strategos([...one, "--dump", file]);
    expect({ status, err }).toEqual({
      status: 2,
      err: `strategos: --dump: ${file} exists; --force replaces it\n`,
    });
    expect(readFileSync(file, "utf8")).toBe(before);
    expect((await strategos([...one, "--dump", file, "--force"])).status).toBe(0);
    expect((await strategos([...one, "--dump", "space.png"])).err).toBe(
      'strategos: --dump: expected FILE.dot, actual "space.png"\n',
    );
  });

  it("does not draw graphs that are too large to read", async () => {
    const file = join(folder, "large.dot");
    const { status, out, err } = await strategos(["check", "two-phase-commit", "--dump", file]);
    expect(status).toBe(2);
    expect(out).toContain("6,623 states");
    expect(err).toBe(
      "strategos: --dump: 6,623 states cannot be drawn; needs a search of at most 2,000 states\n",
    );
    expect(existsSync(file)).toBe(false);
  });
});

const NEVER = [
  'import { Schema as S } from "@effect/schema";',
  'import { become, sometimes, vocabulary } from "strategos/model";',
  "const { model, observe, rules } = vocabulary({",
  "  parameters: S.Struct({}),",
  '  roles: { node: { state: S.Struct({ at: S.Literal("start", "end") }) } },',
  "});",
  "export default model({",
  '  name: "never",',
  '  source: "none",',
  "  population: () => ({ node: 1 }),",
  '  initial: { node: () => [become({ at: "start" })] },',
  "  rules: { node: rules.node({}) },",
  "  properties: {",
  '    ends: sometimes(observe({ node: ({ at }) => at }), ({ node }) => node.includes("end")),',
  "  },",
  "  scenarios: { only: { parameters: {} } },",
  "});",
];
