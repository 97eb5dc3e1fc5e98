/**
 * Tests the JSON file and HTML page that `--out` writes for parameter sweeps, impossibility proofs
 * and the gallery of bugs.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { describe, expect, inject, it } from "vitest";
import type { BoundsPage } from "../../checks/reports/bounds/page-data.ts";
import { pageIn } from "../pages/page-in.ts";
import { runs } from "../support/tiers.ts";
import { strategosHere, temporaryFolder, write } from "./strategos.ts";

const folder = temporaryFolder();
const generals = "models/traitors/oral-messages.ts";
const small = ["bounds", generals, "--nodes", "3..4", "--traitors", "1"];
const scenes = ["scenes", generals];

const jsonIn = (file: string): Record<string, unknown> => JSON.parse(readFileSync(file, "utf8"));

describe.each([
  ["bounds", small, { model: "oral-messages" }],
  ["scenes", scenes, { model: "oral-messages" }],
  ["gallery", ["gallery", "tidb-retry"], { bugs: [{ name: "tidb-retry" }] }],
])("%s --out", (name, args, expected) => {
  const files = [`${name}.json`, `${name}.html`];

  it("writes the JSON file and the page, and lists them before the ending", async () => {
    const out = join(folder, name, "new", "folder");
    const { status, out: text, err } = await strategosHere([...args, "--out", out]);
    const [json = "", html = ""] = files.map((file) => join(out, file));
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(text).toContain(`\n\nwrote ${json}\nwrote ${html}\n\nDONE  `);
    expect(readdirSync(out).toSorted()).toEqual(files.toSorted());
    expect(jsonIn(json)).toMatchObject({
      $schema: `strategos/schemas/${name}.schema.json`,
      version: 1,
      ...expected,
    });
    expect(pageIn(html)).toMatchObject({ kind: name });
  });

  it("prints only the JSON with --json, equal to the file", async () => {
    const out = join(folder, name, "json");
    const { out: text } = await strategosHere([...args, "--out", out, "--json"]);
    const { $schema, ...written } = jsonIn(join(out, `${name}.json`));
    expect($schema).toBe(`strategos/schemas/${name}.schema.json`);
    expect(JSON.parse(text)).toEqual(written);
    expect(existsSync(join(out, `${name}.html`))).toBe(true);
  });

  it("refers to the schema by a relative path if the package is installed", async () => {
    const project = temporaryFolder();
    mkdirSync(join(project, "node_modules"));
    symlinkSync(inject("installed"), join(project, "node_modules/strategos"));
    for (const out of [project, join(project, "a/b")]) {
      await strategosHere([...args, "--out", out]);
      const { $schema } = jsonIn(join(out, `${name}.json`));
      expect($schema).toMatch(/^\.\.?\//);
      expect(jsonIn(join(out, String($schema)))).toHaveProperty("properties.version");
    }
  });

  it("replaces a file only with --force", async () => {
    const out = join(folder, name, "occupied");
    mkdirSync(out, { recursive: true });
    writeFileSync(join(out, `${name}.html`), "mine");
    const refused = await strategosHere([...args, "--out", out]);
    expect(refused).toEqual({
      status: 2,
      out: "",
      err: `strategos: --out: ${join(out, `${name}.html`)} exists; --force replaces it\n`,
    });
    expect(readdirSync(out)).toEqual([`${name}.html`]);
    expect((await strategosHere([...args, "--out", out, "--force"])).status).toBe(0);
    expect(pageIn(join(out, `${name}.html`))).toMatchObject({ kind: name });
  });

  it.each([
    [["--force"], "--force is for --out only"],
    [["--out", ""], "--out: expected a folder, actual nothing"],
    [["--out", "a", "--out", "b"], "--out is given twice"],
  ])("exits with 2 and a one-line error for %j", async (more, message) => {
    const ended = await strategosHere([...args, ...more]);
    expect(ended).toEqual({ status: 2, out: "", err: `strategos: ${message}\n` });
  });

  it("is listed in the help", async () => {
    const { out } = await strategosHere([name, "--help"]);
    expect(out.replaceAll(/\s+/g, " ")).toContain(
      `--out <DIR> write the result to DIR: ${name}.json, and ${name}.html for a browser ` +
        "--force replace existing files",
    );
  });
});

describe("bounds --out", () => {
  it("includes counterexamples in the page, but not in the JSON", async () => {
    const out = join(folder, "kept");
    await strategosHere([...small, "--out", out]);
    expect(JSON.stringify(jsonIn(join(out, "bounds.json")))).not.toContain("counterexample");
    expect(pageIn(join(out, "bounds.html"))).toMatchObject({
      rows: [
        { cells: [{ counterexample: { commands: [expect.stringMatching(/^npx strategos /)] } }] },
        { cells: [{ counterexample: null }] },
      ],
    });
  });

  it("prints only Markdown with --format markdown", async () => {
    const out = join(folder, "markdown");
    const { out: text } = await strategosHere([...small, "--out", out, "--format", "markdown"]);
    expect(text).not.toContain("wrote");
    expect(readdirSync(out).toSorted()).toEqual(["bounds.html", "bounds.json"]);
  });

  it("writes partial results if a limit stops the search of a grid cell", async () => {
    const out = join(folder, "limited");
    const { status } = await strategosHere([...small, "--max-states", "60", "--out", out]);
    expect(status).toBe(3);
    expect(pageIn(join(out, "bounds.html"))).toMatchObject({
      rows: [{ cells: [{ verdict: "violated" }] }, { cells: [{ word: "unknown" }] }],
    });
  });

  it("writes a page that is small enough to email", async () => {
    const out = join(folder, "grid");
    const grid = [
      "--nodes",
      runs({ usual: "3..4", nightly: "3..7" }),
      "--traitors",
      "0..2",
      "--out",
      out,
    ];
    expect((await strategosHere(["bounds", generals, ...grid])).status).toBe(0);
    expect(statSync(join(out, "bounds.html")).size).toBeLessThan(240_000);
  });

  it("leaves nothing behind if the model is invalid", async () => {
    const out = join(folder, "invalid", "deep");
    const strays = write(folder, "strays.ts", ...STRAYS);
    const { status } = await strategosHere(["bounds", strays, "--out", out]);
    expect([status, existsSync(join(folder, "invalid"))]).toEqual([2, false]);
  });
});

const STRAYS = [
  'import { Schema as S } from "@effect/schema";',
  'import { always, become, int, vocabulary } from "strategos/model";',
  "const { model, observe, rules } = vocabulary({",
  "  parameters: S.Struct({ nodes: int(2, 9), traitors: int(0, 1) }),",
  "  synchronous: true,",
  "  roles: { voter: { state: S.Struct({ voted: int(0, 1) }) } },",
  "});",
  "export default model({",
  '  name: "strays", source: "none", population: ({ nodes }) => ({ voter: nodes }),',
  '  traitors: "traitors",',
  "  initial: { voter: () => [become({ voted: 0 })] },",
  "  rules: { voter: rules.voter({ Round: () => become({ voted: 2 }) }) },",
  "  properties: { low: always(observe({ voter: ({ voted }) => voted }), () => true) },",
  "  scenarios: { two: { parameters: { nodes: 2, traitors: 0 } } }, bugs: {},",
  "});",
];

describe("scenes --out", () => {
  it("leaves nothing behind if a parameter is invalid", async () => {
    const out = join(folder, "refused", "deep");
    const { status } = await strategosHere([...scenes, "--nodes", "2", "--out", out]);
    expect([status, existsSync(join(folder, "refused"))]).toEqual([2, false]);
  });

  it("writes a page if there is no indistinguishability chain, or a limit is hit", async () => {
    const [none, limited] = [join(folder, "none"), join(folder, "stopped")];
    await strategosHere([...scenes, "--nodes", "7", "--out", none]);
    const stopped = await strategosHere([...scenes, "--max-states", "5", "--out", limited]);
    expect(stopped.status).toBe(3);
    expect(pageIn(join(none, "scenes.html"))).toMatchObject({
      conclusion: "passed",
      chain: [],
      command: `npx strategos scenes ${generals} --param nodes=7`,
    });
    expect(pageIn(join(limited, "scenes.html"))).toMatchObject({
      sentences: ["Stopped by --max-states 5. Whether there is a chain is unknown."],
    });
  });
});

describe("--out of a command with invalid arguments", () => {
  it.each([
    ["check", "nosuch"],
    ["check", generals, "--scenario", "nosuch"],
    ["witness", generals, "all-attack", "--scenario", "nosuch"],
  ])("leaves nothing behind: %s %s %s", async (...args) => {
    const out = join(folder, "never", "made");
    expect(await strategosHere([...args, "--out", out])).toMatchObject({ status: 2, out: "" });
    expect(existsSync(join(folder, "never"))).toBe(false);
  });
});

describe("a grid cell that holds", () => {
  const casesShown = async (...args: readonly string[]): Promise<readonly string[]> => {
    const out = temporaryFolder();
    const { err } = await strategosHere(["bounds", ...args, "--out", out]);
    expect(err).toBe("");
    const page = pageIn(join(out, "bounds.html")) as BoundsPage;
    return page.rows
      .flatMap(({ cells }) => cells)
      .flatMap(({ place, cases }) => (cases === null ? [] : [`${place}: ${cases.command}`]));
  };

  it("lists its traitors' strategies, if it has traitors and is small", async () => {
    const command = (nodes: number): string =>
      `nodes ${nodes}, traitors 1: npx strategos scenes ${generals} --nodes ${nodes} --traitors 1`;
    expect(await casesShown(generals, "--nodes", "3..7", "--traitors", "0..1")).toEqual([
      command(4),
      command(5),
      command(6),
    ]);
  });

  it("lists no strategies if a bug is enabled, or the model has no scenes.vote", async () => {
    const four = ["--nodes", "4", "--traitors", "1"];
    expect(await casesShown(generals, ...four, "--bug", "keeps-own-order-on-a-tie")).toEqual([]);
    expect(await casesShown("modular-redundancy", "--nodes", "5", "--traitors", "1")).toEqual([]);
  });

  it("is an error if scenes.vote.counts does not return votes by sender", async () => {
    const file = write(
      temporaryFolder(),
      "odd.ts",
      `import model from "${process.cwd()}/${generals}";`,
      "const vote = { counts: { lieutenant: () => 1 }, decides: { lieutenant: () => 1 } };",
      "export default { ...model, scenes: { ...model.scenes, vote } };",
    );
    const out = join(temporaryFolder(), "none");
    const args = ["bounds", file, "--nodes", "4", "--traitors", "1", "--out", out];
    const { status, err } = await strategosHere(args);
    expect(status).toBe(2);
    expect(err).toContain("scenes.vote.counts: it returns 1: expected a record, or a map");
    expect(existsSync(out)).toBe(false);
  });
});
